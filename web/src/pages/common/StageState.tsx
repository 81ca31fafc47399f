// What the views show until there is a cluster status.

import { Button, Stack } from '@mantine/core';
import { CloudOff, FileX, KeyRound, PencilRuler, Rocket } from 'lucide-react';
import type { ReactNode } from 'react';
import { useTranslation } from 'react-i18next';
import { Link } from 'react-router';

import type { ClusterStatus } from '../../api/types';
import { EmptyState, LoadingState, MessageList, PageHeader, Panel } from '../../components';
import { useLive } from '../../live/useLive';
import { useSession } from '../../session/useSession';
import { OperationButton } from '../operate/OperationButton';

const ICONS = {
  noFile: PencilRuler,
  invalidFile: FileX,
  notConnected: KeyRound,
  notDeployed: Rocket,
  unavailable: CloudOff,
};

export function StageState() {
  const { t } = useTranslation('views');
  const { stage: reported, errors } = useLive();
  const { isOperator } = useSession();
  if (reported === 'connecting' || reported === 'observed') {
    return (
      <Panel>
        <LoadingState label={t('stage.connecting')} />
      </Panel>
    );
  }
  const detailed = reported === 'noFile' && errors.length > 0 ? 'invalidFile' : reported;
  // The read-only console cannot take any of the next steps.
  const stage = isOperator ? detailed : 'unavailable';
  const isFirstStep = stage === 'noFile';
  const actions = isOperator && (
    <>
      {stage === 'notConnected' && (
        <OperationButton initial={{ type: 'connect' }} variant="filled">
          {t('stage.notConnected.action')}
        </OperationButton>
      )}
      {stage === 'notDeployed' && (
        <OperationButton initial={{ type: 'apply' }} variant="filled">
          {t('stage.notDeployed.action')}
        </OperationButton>
      )}
      <Button component={Link} to="/design" variant={isFirstStep ? 'filled' : 'default'}>
        {t(isFirstStep ? 'stage.noFile.action' : 'stage.edit')}
      </Button>
    </>
  );
  return (
    <Panel>
      <EmptyState icon={ICONS[stage]} title={t(`stage.${stage}.title`)} actions={actions}>
        {t(`stage.${stage}.text`)}
      </EmptyState>
      {errors.length > 0 && (
        <Stack maw={720} mx="auto" mb="lg" w="fit-content" data-stage={stage}>
          <MessageList messages={errors} tone={stage === 'unavailable' ? 'bad' : 'info'} />
        </Stack>
      )}
    </Panel>
  );
}

/** Renders a page that needs a cluster status, or the next step towards one. */
export function WithCluster({ title, children }: { title: string; children: (cluster: ClusterStatus) => ReactNode }) {
  const { cluster } = useLive();
  if (cluster) return children(cluster);
  return (
    <>
      <PageHeader title={title} />
      <StageState />
    </>
  );
}
