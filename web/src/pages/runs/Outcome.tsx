// How a run ended, and what to do next.

import { Button, Group, Stack } from '@mantine/core';
import type { ReactNode } from 'react';
import { useTranslation } from 'react-i18next';
import { Link } from 'react-router';

import type { RunView } from '../../api/types';
import { ErrorState, MessageList, Notice } from '../../components';
import { OperationButton } from '../operate/OperationButton';
import { useChoices } from '../operate/queries';
import { StartServicesButton } from '../operate/ServiceButtons';
import { RUN_LOOKS } from './badges';
import { useStartRun } from './queries';

export function Outcome({ run: { summary, errors }, reasons }: { run: RunView; reasons: ReactNode }) {
  const { t } = useTranslation('operate');
  const start = useStartRun();
  const hasPlatform = useChoices().data?.hasPlatform;
  const { state, operation } = summary;
  if (state === 'running' || state === 'waiting') return null;
  const isComplete = state === 'succeeded' || state === 'degraded';
  const isDeployed = state === 'succeeded' && operation.type === 'apply';
  const hasHandover = isDeployed && hasPlatform;
  // Like `quorate node add`, this operation only edits the file.
  const needsApply = isComplete && operation.type === 'addHost';
  const next = hasHandover ? 'handover' : needsApply && 'apply';
  const title = isDeployed ? 'deployed' : needsApply ? 'added' : state;
  return (
    <Notice tone={RUN_LOOKS[state].tone} title={t(`outcome.${title}`)}>
      <Stack gap="xs" mt={4}>
        {isDeployed && t(hasHandover ? 'outcome.nextHandover' : 'outcome.next')}
        {reasons}
        <MessageList messages={errors} />
        {start.error && <ErrorState error={start.error} />}
        <Group gap="xs">
          {operation.type === 'restore' && <StartServicesButton names={operation.stopServices ?? []} />}
          {next && (
            <Button loading={start.isPending} onClick={() => start.mutate({ type: next })}>
              {t(`run.${next}`)}
            </Button>
          )}
          {!isComplete && <OperationButton initial={operation}>{t('run.retry')}</OperationButton>}
          {isComplete && operation.type === 'apply' && (
            <Button component={Link} to="/connect" variant="default">
              {t('run.connect')}
            </Button>
          )}
          {!isComplete && operation.type === 'apply' ? (
            <Button component={Link} to="/design" variant="default">
              {t('run.edit')}
            </Button>
          ) : (
            <Button component={Link} to="/" variant={isComplete && !next ? 'filled' : 'default'}>
              {t('run.overview')}
            </Button>
          )}
        </Group>
      </Stack>
    </Notice>
  );
}
