import { Trans, useTranslation } from 'react-i18next';

import type { CapabilityStatus } from '../../api/types';
import { StateBadge } from '../../components';
import { shownState, STATE_TONES } from '../../live/state';
import { formatTolerance } from '../../survey/tolerance';
import { ToleranceMeter } from '../../survey/ToleranceMeter';
import { Since } from '../common/Since';
import classes from './overview.module.css';

interface CapabilityCardProps {
  capability: CapabilityStatus;
  stale: boolean;
}

export function CapabilityCard({ capability, stale }: CapabilityCardProps) {
  const { t } = useTranslation('views');
  const { id, title, tolerance, plannedTolerance, external, downSinceMs } = capability;
  const state = shownState(capability.state, stale);
  // A tolerance of zero is not good news, even if it was planned.
  const isNeutral = stale ? state !== 'down' : state === 'healthy' && tolerance === 0;
  const tone = isNeutral ? 'neutral' : STATE_TONES[state];
  const now = tolerance ?? 0;
  const planned = plannedTolerance ?? now;

  let figure = <strong className={classes.word}>{t('tolerance.external')}</strong>;
  let note = <>{t('tolerance.externalText')}</>;
  if (state === 'down') {
    figure = <strong className={classes.word}>{t('tolerance.outage')}</strong>;
    note = <>{downSinceMs != null && <Since ms={downSinceMs} />}</>;
  } else if (!external) {
    const value = tolerance == null ? '–' : formatTolerance(tolerance);
    figure = (
      <Trans t={t} i18nKey="tolerance.remaining" count={now} values={{ value }} components={{ n: <strong /> }} />
    );
    const comparison = now < planned ? (now === 0 ? 'exhausted' : 'reduced') : now === 0 ? 'none' : 'asPlanned';
    note = <>{t(`tolerance.${stale ? 'lastKnown' : comparison}`)}</>;
  }

  return (
    <li
      className={classes.card}
      aria-label={title}
      data-capability={id}
      data-state={state}
      data-tolerance={tolerance ?? undefined}
      data-tone={tone}
    >
      <div className={classes.cardHeader}>
        <h3>{title}</h3>
        <StateBadge state={state} />
      </div>
      <div className={classes.figure}>{figure}</div>
      <div className={classes.cardNote}>{note}</div>
      {!external && (
        <div className={classes.cardMeter}>
          <ToleranceMeter now={now} planned={planned} tone={tone} size={20} />
          {t('tolerance.planned', { value: formatTolerance(planned) })}
        </div>
      )}
    </li>
  );
}
