import { useMutation, useQuery, useQueryClient } from '@tanstack/react-query';
import { useNavigate } from 'react-router';

import { api, unwrap } from '../../api/client';
import type { Operation, RunSummary } from '../../api/types';

const POLL_MS = 2000;

export function isActive({ state }: RunSummary): boolean {
  return state === 'running' || state === 'waiting';
}

export function useRuns() {
  return useQuery({
    queryKey: ['runs'],
    queryFn: ({ signal }) => unwrap(api.GET('/api/runs', { signal })),
    refetchInterval: POLL_MS,
  });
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
