import { Button } from '@mantine/core';
import { useTranslation } from 'react-i18next';
import { Link, useMatch } from 'react-router';

import { Notice } from '../../components';
import { isActive, useRuns } from './queries';

export function ActiveRunBanner() {
  const { t } = useTranslation('operate');
  const { data, isError } = useRuns();
  const shown = useMatch('/runs/:id')?.params.id;
  const run = data?.find(isActive);
  if (!run || isError || shown === String(run.id)) return null;
  const isWaiting = run.state === 'waiting';
  return (
    <Notice
      role="status"
      tone={isWaiting ? 'warning' : 'info'}
      style={{ marginBottom: 16 }}
      title={t(isWaiting ? 'banner.waiting' : 'banner.running', { title: t(`${run.operation.type}.title`) })}
      actions={
        <Button component={Link} to={`/runs/${run.id}`} variant="default" size="compact-sm">
          {t('banner.open')}
        </Button>
      }
    />
  );
}
