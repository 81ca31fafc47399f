// Merges status events, and decides whether the result is current. `at` is always a monotonic time.

import { replaceEqualDeep } from '@tanstack/react-query';

import type { Connection } from '../api/stream';
import type { ClusterStatus, Live, Message, Stage } from '../api/types';

export interface Snapshot {
  stage: Stage;
  servedBy: string;
  errors: Message[];
  revision: number;
  staleAfterMs: number;
  cluster: ClusterStatus | null;
  /** The monotonic time at which `cluster` was observed. */
  observedAt: number | null;
  /** The server's clock minus the monotonic clock. */
  clockOffset: number;
}

export function applyEvent(previous: Snapshot | null, event: Live, at: number): Snapshot {
  let cluster: ClusterStatus | null = null;
  let observedAt = event.ageMs == null ? null : at - event.ageMs;
  if (event.cluster) {
    // Unchanged hosts keep their identity, so that their memoised elements are not rendered again.
    cluster = replaceEqualDeep(previous?.cluster, event.cluster);
  } else if (previous && observedAt !== null && event.revision === previous.revision) {
    cluster = previous.cluster;
  } else if (previous && (event.stage === 'connecting' || event.stage === 'unavailable')) {
    // The host that took over has no observation yet. The last known state is more useful than none.
    ({ cluster, observedAt } = previous);
  }
  return {
    stage: event.stage,
    servedBy: event.servedBy,
    errors: replaceEqualDeep(previous?.errors, event.errors),
    revision: event.revision,
    staleAfterMs: event.staleAfterMs,
    cluster,
    observedAt: cluster ? observedAt : null,
    clockOffset: event.nowMs - at,
  };
}

export function ageOf(snapshot: Snapshot | null, at: number): number | null {
  return snapshot?.observedAt == null ? null : Math.max(0, at - snapshot.observedAt);
}

/** Whether there is a cluster status that must not be shown as current. */
export function isStale(snapshot: Snapshot | null, connection: Connection, at: number): boolean {
  if (!snapshot?.cluster) return false;
  const age = ageOf(snapshot, at);
  const isDisconnected = connection === 'lost' || connection === 'ended';
  return isDisconnected || snapshot.stage !== 'observed' || age === null || age > snapshot.staleAfterMs;
}
