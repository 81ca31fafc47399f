import { useQueryClient } from '@tanstack/react-query';
import { useCallback, useEffect, useMemo, useRef, useState, type ReactNode } from 'react';

import type { Live, Message } from '../api/types';
import { useEventStream } from '../api/useEventStream';
import { ageOf, applyEvent, isStale, type Snapshot } from './snapshot';
import { ClockContext, LiveContext } from './useLive';

const NO_ERRORS: Message[] = [];

export function LiveProvider({ children }: { children: ReactNode }) {
  const [snapshot, setSnapshot] = useState<Snapshot | null>(null);
  const [at, setAt] = useState(() => performance.now());
  const clockOffset = useRef(performance.timeOrigin);
  const readClock = useCallback(() => Math.round(performance.now() + clockOffset.current), []);
  const { connection, error } = useEventStream<Live>('/api/status/events', (event) => {
    const receivedAt = performance.now();
    clockOffset.current = event.nowMs - receivedAt;
    setSnapshot((previous) => applyEvent(previous, event, receivedAt));
    setAt(receivedAt);
  });

  useEffect(() => {
    const tick = () => setAt(performance.now());
    const timer = setInterval(tick, 500);
    // Timers are throttled in a hidden tab.
    document.addEventListener('visibilitychange', tick);
    return () => {
      clearInterval(timer);
      document.removeEventListener('visibilitychange', tick);
    };
  }, []);

  // Requests to a dead host hang, and occupy the connections that reconnecting needs.
  const queries = useQueryClient();
  const wasLost = useRef(false);
  useEffect(() => {
    if (connection === 'lost' && !wasLost.current) {
      wasLost.current = true;
      void queries.cancelQueries();
    } else if (connection === 'open' && wasLost.current) {
      wasLost.current = false;
      void queries.cancelQueries().then(() => queries.invalidateQueries());
    }
  }, [connection, queries]);

  const stale = isStale(snapshot, connection, at);
  const { stage = 'connecting', cluster = null, servedBy = null, staleAfterMs = 0 } = snapshot ?? {};
  const errors = error?.messages ?? snapshot?.errors ?? NO_ERRORS;
  const live = useMemo(
    () => ({ stage, cluster, stale, connection, servedBy, errors, staleAfterMs, readClock }),
    [stage, cluster, stale, connection, servedBy, errors, staleAfterMs, readClock],
  );

  const second = Math.floor((at + (snapshot?.clockOffset ?? performance.timeOrigin)) / 1000);
  const age = ageOf(snapshot, at);
  const ageMs = age === null ? null : age - (age % 1000);
  const clock = useMemo(() => ({ nowMs: second * 1000, ageMs }), [second, ageMs]);

  return (
    <LiveContext value={live}>
      <ClockContext value={clock}>{children}</ClockContext>
    </LiveContext>
  );
}
