// A selection of logs: in the URL of the Logs page, and as the options of `quorate logs`.

import { withQuery } from '../../links';

export const PRIORITIES = ['crit', 'err', 'warning', 'notice', 'info'] as const;
/** The end of the year 9999. */
const MAX_TIME_MS = 253_402_300_799_000;

export interface LogSelection {
  hosts: string[];
  component?: string;
  sinceMs?: number;
  untilMs?: number;
  /** Applies without `sinceMs`: the length of the period that ends at `untilMs`, or now. */
  rangeMs?: number;
  grep?: string;
  priority?: string;
  lines?: number;
}

function parseTime(text: string | null): number | undefined {
  return text && /^\d+$/.test(text) && Number(text) <= MAX_TIME_MS ? Number(text) : undefined;
}

export function parseSelection(query: URLSearchParams): LogSelection {
  return {
    hosts: [...new Set(query.get('host')?.split(',').filter(Boolean))],
    component: query.get('component') || undefined,
    sinceMs: parseTime(query.get('since')),
    untilMs: parseTime(query.get('until')),
    grep: query.get('grep') || undefined,
    priority: query.get('priority') || undefined,
  };
}

export function logsPath({ hosts, component, sinceMs, untilMs }: LogSelection): string {
  return withQuery('/logs', { host: hosts.join(), component, since: sinceMs?.toString(), until: untilMs?.toString() });
}

/** The values come from a URL, which anyone may have written. A terminal would act on pasted control characters. */
function shellWord(text: string): string {
  return /^[\w@:,./][\w@:,./-]*$/.test(text) ? text : `'${text.replace(/\p{C}/gu, '?').replaceAll("'", "'\\''")}'`;
}

/** In UTC, and rounded to a second. */
function timeWord(ms: number, round: (seconds: number) => number): string {
  return new Date(round(ms / 1000) * 1000).toISOString().replace('.000', '');
}

export function logsCommand({ hosts, component, sinceMs, untilMs, rangeMs, grep, priority, lines }: LogSelection) {
  const startMs = sinceMs ?? (rangeMs && untilMs && Math.max(0, untilMs - rangeMs));
  const options = {
    host: hosts.join(),
    since: startMs === undefined ? rangeMs && `${rangeMs / 60_000}m` : timeWord(startMs, Math.floor),
    until: untilMs === undefined ? undefined : timeWord(untilMs, Math.ceil),
    grep,
    priority,
    lines: lines?.toString(),
  };
  const words = Object.entries(options).flatMap(([name, value]) => (value ? [`--${name}`, shellWord(value)] : []));
  // Anything else could be read as an option or as the path of a cluster file.
  const name = component && /^(service\/)?\w[\w-]*$/.test(component) ? [component] : [];
  return ['quorate logs', ...name, ...words].join(' ');
}
