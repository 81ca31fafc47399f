import { History } from 'lucide-react';
import { memo } from 'react';
import { useTranslation } from 'react-i18next';
import { Link } from 'react-router';

import { useHistory, type Subject } from '../../api/records';
import type { HistoryEntry } from '../../api/types';
import { EmptyState, Panel, RichText, Time, ToneIcon } from '../../components';
import { formatDate, formatZone } from '../../format';
import { hostPath, withQuery } from '../../links';
import { Loaded } from '../common/Loaded';
import classes from './incidents.module.css';

const RECENT_EVENTS = 8;

/** Latest first, with a heading for each day. */
export const Timeline = memo(function Timeline({ entries }: { entries: HistoryEntry[] }) {
  const { t } = useTranslation('views');
  if (entries.length === 0) return <EmptyState icon={History} title={t('incidents.noEvents')} />;
  const days = new Map<string, HistoryEntry[]>();
  for (const entry of entries.toSorted((a, b) => b.atMs - a.atMs)) {
    const day = `${formatDate(entry.atMs)} (${formatZone(entry.atMs)})`;
    if (!days.get(day)?.push(entry)) days.set(day, [entry]);
  }
  return [...days].map(([day, events]) => (
    <div key={day}>
      <h3 className={classes.day}>{day}</h3>
      <ol className={classes.events}>
        {events.map(({ atMs, kind, tone, host, text }, index) => (
          <li key={index} data-kind={kind}>
            <Time ms={atMs} clockOnly zoneless />
            <span className={classes.marker}>
              <ToneIcon tone={tone} size={15} labelled />
            </span>
            <RichText text={text} />
            {host && <Link to={hostPath(host)}>{host}</Link>}
          </li>
        ))}
      </ol>
    </div>
  ));
});

export function RecentEvents({ subject }: { subject: Subject }) {
  const { t } = useTranslation('views');
  const query = useHistory({ ...subject, limit: RECENT_EVENTS });
  const all = <Link to={withQuery('/incidents', { ...subject })}>{t('viewAll')}</Link>;
  return (
    <Panel title={t('incidents.recentEvents')} actions={all} flush>
      <Loaded query={query} inset>
        {({ entries }) => <Timeline entries={entries} />}
      </Loaded>
    </Panel>
  );
}
