// The session's bearer token, which all tabs of this origin share.

import { readStored, writeStored } from '../storage';

const KEY = 'quorate.token';
const listeners = new Set<() => void>();

export function getToken(): string | null {
  return readStored(KEY);
}

export function setToken(token: string | null): void {
  writeStored(KEY, token);
  listeners.forEach((listener) => listener());
}

/** Ignores the refusal of a token that a later sign-in has already replaced. */
export function discardToken(refused: string | null): void {
  if (refused !== null && refused === getToken()) setToken(null);
}

export function subscribeToToken(listener: () => void): () => void {
  listeners.add(listener);
  window.addEventListener('storage', listener);
  return () => {
    listeners.delete(listener);
    window.removeEventListener('storage', listener);
  };
}
