// Selects what the overview reports. A root cause is listed once, not once per symptom.

import type { CapabilityStatus, ClusterStatus, Message } from '../../api/types';
import { componentPath, hostPath } from '../../links';
import { bySeverity, hostState, type State } from '../../live/state';

export interface Failure {
  key: string;
  title: string;
  /** The host, if this is one member of a component. */
  host?: string;
  to?: string;
  state: State;
  sinceMs?: number | null;
  messages: Message[];
}

/** The state of such a member is unknown because of its host's agent, which the host reports. */
const isUnobserved = (messages: Message[]) => messages.some(({ code }) => code === 'console-member-unknown');

const MAINTENANCE_CODES = new Set(['host-maintenance', 'host-drained', 'maintenance-yields']);

/** Capabilities that are down, then failed hosts, then failed members of the remaining hosts. */
export function listFailures({ capabilities, hosts, components }: ClusterStatus): Failure[] {
  const absent = new Set(hosts.filter((host) => !host.reachable).map((host) => host.name));
  const resting = new Set(hosts.filter((host) => host.maintenance).map((host) => host.name));
  const isPlanned = (host: string, messages: Message[]) =>
    resting.has(host) && messages.every(({ code }) => MAINTENANCE_CODES.has(code));
  const members = components.flatMap(({ id, title, members }) =>
    members
      .filter(({ host, state, messages }) => state !== 'healthy' && !absent.has(host) && !isUnobserved(messages))
      .filter(({ host, messages }) => !isPlanned(host, messages))
      .map(({ host, state, downSinceMs, messages }) => ({
        key: `member ${id} ${host}`,
        title,
        host,
        to: componentPath(id),
        state,
        sinceMs: downSinceMs,
        messages,
      })),
  );
  const explained = new Set(members.map(({ host }) => host));
  return [
    ...capabilities
      .filter(({ state }) => state === 'down')
      .map(({ id, title, state, downSinceMs }) => ({
        key: `capability ${id}`,
        title,
        state,
        sinceMs: downSinceMs,
        messages: [],
      })),
    ...hosts
      .filter(({ name, state }) => absent.has(name) || (state !== 'healthy' && !explained.has(name)))
      .filter(({ name, messages }) => absent.has(name) || !isPlanned(name, messages))
      .toSorted(bySeverity)
      .map((host) => ({
        key: `host ${host.name}`,
        title: host.name,
        to: hostPath(host.name),
        state: hostState(host),
        sinceMs: host.downSinceMs,
        messages: host.messages,
      })),
    ...members.toSorted(bySeverity),
  ];
}

/** Whether maintenance explains everything that is not healthy. */
export function isOnlyMaintenance(cluster: ClusterStatus): boolean {
  if (cluster.advice.length > 0 || !cluster.hosts.some((host) => host.maintenance)) return false;
  return listFailures(cluster).every(({ state }) => state === 'maintenance');
}

/** The lowest tolerance of any working capability, and the capabilities that have it. */
export function weakest(capabilities: CapabilityStatus[]): { tolerance: number; titles: string[] } | null {
  const values = capabilities.flatMap(({ tolerance }) => tolerance ?? []);
  if (values.length === 0) return null;
  const tolerance = Math.min(...values);
  return { tolerance, titles: capabilities.filter((item) => item.tolerance === tolerance).map(({ title }) => title) };
}
