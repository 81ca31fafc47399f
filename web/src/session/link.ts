// Signing in, and the one-time links (`/#token=…`) of the operator's console.

import { useSyncExternalStore } from 'react';

import { api, unwrap } from '../api/client';
import { setToken } from './token';

export async function signIn(secret: string): Promise<void> {
  const { token } = await unwrap(api.POST('/api/session', { body: { secret } }));
  setToken(token);
}

interface LinkExchange {
  pending: boolean;
  error?: unknown;
}

let exchange: LinkExchange = { pending: false };
const listeners = new Set<() => void>();

function update(next: LinkExchange) {
  exchange = next;
  listeners.forEach((listener) => listener());
}

function consumeLink() {
  const secret = new URLSearchParams(location.hash.slice(1)).get('token');
  if (secret === null) return;
  history.replaceState(history.state, '', location.pathname + location.search);
  update({ pending: true });
  signIn(secret).then(
    () => update({ pending: false }),
    (error: unknown) => update({ pending: false, error }),
  );
}

/** Pasting a link into an open tab changes only the fragment, and does not reload the page. */
export function watchSignInLinks(): void {
  consumeLink();
  window.addEventListener('popstate', consumeLink);
  window.addEventListener('hashchange', consumeLink);
}

function subscribe(listener: () => void) {
  listeners.add(listener);
  return () => void listeners.delete(listener);
}

export function useLinkExchange(): LinkExchange {
  return useSyncExternalStore(subscribe, () => exchange);
}

export function forgetLinkError(): void {
  update({ pending: false });
}
