import { Box, Button, Stack, Title } from '@mantine/core';
import { FlaskConical, History } from 'lucide-react';
import { useTranslation } from 'react-i18next';
import { Link } from 'react-router';

import { useHistory } from '../../api/records';
import type { ClusterStatus } from '../../api/types';
import { EmptyState, Limited, MessageList, PageHeader, Panel } from '../../components';
import { bySeverity } from '../../live/state';
import { useLive } from '../../live/useLive';
import { TopologyDiagram } from '../../topology/TopologyDiagram';
import { ComponentsTable } from '../components/ComponentsPage';
import { useHostCount } from '../hosts/HostsPage';
import { IncidentList } from '../incidents/IncidentList';
import { OperationButton } from '../operate/OperationButton';
import layout from '../common/layout.module.css';
import { Loaded, Warnings } from '../common/Loaded';
import { WithCluster } from '../common/StageState';
import { CapabilityCard } from './CapabilityCard';
import classes from './overview.module.css';
import { MaintenanceNotice, Summary } from './Summary';

/** Larger clusters would push everything else off the screen. */
const MAX_DRAWN_HOSTS = 100;
const MAX_CARDS = 12;
const RECENT_MS = 7 * 86_400_000;

function RecentIncidents() {
  const { t } = useTranslation('views');
  const query = useHistory({ rangeMs: RECENT_MS });
  return (
    <Panel title={t('overview.recentIncidents')} actions={<Link to="/incidents">{t('viewAll')}</Link>} flush>
      <Loaded query={query} inset>
        {({ incidents, warnings }, stale) => (
          <>
            {warnings.length > 0 && (
              <Box m="sm">
                <Warnings messages={warnings.slice(0, 1)} />
              </Box>
            )}
            {incidents.length === 0 && (
              <EmptyState
                icon={History}
                title={t(stale || warnings.length > 0 ? 'overview.noKnownIncidents' : 'overview.noIncidents')}
              />
            )}
            <IncidentList incidents={incidents.slice(0, 3)} />
          </>
        )}
      </Loaded>
    </Panel>
  );
}

function Overview({ cluster }: { cluster: ClusterStatus }) {
  const { t } = useTranslation(['views', 'shell']);
  const { stale } = useLive();
  const { subjects, hosts, components, remarks } = cluster;
  const hostCount = useHostCount(hosts);
  const actions = (
    <>
      <Button
        component={Link}
        to="/what-if"
        variant="default"
        size="xs"
        leftSection={<FlaskConical size={14} aria-hidden />}
      >
        {t('overview.simulate')}
      </Button>
      {cluster.state === 'healthy' && (
        <OperationButton initial={{ type: 'drill' }} variant="default" size="xs">
          {t('overview.drill')}
        </OperationButton>
      )}
    </>
  );
  return (
    <>
      <PageHeader title={t('shell:nav.overview')} actions={actions} />
      <Stack>
        <Summary cluster={cluster} stale={stale} />
        <MaintenanceNotice cluster={cluster} stale={stale} />
        <section aria-label={t('tolerance.title')}>
          <Title order={2} fz="sm" mb={8}>
            {t('tolerance.title')}
          </Title>
          <Limited items={subjects.length > MAX_CARDS ? subjects.toSorted(bySeverity) : subjects} limit={MAX_CARDS}>
            {(shown) => (
              <ul className={classes.cards}>
                {shown.map((capability) => (
                  <CapabilityCard key={capability.id} capability={capability} stale={stale} />
                ))}
              </ul>
            )}
          </Limited>
        </section>
        {remarks.length > 0 && (
          <Panel title={t('overview.remarks')}>
            <Limited items={remarks} limit={4}>
              {(shown) => <MessageList messages={shown} tone="info" />}
            </Limited>
          </Panel>
        )}
        <Panel title={t('shell:nav.topology')} actions={<Link to="/hosts">{hostCount}</Link>}>
          {hosts.length <= MAX_DRAWN_HOSTS ? (
            <TopologyDiagram cluster={cluster} stale={stale} />
          ) : (
            <Link to="/topology">{t('overview.openTopology')}</Link>
          )}
        </Panel>
        <div className={layout.columns}>
          <Panel title={t('shell:nav.components')} flush>
            <ComponentsTable components={components} brief />
          </Panel>
          <RecentIncidents />
        </div>
      </Stack>
    </>
  );
}

export function OverviewPage() {
  const { t } = useTranslation('shell');
  return <WithCluster title={t('nav.overview')}>{(cluster) => <Overview cluster={cluster} />}</WithCluster>;
}
