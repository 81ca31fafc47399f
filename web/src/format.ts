// Times, durations and sizes in the current language.

import { currentLanguage, i18next } from './i18n';

const UNITS = [
  ['d', 86_400],
  ['h', 3600],
  ['min', 60],
  ['s', 1],
] as const;

/** Such as `250 ms`, `2.4 s` or `3 min 5 s`. `parts` limits the number of units. */
export function formatDuration(ms: number, parts = 2): string {
  const total = Math.max(0, Math.round(ms));
  if (total > 0 && total < 1000) return i18next.t('time.ms', { value: total });
  // Rounded down, as in the history's texts.
  if (total < 10_000) return i18next.t('time.s', { value: Math.floor(total / 100) / 10 });
  const seconds = Math.floor(total / 1000);
  const first = UNITS.findIndex(([, size]) => seconds >= size);
  let rest = seconds;
  return UNITS.slice(first, first + parts)
    .flatMap(([unit, size]) => {
      const value = Math.floor(rest / size);
      rest %= size;
      return value > 0 ? [i18next.t(`time.${unit}`, { value })] : [];
    })
    .join(' ');
}

const pad = (value: number) => String(value).padStart(2, '0');

// ISO order and 24 hours in both languages, as in the hosts' logs. The time zone is the browser's.
export function formatDate(ms: number): string {
  const date = new Date(ms);
  return `${date.getFullYear()}-${pad(date.getMonth() + 1)}-${pad(date.getDate())}`;
}

export function formatClock(ms: number): string {
  const date = new Date(ms);
  return `${pad(date.getHours())}:${pad(date.getMinutes())}:${pad(date.getSeconds())}`;
}

/** The browser's offset from UTC at that time, such as `UTC+8` or `UTC-3:30`. */
export function formatZone(ms: number): string {
  const east = -new Date(ms).getTimezoneOffset();
  if (east === 0) return 'UTC';
  const [hours, minutes] = [Math.floor(Math.abs(east) / 60), Math.abs(east) % 60];
  return `UTC${east > 0 ? '+' : '-'}${hours}${minutes > 0 ? `:${pad(minutes)}` : ''}`;
}

/** Without the zone: only for lists whose heading shows it. */
export function formatLocalTime(ms: number): string {
  return `${formatDate(ms)} ${formatClock(ms)}`;
}

export function formatTime(ms: number): string {
  return `${formatLocalTime(ms)} ${formatZone(ms)}`;
}

export function formatUtc(ms: number): string {
  return `${new Date(ms).toJSON().slice(0, 19).replace('T', ' ')} UTC`;
}

export function formatBytes(bytes: number): string {
  const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];
  const power = Math.min(units.length - 1, Math.floor(Math.log2(Math.max(1, bytes)) / 10));
  return `${(bytes / 1024 ** power).toFixed(power === 0 ? 0 : 1)} ${units[power]}`;
}

export function formatList(items: string[]): string {
  return items.join(currentLanguage() === 'zh-CN' ? '、' : ', ');
}
