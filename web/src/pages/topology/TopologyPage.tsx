import { Stack } from '@mantine/core';
import { useTranslation } from 'react-i18next';
import { Link } from 'react-router';

import { useTopology } from '../../api/records';
import type { DatabaseStatus } from '../../api/types';
import { DataTable, PageHeader, Panel, StateBadge } from '../../components';
import { formatDuration } from '../../format';
import { hostPath } from '../../links';
import { useLive } from '../../live/useLive';
import { TopologyDiagram } from '../../topology/TopologyDiagram';
import { OperationButton } from '../operate/OperationButton';
import { StageState } from '../common/StageState';

const MODES = ['galera', 'replication', 'single', 'external'] as const;

function DatabasePanel({ database, stale }: { database: DatabaseStatus; stale: boolean }) {
  const { t } = useTranslation('views');
  const mode = MODES.find((known) => known === database.mode);
  const hasLag = mode === 'replication' || database.members.some(({ lagMs }) => lagMs != null);
  const columns = [t('column.host'), t('column.role'), t('column.state'), ...(hasLag ? [t('topology.lag')] : [])];
  const switchover = mode === 'replication' && (
    <OperationButton initial={{ type: 'switchover' }} variant="default" size="xs">
      {t('topology.switchover')}
    </OperationButton>
  );
  return (
    <Panel
      title={t('topology.database')}
      description={mode ? t(`topology.mode.${mode}`) : database.mode}
      actions={switchover}
      flush
    >
      <DataTable label={t('topology.database')} columns={columns}>
        {database.members.map(({ host, role, state, lagMs }) => (
          <tr key={host} data-role={role.id}>
            <th scope="row">
              <Link to={hostPath(host)}>{host}</Link>
            </th>
            <td>{host === database.primary ? <b>{role.title}</b> : role.title}</td>
            <td>
              <StateBadge state={state} stale={stale} />
            </td>
            {hasLag && <td>{lagMs == null ? '–' : formatDuration(lagMs)}</td>}
          </tr>
        ))}
      </DataTable>
    </Panel>
  );
}

/** Without a cluster status, the cluster file still has a layout to show. */
function Planned() {
  const { t } = useTranslation('views');
  const { stage } = useLive();
  const { data } = useTopology();
  return (
    <Stack>
      <StageState />
      {data && stage !== 'noFile' && (
        <Panel title={data.name} description={t('topology.planned')}>
          <TopologyDiagram topology={data} />
        </Panel>
      )}
    </Stack>
  );
}

export function TopologyPage() {
  const { t } = useTranslation(['views', 'shell']);
  const { cluster, stale, stage } = useLive();
  return (
    <>
      <PageHeader title={t('shell:nav.topology')} description={t('topology.description')} />
      {cluster ? (
        <Stack>
          <Panel>
            <TopologyDiagram cluster={cluster} stale={stale} />
          </Panel>
          {cluster.database && cluster.database.members.length > 0 && (
            <DatabasePanel database={cluster.database} stale={stale} />
          )}
        </Stack>
      ) : stage === 'connecting' ? (
        <StageState />
      ) : (
        <Planned />
      )}
    </>
  );
}
