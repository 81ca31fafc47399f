import { createContext, use } from 'react';

import type { Connection } from '../api/stream';
import type { ClusterStatus, Message, Stage } from '../api/types';

export interface LiveStatus {
  stage: Stage;
  /** The last known status. Check `stale` before showing it as healthy. */
  cluster: ClusterStatus | null;
  stale: boolean;
  connection: Connection;
  servedBy: string | null;
  errors: Message[];
  staleAfterMs: number;
  /** Reads the server's time without subscribing to the clock. */
  readClock: () => number;
}

export interface Clock {
  /** The server's time. */
  nowMs: number;
  /** The age of the cluster status. */
  ageMs: number | null;
}

export const LiveContext = createContext<LiveStatus | null>(null);
export const ClockContext = createContext<Clock | null>(null);

/** Changes only when the status does. */
export function useLive(): LiveStatus {
  const live = use(LiveContext);
  if (!live) throw new Error('useLive requires a LiveProvider');
  return live;
}

/** Changes every second: use it in small components only. */
export function useClock(): Clock {
  const clock = use(ClockContext);
  if (!clock) throw new Error('useClock requires a LiveProvider');
  return clock;
}
