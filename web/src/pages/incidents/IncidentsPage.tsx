import { Button, Group, Stack } from '@mantine/core';
import { History } from 'lucide-react';
import { useEffect, useRef } from 'react';
import { useTranslation } from 'react-i18next';
import { useSearchParams } from 'react-router';

import { useHistory } from '../../api/records';
import type { ClusterStatus, HistoryView } from '../../api/types';
import { EmptyState, Limited, PageHeader, Panel } from '../../components';
import { formatTime } from '../../format';
import { useSetQuery } from '../../links';
import { Filters, useFilters } from '../common/filters';
import layout from '../common/layout.module.css';
import { Loaded, Warnings } from '../common/Loaded';
import { WithCluster } from '../common/StageState';
import { IncidentList } from './IncidentList';
import { Timeline } from './Timeline';

const DAY = 1440;
const RANGES = [60, DAY, 7 * DAY, 30 * DAY, 365 * DAY];
const DEFAULT_LIMIT = 200;
const MAX_LIMIT = 2000;

function Records({ history: { incidents, entries, warnings }, limit }: { history: HistoryView; limit: number }) {
  const { t } = useTranslation(['views', 'shell']);
  const setQuery = useSetQuery();
  const parameter = useSearchParams()[0].get('incident');
  const chosen = incidents.find(({ id }) => String(id) === parameter);
  const selected = chosen?.id;

  // The timeline may be below the list of incidents, or scrolled out of view.
  const timeline = useRef<HTMLDivElement>(null);
  useEffect(() => {
    if (selected !== undefined) timeline.current?.scrollIntoView({ block: 'nearest' });
  }, [selected]);

  const showAll = selected !== undefined && (
    <Button variant="subtle" size="compact-xs" onClick={() => setQuery({ incident: undefined })}>
      {t('incidents.allEvents')}
    </Button>
  );
  const title = chosen ? t('incidents.timelineOf', { time: formatTime(chosen.startedMs) }) : t('incidents.timeline');
  return (
    <Stack>
      <Warnings messages={warnings} />
      <div className={layout.columns}>
        <Panel title={t('shell:nav.incidents')} flush>
          {incidents.length === 0 && <EmptyState icon={History} title={t('incidents.none')} />}
          <Limited items={incidents} limit={10}>
            {(shown) => <IncidentList incidents={shown} selected={selected} />}
          </Limited>
        </Panel>
        <div ref={timeline}>
          <Panel title={title} actions={showAll} flush>
            <Timeline
              entries={selected === undefined ? entries : entries.filter(({ incident }) => incident === selected)}
            />
            {entries.length >= limit && (
              <Group px="md" py="xs" c="dimmed" fz="xs">
                {t('incidents.limited', { count: limit })}
                {limit < MAX_LIMIT && (
                  <Button variant="subtle" size="compact-xs" onClick={() => setQuery({ more: '1' })}>
                    {t('incidents.loadMore')}
                  </Button>
                )}
              </Group>
            )}
          </Panel>
        </div>
      </div>
    </Stack>
  );
}

function Incidents({ cluster: { hosts, components } }: { cluster: ClusterStatus }) {
  const { t } = useTranslation(['views', 'shell']);
  const filters = useFilters(RANGES, 7 * DAY);
  const limit = useSearchParams()[0].has('more') ? MAX_LIMIT : DEFAULT_LIMIT;
  const query = useHistory({ ...filters, limit });
  return (
    <>
      <PageHeader title={t('shell:nav.incidents')} description={t('incidents.description')} />
      <Group gap="sm" mb="md">
        <Filters filters={filters} rangesInMinutes={RANGES} hosts={hosts} components={components} />
      </Group>
      <Loaded query={query}>{(history) => <Records history={history} limit={limit} />}</Loaded>
    </>
  );
}

export function IncidentsPage() {
  const { t } = useTranslation('shell');
  return <WithCluster title={t('nav.incidents')}>{(cluster) => <Incidents cluster={cluster} />}</WithCluster>;
}
