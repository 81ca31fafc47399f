import { expect, test } from 'vitest';

import type { Condition } from '../../api/types';
import { cluster, host } from '../../testing';
import { isOnlyMaintenance, listFailures, weakest } from './failures';

const capability = (id: string, state: Condition, tolerance: number | null) => ({
  id,
  title: id,
  state,
  tolerance,
  external: false,
  messages: [],
});

test('an unreachable host is listed once, and a failed member instead of its host', () => {
  const members = ['a', 'b'].map((name) => ({ host: name, state: 'down' as const, messages: [] }));
  const failures = listFailures(
    cluster({
      capabilities: [capability('database', 'down', null), capability('ingress', 'degraded', 0)],
      hosts: [host('a', { state: 'down', reachable: false }), host('b', { state: 'degraded' }), host('c')],
      components: [{ id: 'etcd', title: 'etcd', state: 'down', healthy: 1, total: 3, members }],
    }),
  );
  expect(failures.map(({ key, state }) => `${key}: ${state}`)).toEqual([
    'capability database: down',
    'host a: unreachable',
    'member etcd b: down',
  ]);
});

test.each([
  ['maintenance-yields', true, [], true],
  ['host-unreachable', false, ['host a'], true],
  ['unit-inactive', true, ['member vip a'], false],
])('a host in maintenance that reports %s', (code, reachable, keys, isPlanned) => {
  const messages = [{ code, text: '', commands: [] }];
  const members = [{ host: 'a', state: 'degraded' as const, messages }];
  const status = cluster({
    hosts: [host('a', { state: 'degraded', maintenance: true, reachable, messages })],
    components: [{ id: 'vip', title: 'vip', state: 'degraded', healthy: 0, total: 1, members }],
  });
  expect(listFailures(status).map(({ key }) => key)).toEqual(keys);
  expect(isOnlyMaintenance(status)).toBe(isPlanned);
});

test('the weakest capabilities exclude those without a tolerance', () => {
  const capabilities = [capability('a', 'healthy', 2), capability('b', 'healthy', 0), capability('c', 'down', null)];
  expect(weakest(capabilities)).toEqual({ tolerance: 0, titles: ['b'] });
  expect(weakest([])).toBeNull();
});
