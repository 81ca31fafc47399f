import { Button, Stack } from '@mantine/core';
import { SearchX } from 'lucide-react';
import { useTranslation } from 'react-i18next';
import { Link, useParams } from 'react-router';

import type { ClusterStatus, HostStatus } from '../../api/types';
import { EmptyState, Facts, MessageList, Notice, PageHeader, Panel, StateBadge } from '../../components';
import { formatDuration, formatList } from '../../format';
import { componentPath, withQuery } from '../../links';
import { hostState, STATE_TONES } from '../../live/state';
import { useLive } from '../../live/useLive';
import { domainTitles } from '../../topology/domains';
import { RecentEvents } from '../incidents/Timeline';
import { OperationButton } from '../operate/OperationButton';
import layout from '../common/layout.module.css';
import { LogsButton } from '../common/LogsButton';
import { MembersTable } from '../common/MembersTable';
import { ProbesPanel } from '../common/ProbesPanel';
import { Since } from '../common/Since';
import { WithCluster } from '../common/StageState';
import { Resources } from './Resources';

const BUTTON = { variant: 'default', size: 'xs' } as const;

function Actions({ host: { name, maintenance }, isReplica }: { host: HostStatus; isReplica: boolean }) {
  const { t } = useTranslation('views');
  return (
    <>
      <Button component={Link} to={withQuery('/what-if', { without: name })} {...BUTTON}>
        {t('hosts.whatIf')}
      </Button>
      <LogsButton subject={{ host: name }} />
      {isReplica && (
        <OperationButton initial={{ type: 'switchover', to: name }} {...BUTTON}>
          {t('hosts.promote')}
        </OperationButton>
      )}
      <OperationButton
        initial={{ type: maintenance ? 'exitMaintenance' : 'enterMaintenance', hosts: [name] }}
        {...BUTTON}
      >
        {t(maintenance ? 'hosts.exitMaintenance' : 'hosts.enterMaintenance')}
      </OperationButton>
      <OperationButton initial={{ type: 'replaceHost', old: name }} {...BUTTON}>
        {t('hosts.replace')}
      </OperationButton>
    </>
  );
}

function Host({ cluster, name }: { cluster: ClusterStatus; name: string }) {
  const { t } = useTranslation(['views', 'shell', 'common']);
  const { stale } = useLive();
  const parent = { to: '/hosts', title: t('shell:nav.hosts') };
  const host = cluster.hosts.find((candidate) => candidate.name === name);
  if (!host) {
    return (
      <>
        <PageHeader title={name} parent={parent} />
        <Panel>
          <EmptyState icon={SearchX} title={t('hosts.notFound')} />
        </Panel>
      </>
    );
  }
  const state = hostState(host);
  const database = cluster.database?.members.find((member) => member.host === name);
  const advice = cluster.advice.filter(
    (item) => item.host === name && !host.messages.some(({ text }) => text === item.text),
  );
  const messages = [...host.messages, ...advice];
  // The notice gives the one cause and time for all components of an unreachable host.
  const details = host.reachable ? {} : { messages: [], downSinceMs: null };
  const members = cluster.components.flatMap(({ id, title, members }) =>
    members
      .filter((member) => member.host === name)
      .map((member) => ({ ...member, ...details, title, to: componentPath(id) })),
  );
  const problem = state !== 'healthy' && (
    <>
      {t(`common:state.${state}`)} {host.downSinceMs != null && <Since ms={host.downSinceMs} />}
    </>
  );
  return (
    <>
      <PageHeader
        title={name}
        parent={parent}
        badge={<StateBadge state={state} stale={stale} />}
        actions={<Actions host={host} isReplica={database?.role.id === 'replica'} />}
      />
      <Stack>
        {(messages.length > 0 || host.downSinceMs != null) && (
          <Notice tone={state === 'healthy' ? 'info' : STATE_TONES[state]} title={problem}>
            <MessageList messages={messages} hideHost />
          </Notice>
        )}
        <Panel>
          <Facts
            facts={[
              [
                t('column.address'),
                <span key="address" className="mono">
                  {host.address}
                </span>,
              ],
              [t('column.roles'), formatList(host.roles)],
              [t('column.domain'), formatList(domainTitles(host))],
              [t('column.leads'), formatList(host.leads.map(({ title }) => title))],
              [t('topology.database'), database?.role.title],
              [t('topology.lag'), database?.lagMs != null && formatDuration(database.lagMs)],
            ]}
          />
        </Panel>
        {host.reachable && <Resources host={name} />}
        <div className={layout.columns}>
          <Panel title={t('shell:nav.components')} flush>
            <MembersTable label={t('shell:nav.components')} column={t('column.component')} rows={members} />
          </Panel>
          <RecentEvents subject={{ host: name }} />
        </div>
        <ProbesPanel subject={{ host: name }} />
      </Stack>
    </>
  );
}

export function HostPage() {
  const { name = '' } = useParams();
  return <WithCluster title={name}>{(cluster) => <Host cluster={cluster} name={name} />}</WithCluster>;
}
