import { Button } from '@mantine/core';
import { useTranslation } from 'react-i18next';
import { Link } from 'react-router';

import type { Subject } from '../../api/records';
import { withQuery } from '../../links';
import { useSession } from '../../session/useSession';

export function LogsButton({ subject }: { subject: Subject }) {
  const { t } = useTranslation('views');
  if (!useSession().isOperator) return null;
  return (
    <Button component={Link} to={withQuery('/logs', { ...subject })} variant="default" size="xs">
      {t('logs.view')}
    </Button>
  );
}
