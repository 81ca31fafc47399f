import { Button, Checkbox, Stack } from '@mantine/core';
import { ScrollText } from 'lucide-react';
import { memo, useLayoutEffect, useRef, useState } from 'react';
import { useTranslation } from 'react-i18next';
import { useSearchParams } from 'react-router';

import { useLogs } from '../../api/records';
import type { ClusterStatus, LogLineView } from '../../api/types';
import { Command, CopyButton, EmptyState, Notice, PageHeader, Panel } from '../../components';
import { formatLocalTime, formatTime, formatZone } from '../../format';
import { useSetQuery } from '../../links';
import { useLive } from '../../live/useLive';
import { useSession } from '../../session/useSession';
import { useFilters } from '../common/filters';
import { Loaded, Warnings } from '../common/Loaded';
import { WithCluster } from '../common/StageState';
import { LINE_COUNTS, LogFilters, RANGES } from './LogFilters';
import { logsCommand, parseSelection } from './logQuery';
import classes from './records.module.css';

const plainLine = ({ atMs, host, unit, text }: LogLineView) => `${formatTime(atMs)} ${host} ${unit}: ${text}`;

const Lines = memo(function Lines({ lines }: { lines: LogLineView[] }) {
  const { t } = useTranslation(['views', 'shell', 'common']);

  // Like `tail -f`, it stays at the end unless the reader has scrolled up.
  const box = useRef<HTMLDivElement>(null);
  const isAtEnd = useRef(true);
  useLayoutEffect(() => {
    if (box.current && isAtEnd.current) box.current.scrollTop = box.current.scrollHeight;
  });

  if (lines.length === 0) {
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
      title={t('logs.count', { count: lines.length })}
      description={[...new Set(lines.map(({ atMs }) => formatZone(atMs)))].join(' / ')}
      actions={<CopyButton value={lines.map(plainLine).join('\n')} label={t('logs.copy')} />}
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
        {lines.map(({ atMs, host, unit, tone, text }, index) => {
          const isProblem = tone === 'warning' || tone === 'bad';
          return (
            <div key={index} data-tone={isProblem ? tone : undefined}>
              {isProblem && <span className="tone-mark" role="img" aria-label={t(`common:tone.${tone}`)} />}
              <span className="muted">{formatLocalTime(atMs)}</span> <b>{host}</b>{' '}
              <span className="muted">{unit}:</span> {text}
            </div>
          );
        })}
      </div>
    </Panel>
  );
});

function useSelection() {
  const [query] = useSearchParams();
  const { rangeMs } = useFilters(RANGES, 60);
  const lines = Number(LINE_COUNTS.find((count) => count === query.get('lines')) ?? LINE_COUNTS[0]);
  return { ...parseSelection(query), rangeMs, lines };
}

/** Reports that the result covers only the time after `ms`, and offers the rest of the period. */
function EarlierLines({ ms, isTimeout }: { ms: number; isTimeout: boolean }) {
  const { t } = useTranslation('views');
  const { sinceMs, untilMs, rangeMs } = useSelection();
  const { readClock } = useLive();
  const setQuery = useSetQuery();
  const showEarlier = () =>
    setQuery({ since: String(Math.max(0, sinceMs ?? (untilMs ?? readClock()) - rangeMs)), until: String(ms) });
  const button = (
    <Button variant="default" size="xs" onClick={showEarlier}>
      {t('logs.earlier')}
    </Button>
  );
  return (
    <Notice tone={isTimeout ? 'warning' : 'info'} actions={button}>
      {t(isTimeout ? 'logs.incomplete' : 'logs.truncated', { time: formatTime(ms) })}
    </Notice>
  );
}

function Logs({ cluster }: { cluster: ClusterStatus }) {
  const { t } = useTranslation(['views', 'shell', 'common']);
  const selection = useSelection();
  const [follow, setFollow] = useState(false);
  const query = useLogs(selection, follow);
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
      <LogFilters
        selection={selection}
        hosts={cluster.hosts}
        components={query.data?.components ?? cluster.components}
      />
      <Loaded query={query}>
        {({ warnings, lines, truncated, searchedSinceMs }) => {
          const coveredMs = searchedSinceMs ?? (truncated ? lines[0]?.atMs : undefined);
          return (
            <Stack>
              <Warnings messages={warnings} />
              {coveredMs !== undefined && <EarlierLines ms={coveredMs} isTimeout={searchedSinceMs != null} />}
              {selection.priority && <span className="muted">{t('logs.priorityHint')}</span>}
              <Lines lines={lines} />
            </Stack>
          );
        }}
      </Loaded>
    </>
  );
}

/** Logs may contain secrets, so the hosted console does not serve them. */
function LogsCommand() {
  const { t } = useTranslation(['views', 'shell']);
  const selection = useSelection();
  return (
    <>
      <PageHeader title={t('shell:nav.logs')} description={t('logs.hosted')} />
      <Command command={logsCommand(selection)} />
    </>
  );
}

export function LogsPage() {
  const { t } = useTranslation('shell');
  if (!useSession().isOperator) return <LogsCommand />;
  return <WithCluster title={t('nav.logs')}>{(cluster) => <Logs cluster={cluster} />}</WithCluster>;
}
