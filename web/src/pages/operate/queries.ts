import { useQuery } from '@tanstack/react-query';

import { api, unwrap } from '../../api/client';
import { useLive } from '../../live/useLive';

export function useChoices() {
  // The stage changes when a file appears.
  const { stage } = useLive();
  return useQuery({
    queryKey: ['operations', stage === 'noFile'],
    queryFn: ({ signal }) => unwrap(api.GET('/api/operations', { signal })),
  });
}

/** The observed hosts, or those of the saved file while there is no observation. */
export function useHostChoices(): { name: string; maintenance?: boolean; reachable?: boolean }[] {
  const { cluster } = useLive();
  const planned = useQuery({
    queryKey: ['operations', 'hosts'],
    queryFn: ({ signal }) => unwrap(api.GET('/api/topology', { signal })),
    enabled: !cluster,
  });
  return cluster?.hosts ?? planned.data?.hosts ?? [];
}
