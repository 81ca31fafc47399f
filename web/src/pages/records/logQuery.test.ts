import { expect, test } from 'vitest';

import { logsCommand, logsPath, parseSelection } from './logQuery';

test.each([
  ['', '--since 60m'],
  ['host=a,b,,a&component=service/web', 'service/web --host a,b --since 60m'],
  ['since=1500&until=2500&priority=err', '--since 1970-01-01T00:00:01Z --until 1970-01-01T00:00:03Z --priority err'],
  ['until=7200000', '--since 1970-01-01T01:00:00Z --until 1970-01-01T02:00:00Z'],
  ['since=x&until=99999999999999999&component=--follow', '--since 60m'],
  ["grep=it's $(id)%0A", "--since 60m --grep 'it'\\''s $(id)?'"],
])('the URL query %s has an equivalent command', (query, options) => {
  const selection = parseSelection(new URLSearchParams(query));
  expect(logsCommand({ ...selection, rangeMs: 3_600_000 })).toBe(`quorate logs ${options}`);
});

test('a link keeps its hosts and period', () => {
  expect(logsPath({ hosts: ['a', 'b'], sinceMs: 1, untilMs: 2 })).toBe('/logs?host=a,b&since=1&until=2');
});
