import { Shield, ShieldOff } from 'lucide-react';
import { useTranslation } from 'react-i18next';

import type { DisplayTone } from '../components';
import classes from './survey.module.css';
import { formatTolerance, MANY } from './tolerance';

interface ToleranceMeterProps {
  now: number;
  planned: number;
  tone: DisplayTone;
  size?: number;
}

/** A filled shield for each host failure that is still tolerated, and a crossed-out one for each that no longer is. */
export function ToleranceMeter({ now, planned, tone, size = 16 }: ToleranceMeterProps) {
  const { t } = useTranslation('views');
  const label = t('tolerance.meter', { now: formatTolerance(now), planned: formatTolerance(planned) });
  return (
    <span className={classes.meter} role="img" aria-label={label} title={label} data-tone={tone}>
      {Array.from({ length: Math.min(MANY, Math.max(now, planned, 1)) }, (_, index) =>
        index < now ? (
          <Shield key={index} size={size} fill="currentColor" aria-hidden />
        ) : (
          <ShieldOff key={index} size={size} strokeWidth={1.75} className={classes.spent} aria-hidden />
        ),
      )}
    </span>
  );
}
