import { Button } from '@mantine/core';
import { useTranslation } from 'react-i18next';
import { Link } from 'react-router';

import { Notice } from '../../components';
import { useStoredDraft } from '../design/drafts';

export function DraftWarning() {
  const { t } = useTranslation('operate');
  if (!useStoredDraft().draft) return null;
  const open = (
    <Button component={Link} to="/design" variant="default" size="xs">
      {t('form.openDraft')}
    </Button>
  );
  return (
    <Notice tone="warning" title={t('form.draftTitle')} actions={open}>
      {t('form.draftText')}
    </Notice>
  );
}
