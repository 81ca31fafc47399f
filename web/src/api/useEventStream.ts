import { useEffect, useEffectEvent, useState, useSyncExternalStore } from 'react';

import { useLanguage } from '../i18n';
import { authorizedFetch } from './client';
import type { ApiError } from './errors';
import { followStream, type Connection } from './stream';

export interface StreamState {
  connection: Connection;
  /** The server's refusal. A 404 ends the stream. */
  error?: ApiError;
}

const CONNECTING: StreamState = { connection: 'connecting' };

function subscribeToVisibility(listener: () => void) {
  document.addEventListener('visibilitychange', listener);
  return () => document.removeEventListener('visibilitychange', listener);
}

/**
 * Calls `onEvent` for each JSON event at `path`, and reconnects until `isFinal` accepts an event. A hidden tab releases
 * its connection, because all tabs share the browser's six connections to this origin.
 */
export function useEventStream<T>(
  path: string | null,
  onEvent: (event: T) => void,
  isFinal?: (event: T) => boolean,
): StreamState {
  const [state, setState] = useState(CONNECTING);
  const visible = useSyncExternalStore(subscribeToVisibility, () => !document.hidden);
  const language = useLanguage();
  const handleEvent = useEffectEvent(onEvent);
  const checkFinal = useEffectEvent((event: T) => isFinal?.(event) ?? false);

  useEffect(() => {
    if (path === null || !visible) return;
    const stop = followStream<T>({
      open: (signal) => authorizedFetch(new Request(path, { headers: { Accept: 'text/event-stream' } }), signal),
      onEvent: (event) => handleEvent(event),
      isFinal: (event) => checkFinal(event),
      onConnection: (connection, error) => setState({ connection, error }),
    });
    return () => {
      stop();
      setState(CONNECTING);
    };
  }, [path, visible, language]);

  return state;
}
