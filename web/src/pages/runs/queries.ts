import { queryOptions, useMutation, useQuery, useQueryClient } from '@tanstack/react-query';
import { useNavigate } from 'react-router';

import { api, unwrap } from '../../api/client';
import type { Operation, RunSummary } from '../../api/types';

const POLL_MS = 2000;

export function isActive({ state }: RunSummary): boolean {
  return state === 'running' || state === 'waiting';
}

const runsQuery = queryOptions({
  queryKey: ['runs'],
  queryFn: ({ signal }) => unwrap(api.GET('/api/runs', { signal })),
});

export function useRuns() {
  return useQuery({ ...runsQuery, refetchInterval: POLL_MS });
}

/** A hidden tab has no event stream, so this polls there too, until the run has ended. */
export function useIsWaiting(id: number | null): boolean {
  const { data, isError } = useQuery({
    ...runsQuery,
    refetchInterval: ({ state }) => (state.data?.some(isActive) ? POLL_MS : false),
    refetchIntervalInBackground: true,
  });
  return !isError && data?.find((run) => run.id === id)?.state === 'waiting';
}

/** Starts an operation and opens its page, even if the starting component has disappeared by then. */
export function useStartRun() {
  const client = useQueryClient();
  const navigate = useNavigate();
  return useMutation({
    mutationFn: (operation: Operation) => unwrap(api.POST('/api/runs', { body: operation })),
    onSuccess: (run) => void navigate(`/runs/${run.id}`),
    onSettled: () => void client.invalidateQueries({ queryKey: ['runs'] }),
  });
}
