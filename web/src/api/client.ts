// The typed HTTP client: `await unwrap(api.GET('/api/alerts', { signal }))`.

import createClient from 'openapi-fetch';

import { currentLanguage, i18next } from '../i18n';
import { discardToken, getToken } from '../session/token';
import { ApiError, plainMessage } from './errors';
import type { paths } from './schema';

export { ApiError };

/** Long enough for routes that wait for an SSH connection to time out. */
const TIMEOUT_MS = 45_000;

/** Adds the session and the language. Only a 401 for that session signs the user out. */
export async function authorizedFetch(request: Request, signal = request.signal): Promise<Response> {
  const isSignIn = request.method === 'POST' && new URL(request.url).pathname === '/api/session';
  const token = isSignIn ? null : getToken();
  if (token) request.headers.set('Authorization', `Bearer ${token}`);
  request.headers.set('Accept-Language', currentLanguage());
  // With the cache enabled, a browser queues a request behind an unanswered one for the same URL.
  const response = await fetch(request, { signal, cache: 'no-store' });
  if (response.status === 401) discardToken(token);
  return response;
}

export const api = createClient<paths>({
  baseUrl: globalThis.location?.origin,
  fetch: (request) => authorizedFetch(request, AbortSignal.any([request.signal, AbortSignal.timeout(TIMEOUT_MS)])),
});

/** Returns the response's body, or throws an `ApiError`. */
export async function unwrap<T>(call: Promise<{ data?: T; error?: unknown; response: Response }>): Promise<T> {
  const { data, error, response } = await call.catch((cause: unknown) => {
    const name = cause instanceof Error ? cause.name : '';
    if (name === 'AbortError') throw cause;
    throw new ApiError(0, [plainMessage(i18next.t(name === 'TimeoutError' ? 'error.timeout' : 'error.network'))]);
  });
  if (!response.ok) throw ApiError.fromResponse(response.status, error);
  return data as T;
}
