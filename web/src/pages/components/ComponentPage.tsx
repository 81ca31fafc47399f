import { Stack } from '@mantine/core';
import { SearchX } from 'lucide-react';
import { useTranslation } from 'react-i18next';
import { useParams } from 'react-router';

import type { ComponentStatus } from '../../api/types';
import { EmptyState, PageHeader, Panel, StateBadge } from '../../components';
import { hostPath } from '../../links';
import { useLive } from '../../live/useLive';
import { useSession } from '../../session/useSession';
import { RecentEvents } from '../incidents/Timeline';
import layout from '../common/layout.module.css';
import { LogsButton } from '../common/LogsButton';
import { MembersTable } from '../common/MembersTable';
import { ProbesPanel } from '../common/ProbesPanel';
import { WithCluster } from '../common/StageState';
import { ServiceButtons } from '../operate/ServiceButtons';

function Component({ id, component }: { id: string; component?: ComponentStatus }) {
  const { t } = useTranslation(['views', 'shell']);
  const { stale } = useLive();
  const { isOperator } = useSession();
  const parent = { to: '/components', title: t('shell:nav.components') };
  if (!component) {
    return (
      <>
        <PageHeader title={id} parent={parent} />
        <Panel>
          <EmptyState icon={SearchX} title={t('components.notFound')} />
        </Panel>
      </>
    );
  }
  const { title, state, healthy, total, members } = component;
  const subject = { component: id };
  const rows = members.map((member) => ({ ...member, title: member.host, to: hostPath(member.host) }));
  return (
    <>
      <PageHeader
        title={title}
        parent={parent}
        badge={<StateBadge state={state} stale={stale} />}
        description={!stale && t('components.healthy', { healthy, total })}
        actions={
          <>
            {isOperator && <ServiceButtons component={id} />}
            <LogsButton subject={subject} />
          </>
        }
      />
      <Stack>
        <Panel title={t('components.members')} flush>
          <MembersTable label={t('components.members')} column={t('column.host')} rows={rows} />
        </Panel>
        <div className={layout.columns}>
          <ProbesPanel subject={subject} />
          <RecentEvents subject={subject} />
        </div>
      </Stack>
    </>
  );
}

export function ComponentPage() {
  const { id = '' } = useParams();
  return (
    <WithCluster title={id}>
      {({ components }) => <Component id={id} component={components.find((component) => component.id === id)} />}
    </WithCluster>
  );
}
