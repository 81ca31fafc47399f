import { useQuery, useQueryClient } from '@tanstack/react-query';
import { useEffect, useMemo, useSyncExternalStore, type ReactNode } from 'react';

import { api, unwrap } from '../api/client';
import { ErrorState, LoadingState } from '../components';
import { useLinkExchange } from './link';
import { getToken, setToken, subscribeToToken } from './token';
import { SessionContext } from './useSession';

export function SessionGate({ children }: { children: ReactNode }) {
  const token = useSyncExternalStore(subscribeToToken, getToken);
  const link = useLinkExchange();
  const queries = useQueryClient();
  const { data, error } = useQuery({
    queryKey: ['session'],
    queryFn: ({ signal }) => unwrap(api.GET('/api/session', { signal })),
    enabled: token !== null && !link.pending,
  });
  useEffect(() => {
    if (token === null) queries.clear();
  }, [token, queries]);
  const session = useMemo(
    () => data && { ...data, isOperator: data.mode === 'operator', signOut: () => setToken(null) },
    [data],
  );
  if (session) return <SessionContext value={session}>{children}</SessionContext>;
  return error || link.error ? <ErrorState error={error ?? link.error} /> : <LoadingState />;
}
