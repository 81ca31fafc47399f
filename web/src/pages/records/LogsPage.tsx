import { Button, Checkbox, Group, Stack, TextInput } from '@mantine/core';
import { ScrollText } from 'lucide-react';
import { memo, useDeferredValue, useLayoutEffect, useRef, useState } from 'react';
import { useTranslation } from 'react-i18next';
import { useSearchParams } from 'react-router';

import { useLogs } from '../../api/records';
import type { ClusterStatus, LogLineView } from '../../api/types';
import { CopyButton, EmptyState, PageHeader, Panel } from '../../components';
import { formatTime } from '../../format';
import { Filters, QuerySelect, useFilters } from '../common/filters';
import { Loaded, Warnings } from '../common/Loaded';
import { WithCluster } from '../common/StageState';
import classes from './records.module.css';

const RANGES = [5, 15, 60, 360, 1440, 10_080];
const LINE_COUNTS = ['200', '500', '2000'];

const plainLine = ({ atMs, host, unit, text }: LogLineView) => `${formatTime(atMs)} ${host} ${unit}: ${text}`;

const Lines = memo(function Lines({
  lines,
  search,
  truncated,
}: {
  lines: LogLineView[];
  search: string;
  truncated: boolean;
}) {
  const { t } = useTranslation(['views', 'shell', 'common']);
  const shown = lines.filter((line) => plainLine(line).toLowerCase().includes(search.toLowerCase()));

  // Like `tail -f`, it stays at the end unless the reader has scrolled up.
  const box = useRef<HTMLDivElement>(null);
  const isAtEnd = useRef(true);
  useLayoutEffect(() => {
    if (box.current && isAtEnd.current) box.current.scrollTop = box.current.scrollHeight;
  });

  if (shown.length === 0) {
    return (
      <Panel>
        <EmptyState icon={ScrollText} title={t('logs.none')}>
          {t('logs.noneText')}
        </EmptyState>
      </Panel>
    );
  }
  return (
    <Panel
      title={t('logs.count', { count: shown.length })}
      description={truncated && t('logs.truncated')}
      actions={<CopyButton value={shown.map(plainLine).join('\n')} label={t('logs.copy')} />}
      flush
    >
      <div
        ref={box}
        className={classes.log}
        role="log"
        aria-live="off"
        aria-label={t('shell:nav.logs')}
        tabIndex={0}
        onScroll={({ currentTarget: { scrollHeight, scrollTop, clientHeight } }) => {
          isAtEnd.current = scrollHeight - scrollTop - clientHeight < 24;
        }}
      >
        {shown.map(({ atMs, host, unit, tone, text }, index) => {
          const isProblem = tone === 'warning' || tone === 'bad';
          return (
            <div key={index} data-tone={isProblem ? tone : undefined}>
              {isProblem && <span className="tone-mark" role="img" aria-label={t(`common:tone.${tone}`)} />}
              <span className="muted">{formatTime(atMs)}</span> <b>{host}</b> <span className="muted">{unit}:</span>{' '}
              {text}
            </div>
          );
        })}
      </div>
    </Panel>
  );
});

function Logs({ cluster }: { cluster: ClusterStatus }) {
  const { t } = useTranslation(['views', 'shell', 'common']);
  const filters = useFilters(RANGES, 60);
  const requested = useSearchParams()[0].get('lines');
  const lines = LINE_COUNTS.find((count) => count === requested) ?? '200';
  const [search, setSearch] = useState('');
  const [follow, setFollow] = useState(false);
  const deferredSearch = useDeferredValue(search);
  const query = useLogs({ ...filters, lines: Number(lines) }, follow);
  const actions = (
    <>
      <Checkbox
        size="xs"
        mr="xs"
        label={t('logs.follow')}
        checked={follow}
        onChange={(event) => setFollow(event.currentTarget.checked)}
      />
      <Button variant="default" size="xs" loading={query.isRefetching && !follow} onClick={() => void query.refetch()}>
        {t('common:action.refresh')}
      </Button>
    </>
  );
  return (
    <>
      <PageHeader title={t('shell:nav.logs')} description={t('logs.description')} actions={actions} />
      <Group gap="sm" mb="md">
        <Filters
          filters={filters}
          rangesInMinutes={RANGES}
          hosts={cluster.hosts}
          components={query.data?.components ?? cluster.components}
        />
        <QuerySelect
          name="lines"
          label={t('logs.lines')}
          value={lines}
          options={LINE_COUNTS.map((value) => ({ value, label: value }))}
        />
        <TextInput
          type="search"
          size="xs"
          flex="1 1 12rem"
          label={t('logs.search')}
          value={search}
          onChange={(event) => setSearch(event.currentTarget.value)}
        />
      </Group>
      <Loaded query={query}>
        {(view) => (
          <Stack>
            <Warnings messages={view.warnings} />
            <Lines lines={view.lines} search={deferredSearch} truncated={view.truncated} />
          </Stack>
        )}
      </Loaded>
    </>
  );
}

export function LogsPage() {
  const { t } = useTranslation('shell');
  return <WithCluster title={t('nav.logs')}>{(cluster) => <Logs cluster={cluster} />}</WithCluster>;
}
