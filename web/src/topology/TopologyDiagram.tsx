import type { ClusterStatus, Topology } from '../api/types';

/** Draws either a planned topology, which has no states and no links, or an observed cluster. It has no frame. */
export type TopologyDiagramProps = { topology: Topology } | { cluster: ClusterStatus; stale: boolean };

export function TopologyDiagram(props: TopologyDiagramProps) {
  const { hosts } = 'topology' in props ? props.topology : props.cluster;
  return <div>{hosts.map((host) => host.name).join(', ')}</div>;
}
