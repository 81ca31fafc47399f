// Follows a stream of server-sent events across failures of the serving host.
//
// A dead host does not close its connections, and its virtual IP moves only after a few seconds. So silence counts as
// a failure, and new attempts start without waiting for earlier ones.

import { createParser } from 'eventsource-parser';

import { ApiError } from './errors';

// Time is counted in ticks, so that a blocked main thread does not look like a silent server.
const TICK_MS = 250;
/** 1.5 s: three missed heartbeats. */
const SILENT_TICKS = 6;
const RETRY_TICKS = 2;
/** The oldest attempt may take 10 s, so that a slow link still connects. */
const PATIENT_TICKS = 40;
/** A browser opens at most six connections to one origin. */
const MAX_ATTEMPTS = 3;

/** `ended` means that no further event will arrive. */
export type Connection = 'connecting' | 'open' | 'lost' | 'ended';

export interface StreamOptions<T> {
  open: (signal: AbortSignal) => Promise<Response>;
  onEvent: (event: T) => void;
  onConnection: (connection: Connection, error?: ApiError) => void;
  /** Whether the stream is complete after this event. */
  isFinal?: (event: T) => boolean;
}

interface Attempt {
  controller: AbortController;
  startedAt: number;
}

/** Returns a function that stops it. */
export function followStream<T>({ open, onEvent, onConnection, isFinal }: StreamOptions<T>): () => void {
  const attempts = new Set<Attempt>();
  let active: Attempt | undefined;
  let connection: Connection = 'connecting';
  let now = 0;
  let lastByteAt = 0;
  let lastStartAt = 0;

  function report(next: Connection, error?: ApiError) {
    if (next === connection && !error) return;
    connection = next;
    onConnection(next, error);
  }

  function drop(attempt: Attempt) {
    attempt.controller.abort();
    attempts.delete(attempt);
    if (active === attempt) active = undefined;
  }

  function stop() {
    clearInterval(timer);
    attempts.forEach(drop);
  }

  function end(error?: ApiError) {
    stop();
    report('ended', error);
  }

  async function read(attempt: Attempt) {
    const { signal } = attempt.controller;
    const response = await open(signal);
    if (!response.ok || !response.body) {
      const error = ApiError.fromResponse(response.status, await response.json().catch(() => null));
      if (signal.aborted) return;
      if (response.status === 401 || response.status === 404) end(error);
      else report('lost', error);
      return;
    }
    const parser = createParser({
      onEvent({ data }) {
        if (signal.aborted) return;
        const event = JSON.parse(data) as T;
        onEvent(event);
        if (isFinal?.(event)) end();
      },
    });
    const reader = response.body.getReader();
    const decoder = new TextDecoder();
    for (let chunk = await reader.read(); !chunk.done && !signal.aborted; chunk = await reader.read()) {
      active = attempt;
      lastByteAt = now;
      attempts.forEach((other) => other !== attempt && drop(other));
      report('open');
      parser.feed(decoder.decode(chunk.value, { stream: true }));
    }
  }

  function start() {
    const [, secondOldest] = attempts;
    if (secondOldest && attempts.size >= MAX_ATTEMPTS) drop(secondOldest);
    const attempt = { controller: new AbortController(), startedAt: now };
    attempts.add(attempt);
    lastStartAt = now;
    void read(attempt)
      // The timer reports every kind of failure as silence.
      .catch(() => undefined)
      .then(() => {
        const wasActive = active === attempt;
        drop(attempt);
        if (wasActive && now - lastStartAt >= RETRY_TICKS) start();
      });
  }

  const timer = setInterval(() => {
    now += 1;
    if (now - lastByteAt >= SILENT_TICKS) {
      if (active) drop(active);
      report('lost');
    }
    if (active) return;
    attempts.forEach((attempt) => now - attempt.startedAt >= PATIENT_TICKS && drop(attempt));
    if (now - lastStartAt >= RETRY_TICKS) start();
  }, TICK_MS);

  start();
  return stop;
}
