// The top of the overview: one sentence while the cluster is healthy, and otherwise its diagnosis.

import { useTranslation } from 'react-i18next';

import type { ClusterStatus } from '../../api/types';
import { MessageList, Notice } from '../../components';
import { formatList } from '../../format';
import { OperationButton } from '../operate/OperationButton';
import { Diagnosis } from './Diagnosis';
import { isOnlyMaintenance, weakest } from './failures';

interface SummaryProps {
  cluster: ClusterStatus;
  stale: boolean;
}

/** One sentence on the failure tolerance. As in the quorum guard, hosts in maintenance count as stopped. */
function useOutlook({ cluster: { subjects, afterStop }, stale }: SummaryProps): string {
  const { t } = useTranslation('views');
  const lowest = weakest(subjects);
  if (!lowest || stale) return '';
  if (afterStop) {
    const hosts = formatList(afterStop.hosts);
    if (afterStop.tolerance == null) return t('overview.outageAfterStop', { hosts });
    return t('overview.toleranceAfterStop', { hosts, value: String(afterStop.tolerance) });
  }
  if (lowest.tolerance === 0) return t('overview.fragile', { capabilities: formatList(lowest.titles) });
  return t('overview.tolerates', { count: lowest.tolerance });
}

export function MaintenanceNotice({ cluster, stale }: SummaryProps) {
  const { t } = useTranslation('views');
  const outlook = useOutlook({ cluster, stale });
  const hosts = cluster.hosts.filter((host) => host.maintenance).map((host) => host.name);
  if (hosts.length === 0) return null;
  const exit = (
    <OperationButton initial={{ type: 'exitMaintenance', hosts }} variant="default" size="xs">
      {t('hosts.exitMaintenance')}
    </OperationButton>
  );
  return (
    <Notice tone="info" title={t('overview.maintenance', { hosts: formatList(hosts) })} actions={exit}>
      {!stale && isOnlyMaintenance(cluster) && t('overview.stillWorking', { outlook })}
    </Notice>
  );
}

export function Summary({ cluster, stale }: SummaryProps) {
  const { t } = useTranslation('views');
  const { state, diagnosis } = cluster;
  const outlook = useOutlook({ cluster, stale });

  if (isOnlyMaintenance(cluster)) return null;
  if (state !== 'healthy' || diagnosis.causes.length > 0) return <Diagnosis cluster={cluster} stale={stale} />;
  // The shell's banner already gives the last known state.
  if (stale) return null;
  return (
    <Notice tone="good" title={t('overview.healthy')} data-state="healthy">
      {outlook}
      <MessageList messages={diagnosis.caveats} />
    </Notice>
  );
}
