// Builders for unit tests.

import type { ClusterStatus, HostStatus } from './api/types';

export function host(name: string, changes: Partial<HostStatus> = {}): HostStatus {
  return {
    name,
    address: '192.0.2.1',
    roles: [],
    domains: {},
    state: 'healthy',
    reachable: true,
    maintenance: false,
    leads: [],
    messages: [],
    ...changes,
  };
}

export function cluster(changes: Partial<ClusterStatus>): ClusterStatus {
  return {
    name: 'demo',
    state: 'healthy',
    capabilities: [],
    components: [],
    hosts: [],
    endpoints: [],
    subjects: [],
    diagnosis: { caveats: [], causes: [], lastResort: [] },
    advice: [],
    remarks: [],
    ...changes,
  };
}
