import { useQuery } from '@tanstack/react-query';

import { api, unwrap } from '../../api/client';

export function useTemplates() {
  return useQuery({
    queryKey: ['templates'],
    queryFn: ({ signal }) => unwrap(api.GET('/api/templates', { signal })),
    staleTime: Infinity,
  });
}
