import { expect, test } from 'vitest';

import type { Condition } from '../../api/types';
import { cluster, host } from '../../testing';
import { listFailures, weakest } from './failures';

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

test('the weakest capabilities exclude those without a tolerance', () => {
  const capabilities = [capability('a', 'healthy', 2), capability('b', 'healthy', 0), capability('c', 'down', null)];
  expect(weakest(capabilities)).toEqual({ tolerance: 0, titles: ['b'] });
  expect(weakest([])).toBeNull();
});
