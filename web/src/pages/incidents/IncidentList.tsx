import { useTranslation } from 'react-i18next';
import { Link, useLocation } from 'react-router';

import type { IncidentView } from '../../api/types';
import { Duration, Elapsed, RichText, Time, ToneBadge } from '../../components';
import { withQuery } from '../../links';
import { useClock } from '../../live/useLive';
import { Evidence } from './Evidence';
import classes from './incidents.module.css';

/** Each bar shows when a capability was down, relative to the whole incident. */
function Outages({ incident: { startedMs, endedMs, outages } }: { incident: IncidentView }) {
  const { t } = useTranslation('views');
  const { nowMs } = useClock();
  const length = Math.max(1, (endedMs ?? nowMs) - startedMs);
  const percent = (ms: number) => `${Math.min(100, Math.max(0, (100 * ms) / length))}%`;
  if (outages.length === 0) return <div className="muted">{t('incidents.noOutage')}</div>;
  return (
    <ul className={classes.outages} aria-label={t('incidents.outages')}>
      {outages.map((outage, index) => {
        const duration = outage.durationMs ?? nowMs - outage.startedMs;
        return (
          <li key={index}>
            <span>{t('incidents.outage', { capability: outage.capability.title })}</span>
            <span className={classes.track}>
              <span style={{ marginLeft: percent(outage.startedMs - startedMs), width: percent(duration) }} />
            </span>
            {outage.durationMs == null ? <Elapsed sinceMs={outage.startedMs} /> : <Duration ms={duration} />}
          </li>
        );
      })}
    </ul>
  );
}

export function IncidentList({ incidents, selected }: { incidents: IncidentView[]; selected?: number }) {
  const { t } = useTranslation('views');
  const filters = Object.fromEntries(new URLSearchParams(useLocation().search));
  return (
    <ul className={classes.incidents}>
      {incidents.map((incident) => {
        const { id, startedMs, endedMs, cause, during, planned, partial } = incident;
        const state = endedMs == null ? 'ongoing' : 'resolved';
        return (
          <li key={id} data-incident={id} data-state={state} aria-current={id === selected || undefined}>
            <div className={classes.heading}>
              <Link
                to={withQuery('/incidents', { ...filters, incident: String(id) })}
                title={t('incidents.showEvents')}
              >
                <RichText text={cause} />
              </Link>
              <ToneBadge tone={endedMs == null ? 'bad' : 'good'}>{t(`incidents.${state}`)}</ToneBadge>
              {planned && <ToneBadge tone="info">{t('incidents.planned')}</ToneBadge>}
              <span className={classes.when}>
                <Time ms={startedMs} /> ·{' '}
                {endedMs == null ? <Elapsed sinceMs={startedMs} /> : <Duration ms={endedMs - startedMs} />}
              </span>
            </div>
            {during && (
              <div className="muted">
                <RichText text={t('incidents.during', { command: during })} />
              </div>
            )}
            <Outages incident={incident} />
            {partial && <div className="muted">{t('incidents.partial')}</div>}
            <Evidence incident={incident} />
          </li>
        );
      })}
    </ul>
  );
}
