// One drawing model for planned and observed clusters.

import type { ClusterStatus, DatabaseMember, HostStatus, PlannedEndpoint, Topology } from '../api/types';
import { hostState, shownState, type State } from '../live/state';

/** Larger clusters are drawn as tiles, without links. */
export const MAX_DETAILED_HOSTS = 16;

export interface DiagramHost {
  name: string;
  address: string;
  roles: string[];
  domains: Record<string, string>;
  /** Absent in a plan. */
  state?: State;
  downSinceMs?: number | null;
  leads: HostStatus['leads'];
  database?: DatabaseMember;
  /** In a plan, all components. In an observed cluster, those with problems. */
  components: string[];
}

export interface DiagramEndpoint extends PlannedEndpoint {
  /** Absent in a plan. */
  holders?: string[];
}

export interface Diagram {
  hosts: DiagramHost[];
  endpoints: DiagramEndpoint[];
}

export function plannedDiagram({ hosts, endpoints, components }: Topology): Diagram {
  const titles = new Map(components.map(({ id, title }) => [id, title]));
  return {
    endpoints,
    hosts: hosts.map((host) => ({ ...host, leads: [], components: host.components.map((id) => titles.get(id) ?? id) })),
  };
}

export function observedDiagram({ hosts, endpoints, components, database }: ClusterStatus, stale: boolean): Diagram {
  const members = new Map(database?.members.map((member) => [member.host, member]));
  const failing = new Map<string, string[]>();
  for (const component of components) {
    for (const { host, state } of component.members) {
      if (state !== 'healthy') failing.set(host, [...(failing.get(host) ?? []), component.title]);
    }
  }
  return {
    endpoints,
    hosts: hosts.map((host) => ({
      ...host,
      state: shownState(hostState(host), stale),
      // An unreachable host is reported once, not once per component.
      database: host.reachable ? members.get(host.name) : undefined,
      components: (host.reachable && failing.get(host.name)) || [],
    })),
  };
}
