import { expect, test } from 'vitest';

import { host } from '../testing';
import { domainKinds, groupByDomain } from './domains';

const hosts = [
  host('a'),
  host('b', { domains: { hall: 'x', rack: 'r10' } }),
  host('c', { domains: { rack: 'r2' } }),
  host('d', { domains: { rack: 'r10' } }),
];
const grouped = (kind?: string) =>
  groupByDomain(hosts, kind).map(({ title, hosts }) => [title, hosts.map(({ name }) => name).join('')]);

test('racks are the default kind', () => {
  expect(domainKinds(hosts)).toEqual(['rack', 'hall']);
});

test('groups are in natural order, followed by the hosts without a domain', () => {
  expect(grouped('rack')).toEqual([
    ['rack r2', 'c'],
    ['rack r10', 'bd'],
    [null, 'a'],
  ]);
  expect(grouped(undefined)).toEqual([[null, 'abcd']]);
  expect(grouped('constructor')).toEqual([[null, 'abcd']]);
});
