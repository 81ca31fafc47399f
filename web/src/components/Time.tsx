// Relative times use the server's clock, because the browser's may differ.

import { useTranslation } from 'react-i18next';

import { formatClock, formatDuration, formatLocalTime, formatTime, formatZone } from '../format';
import { useClock } from '../live/useLive';

function Stamp({ ms, children }: { ms: number; children: string }) {
  const iso = new Date(ms).toJSON();
  return (
    <time className="nowrap" dateTime={iso} title={`${formatTime(ms)} (${iso})`}>
      {children}
    </time>
  );
}

/** The local date and time, or with `clockOnly` the time of day. `zoneless` is for lists whose heading has the zone. */
export function Time({ ms, clockOnly, zoneless }: { ms: number; clockOnly?: boolean; zoneless?: boolean }) {
  const time = clockOnly ? formatClock(ms) : formatLocalTime(ms);
  return <Stamp ms={ms}>{zoneless ? time : `${time} ${formatZone(ms)}`}</Stamp>;
}

export function Duration({ ms }: { ms: number }) {
  // Renders again when the language changes.
  useTranslation();
  return <span className="nowrap">{formatDuration(ms)}</span>;
}

/** The running time since `sinceMs`. */
export function Elapsed({ sinceMs }: { sinceMs: number }) {
  return <Duration ms={Math.floor((useClock().nowMs - sinceMs) / 1000) * 1000} />;
}

/** Such as "5 min ago" or "in 30 d". */
export function RelativeTime({ ms }: { ms: number }) {
  const { t } = useTranslation();
  const seconds = Math.trunc((useClock().nowMs - ms) / 1000);
  const duration = formatDuration(Math.abs(seconds) * 1000, 1);
  return <Stamp ms={ms}>{t(seconds < -1 ? 'time.in' : 'time.ago', { duration })}</Stamp>;
}
