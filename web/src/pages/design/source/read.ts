// Reads the values that the form shows. The text need not be a valid cluster file.

import { isMap, isScalar, isSeq } from 'yaml';
import type { Node } from 'yaml';

import { entryOf, expandedTree, isEmpty, itemsOf, nodeAt, textOf } from './tree';
import type { Obstacle, Path } from './tree';

export const HOSTS = ['spec', 'hosts'] as const;
export const NETWORKS = ['spec', 'networks'] as const;
export const ENDPOINTS = ['spec', 'endpoints'] as const;
export const SSH = ['spec', 'ssh'] as const;
export const CONSOLE = ['spec', 'console'] as const;

export interface HostValues {
  index: number;
  name: string;
  address: string;
  roles: string[];
  rack: string;
}

export interface EndpointValues {
  name: string;
  kind: 'vip' | 'external' | 'dns' | 'host';
  path: Path;
  address: string;
  names: string[];
}

/** The address of a service that Quorate does not run. */
export interface ExternalValue {
  kind: 'storage' | 'service';
  name: string;
  path: Path;
  value: string;
}

export interface FormValues {
  /** The whole file, for the fields that read their own values. */
  root: Node;
  name: string;
  ssh: { user: string; port: string; keyFile: string };
  networks: { name: string; cidr: string }[];
  hosts: HostValues[];
  endpoints: EndpointValues[];
  externals: ExternalValue[];
  hasConsole: boolean;
}

const TARGETS = { vip: ['vip'], external: ['external', 'address'], dns: ['dns', 'name'], host: ['host'] } as const;
const KINDS = ['vip', 'external', 'dns', 'host'] as const;

export const textAt = (node: Node | null | undefined, ...path: Path) => textOf(nodeAt(node, path));
export const listAt = (node: Node | null | undefined, ...path: Path) => itemsOf(nodeAt(node, path)).map(textOf);

function findObstacle(root: Node): Obstacle | undefined {
  const spec = nodeAt(root, ['spec']);
  const maps = [['metadata'], SSH].map((path) => nodeAt(root, path));
  const lists = [NETWORKS, HOSTS, ENDPOINTS].map((path) => nodeAt(root, path));
  const hasShape =
    isMap(root) &&
    [spec, ...maps].every((node) => isEmpty(node) || isMap(node)) &&
    lists.every((node) => isEmpty(node) || (isSeq(node) && node.items.every(isMap)));
  return hasShape ? undefined : 'structure';
}

function readEndpoint(node: Node, index: number): EndpointValues {
  const kind = KINDS.find((key) => entryOf(node, key)) ?? 'vip';
  const path = [...ENDPOINTS, index, ...TARGETS[kind]];
  return {
    name: textAt(node, 'name'),
    kind,
    path,
    address: textAt(node, ...TARGETS[kind]),
    names: listAt(node, 'names'),
  };
}

function readExternals(root: Node): ExternalValue[] {
  const candidates: Omit<ExternalValue, 'value'>[] = [
    { kind: 'storage', name: '', path: ['spec', 'storage', 'external', 'address'] },
    ...itemsOf(nodeAt(root, ['spec', 'services'])).map((service, index) => ({
      kind: 'service' as const,
      name: textAt(service, 'name'),
      path: ['spec', 'services', index, 'external', 'address'],
    })),
  ];
  return candidates
    .filter(({ path }) => isScalar(nodeAt(root, path)))
    .map((each) => ({ ...each, value: textAt(root, ...each.path) }));
}

export function readForm(text: string): FormValues | Obstacle {
  const root = expandedTree(text);
  if (!root) return 'syntax';
  const list = (path: Path) => itemsOf(nodeAt(root, path));
  const ssh = nodeAt(root, SSH);
  return (
    findObstacle(root) ?? {
      root,
      name: textAt(root, 'metadata', 'name'),
      ssh: { user: textAt(ssh, 'user'), port: textAt(ssh, 'port'), keyFile: textAt(ssh, 'keyFile') },
      networks: list(NETWORKS).map((node) => ({ name: textAt(node, 'name'), cidr: textAt(node, 'cidr') })),
      hosts: list(HOSTS).map((node, index) => ({
        index,
        name: textAt(node, 'name'),
        address: textAt(node, 'address'),
        roles: listAt(node, 'roles'),
        rack: textAt(node, 'failureDomain', 'rack'),
      })),
      endpoints: list(ENDPOINTS).map(readEndpoint),
      externals: readExternals(root),
      hasConsole: !isEmpty(nodeAt(root, CONSOLE)),
    }
  );
}
