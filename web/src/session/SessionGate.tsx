// Renders the application if there is a session, and the sign-in page otherwise.

import { useQuery, useQueryClient } from '@tanstack/react-query';
import { useEffect, useMemo, useSyncExternalStore, type ReactNode } from 'react';
import { useTranslation } from 'react-i18next';

import { api, ApiError, unwrap } from '../api/client';
import type { Mode, SessionInfo } from '../api/types';
import { ErrorState, LoadingState } from '../components';
import { forgetLinkError, useLinkExchange } from './link';
import { LinkInstructions, PasswordForm, SignInFrame } from './SignIn';
import { discardToken, getToken, subscribeToToken } from './token';
import { SessionContext } from './useSession';

/** The server answers these requests from memory, so a longer wait means that its host has failed. */
const TIMEOUT_MS = 5000;

async function fetchSession(cancelled: AbortSignal): Promise<{ mode: Mode; info?: SessionInfo }> {
  try {
    const signal = AbortSignal.any([cancelled, AbortSignal.timeout(TIMEOUT_MS)]);
    const info = await unwrap(api.GET('/api/session', { signal }));
    return { mode: info.mode, info };
  } catch (error) {
    if (!(error instanceof ApiError) || error.status !== 401) throw error;
    // The refusal tells which kind of sign-in this console uses.
    return { mode: error.messages.some(({ code }) => code === 'console-needs-link') ? 'operator' : 'cluster' };
  }
}

function signOut() {
  const token = getToken();
  forgetLinkError();
  // The browser forgets the token even if the server cannot be reached.
  const forget = () => discardToken(token);
  api.DELETE('/api/session', { signal: AbortSignal.timeout(TIMEOUT_MS) }).then(forget, forget);
}

export function SessionGate({ children }: { children: ReactNode }) {
  const { t } = useTranslation('shell');
  const token = useSyncExternalStore(subscribeToToken, getToken);
  const link = useLinkExchange();
  const queries = useQueryClient();
  const { data, failureReason, isPlaceholderData } = useQuery({
    queryKey: ['session', token],
    queryFn: ({ signal }) => fetchSession(signal),
    enabled: !link.pending,
    staleTime: Infinity,
    retry: true,
    retryDelay: 1000,
    // A new link in a signed-in tab must not discard that tab's unsaved input.
    placeholderData: (previous) => previous,
  });

  useEffect(() => {
    if (token === null) queries.removeQueries({ predicate: ({ queryKey }) => queryKey[0] !== 'session' });
  }, [token, queries]);

  const info = token === null ? undefined : data?.info;
  const session = useMemo(() => info && { ...info, isOperator: info.mode === 'operator', signOut }, [info]);
  if (session) return <SessionContext value={session}>{children}</SessionContext>;

  let content = <LoadingState />;
  if (failureReason) {
    content = <ErrorState error={failureReason} title={t('signIn.retrying')} />;
  } else if (data && !link.pending && !(token !== null && isPlaceholderData)) {
    content = data.mode === 'operator' ? <LinkInstructions error={link.error} /> : <PasswordForm />;
  }
  return <SignInFrame>{content}</SignInFrame>;
}
