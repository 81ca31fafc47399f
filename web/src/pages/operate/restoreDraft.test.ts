import { expect, test } from 'vitest';

import { isComplete, withDefaults } from './catalogue';
import { affectedSchemas, toDraft, toOperation, withStatement } from './restoreDraft';
import type { Restore, RestoreDraft } from './restoreDraft';

const NOW = Date.parse('2027-01-08T14:00:00Z');
const EMPTY = toDraft(withDefaults({ type: 'restore' }) as Restore);
const DROP = {
  atMs: NOW,
  gtid: '0-1-9',
  statement: 'DROP TABLE `shop`.`orders`',
  schemas: ['shop'],
  tables: ['shop.orders'],
  until: '0-1-8',
  backup: 'earlier',
  ofAnother: false,
};

test('a statement selects its position, backup and tables, but no replacement', () => {
  const draft = withStatement({ ...EMPTY, target: 'statement' }, DROP);
  const expected = { backup: 'earlier', until: '0-1-8', schemas: [], tables: ['shop.orders'], replace: false };
  expect(toOperation(draft, NOW)).toMatchObject(expected);
  expect(toOperation({ ...draft, target: 'backup' }, NOW)).toMatchObject({ backup: 'latest', until: null });
});

test.each<[Partial<RestoreDraft>, boolean]>([
  [{}, true],
  [{ target: 'statement' }, false],
  [{ target: 'gtid' }, false],
  [{ target: 'time', time: '2027-01-08 13:59 UTC' }, true],
  [{ target: 'time', time: '2027-01-08 14:01 UTC' }, false],
  [{ target: 'time', time: 'noon' }, false],
  [{ mode: 'empty', scope: 'tables', tables: ['a.b'] }, false],
  [{ mode: 'replace' }, false],
  [{ mode: 'copy', schemas: ['a'] }, false],
  [{ mode: 'copy', scope: 'tables', tables: ['a.b'] }, true],
])('%j is complete: %s', (changes, expected) => {
  expect(isComplete(toOperation({ ...EMPTY, ...changes }, NOW))).toBe(expected);
});

test.each<Partial<RestoreDraft>>([
  { target: 'time', time: '2027-01-08 13:00 UTC', mode: 'replace', scope: 'tables', tables: ['a.b'] },
  { target: 'gtid', gtid: '0-1-7', mode: 'copy', scope: 'tables', tables: ['a.b'] },
  { target: 'latest', mode: 'empty', schemas: ['a'] },
])('a retry of %j shows the same operation', (changes) => {
  const operation = toOperation({ ...EMPTY, ...changes }, NOW);
  expect(toOperation(toDraft(operation), NOW)).toEqual(operation);
});

test('only a load into live tables affects their schemas', () => {
  const draft: RestoreDraft = { ...EMPTY, mode: 'replace', scope: 'tables', tables: ['a.b', '`c.d`.`e`'] };
  expect(affectedSchemas(draft)).toEqual(['a', 'c.d']);
  expect(affectedSchemas({ ...draft, mode: 'copy' })).toEqual([]);
});
