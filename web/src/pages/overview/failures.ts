// What the overview concludes from the cluster's state.

import type { CapabilityStatus, ClusterStatus } from '../../api/types';

/** Whether maintenance explains everything that is not healthy. */
export function isOnlyMaintenance({ state, hosts, diagnosis }: ClusterStatus): boolean {
  const hasFindings = diagnosis.causes.length > 0 || diagnosis.caveats.length > 0;
  const isExplained = hosts.every((host) => host.maintenance || host.reachable);
  return state !== 'down' && !hasFindings && isExplained && hosts.some((host) => host.maintenance);
}

/** When a host, or a component's member on it, went down. */
export function downSince({ hosts, components }: ClusterStatus, host: string, component?: string) {
  const members = components.find(({ id }) => id === component)?.members;
  return (members?.find((member) => member.host === host) ?? hosts.find(({ name }) => name === host))?.downSinceMs;
}

/** The lowest tolerance of any working capability, and the capabilities that have it. */
export function weakest(capabilities: CapabilityStatus[]): { tolerance: number; titles: string[] } | null {
  const values = capabilities.flatMap(({ tolerance }) => tolerance ?? []);
  if (values.length === 0) return null;
  const tolerance = Math.min(...values);
  return { tolerance, titles: capabilities.filter((item) => item.tolerance === tolerance).map(({ title }) => title) };
}
