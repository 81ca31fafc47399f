// The states that the views show.

import type { Condition, HostStatus } from '../api/types';

export type State = Condition | 'unreachable' | 'maintenance' | 'unknown' | 'stale';

export const STATE_TONES = {
  healthy: 'good',
  degraded: 'warning',
  down: 'bad',
  unreachable: 'bad',
  maintenance: 'info',
  unknown: 'neutral',
  stale: 'neutral',
} as const satisfies Record<State, string>;

/** An old failure is still worth showing, but an old healthy state proves nothing. */
export function shownState(state: State, stale: boolean): State {
  return stale && state === 'healthy' ? 'unknown' : state;
}

export function hostState(host: HostStatus): State {
  if (host.maintenance) return 'maintenance';
  return host.reachable ? host.state : 'unreachable';
}

const SEVERITY = { down: 0, degraded: 1, healthy: 2 };

/** Sorts the worst first. */
export function bySeverity(a: { state: Condition }, b: { state: Condition }): number {
  return SEVERITY[a.state] - SEVERITY[b.state];
}
