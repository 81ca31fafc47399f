import { expect, test } from 'vitest';

import type { Condition } from '../../api/types';
import { cluster, host } from '../../testing';
import { downSince, isOnlyMaintenance, weakest } from './failures';

const capability = (id: string, state: Condition, tolerance: number | null) => ({
  id,
  title: id,
  state,
  tolerance,
  external: false,
  messages: [],
});

test('a failure dates from its member if it has one, and otherwise from its host', () => {
  const members = [{ host: 'b', state: 'down' as const, downSinceMs: 2, messages: [] }];
  const status = cluster({
    hosts: [host('a', { state: 'down', reachable: false, downSinceMs: 1 }), host('b', { state: 'degraded' })],
    components: [{ id: 'etcd', title: 'etcd', state: 'down', healthy: 1, total: 3, members }],
  });
  expect([downSince(status, 'a'), downSince(status, 'b', 'etcd'), downSince(status, 'b')]).toEqual([1, 2, undefined]);
});

const failed = { kind: 'failed', summary: '', hosts: ['a'], actions: [], symptoms: [] };

test.each([
  ['yields its roles', true, [], true],
  ['is stopped', false, [], true],
  ['has a failed member', true, [failed], false],
])('a host in maintenance that %s', (_, reachable, causes, isPlanned) => {
  const status = cluster({
    state: 'degraded',
    hosts: [host('a', { state: 'degraded', maintenance: true, reachable })],
    diagnosis: { caveats: [], causes, lastResort: [] },
  });
  expect(isOnlyMaintenance(status)).toBe(isPlanned);
});

test('the weakest capabilities exclude those without a tolerance', () => {
  const capabilities = [capability('a', 'healthy', 2), capability('b', 'healthy', 0), capability('c', 'down', null)];
  expect(weakest(capabilities)).toEqual({ tolerance: 0, titles: ['b'] });
  expect(weakest([])).toBeNull();
});
