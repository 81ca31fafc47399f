import { expect, test } from 'vitest';

import type { Live } from '../api/types';
import { cluster, host } from '../testing';
import { ageOf, applyEvent, isStale } from './snapshot';
import { shownState } from './state';

function event(changes: Partial<Live> = {}): Live {
  const hosts = [host('a'), host('b')];
  return {
    stage: 'observed',
    servedBy: 'a',
    nowMs: 1e12,
    ageMs: 2000,
    staleAfterMs: 5000,
    errors: [],
    revision: 1,
    cluster: cluster({ hosts }),
    ...changes,
  };
}

const first = applyEvent(null, event(), 100);

test("the age is the server's plus the time since receipt", () => {
  expect(ageOf(first, 1100)).toBe(3000);
  expect(isStale(first, 'open', 3100)).toBe(false);
  expect(isStale(first, 'open', 3101)).toBe(true);
  expect(1100 + first.clockOffset).toBe(1e12 + 1000);
});

test('recent data is stale if the connection or the observation has failed', () => {
  expect(isStale(first, 'lost', 100)).toBe(true);
  expect(isStale(applyEvent(first, event({ stage: 'unavailable' }), 200), 'open', 200)).toBe(true);
});

test('an event without the cluster renews the one with the same revision', () => {
  const next = applyEvent(first, event({ cluster: null, ageMs: 0 }), 9000);
  expect(next.cluster).toBe(first.cluster);
  expect(isStale(next, 'open', 9000)).toBe(false);
});

test('a server without an observation leaves the last state, which keeps ageing', () => {
  const next = applyEvent(first, event({ stage: 'connecting', cluster: null, ageMs: null }), 1100);
  expect(next.cluster).toBe(first.cluster);
  expect(ageOf(next, 1100)).toBe(3000);
  expect(isStale(next, 'open', 1100)).toBe(true);
});

test('a removed cluster is forgotten', () => {
  const next = applyEvent(first, event({ stage: 'notDeployed', cluster: null, ageMs: null, revision: 2 }), 200);
  expect([next.cluster, ageOf(next, 200)]).toEqual([null, null]);
});

test('unchanged hosts keep their identity', () => {
  const hosts = [host('a'), host('b', { state: 'down' })];
  const next = applyEvent(first, event({ revision: 2, cluster: cluster({ hosts }) }), 200);
  expect(next.cluster?.hosts[0]).toBe(first.cluster?.hosts[0]);
  expect(next.cluster?.hosts[1]?.state).toBe('down');
});

test('stale data is never healthy, and keeps its failures', () => {
  expect([shownState('healthy', true), shownState('down', true)]).toEqual(['unknown', 'down']);
});
