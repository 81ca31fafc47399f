// The services that Quorate runs, with their observed state.

import { useLive } from '../../live/useLive';
import { useChoices } from './queries';

export const SERVICE_PREFIX = 'service/';

export function useServices() {
  const { cluster } = useLive();
  return (useChoices().data?.services ?? []).map((service) => {
    const component = cluster?.components.find(({ id }) => id === SERVICE_PREFIX + service.name);
    const stopped = component?.members.map(({ messages }) => messages.some(({ code }) => code === 'service-stopped'));
    return {
      ...service,
      state: component?.state ?? ('unknown' as const),
      isStopped: Boolean(stopped?.includes(true) && !stopped.includes(false)),
      hasStoppedInstance: Boolean(stopped?.includes(true)),
    };
  });
}

export type Service = ReturnType<typeof useServices>[number];
