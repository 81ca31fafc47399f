import { expect, test } from 'vitest';

import { parseSelection, toggleHosts } from './selection';

test('a selection has no duplicates and no empty names', () => {
  expect(parseSelection('b,a,,b')).toEqual(['a', 'b']);
  expect(parseSelection(null)).toEqual([]);
});

test('a partly failed rack is switched off first, and then on', () => {
  const off = toggleHosts(['a', 'z'], ['a', 'b']);
  expect(off).toEqual(['a', 'b', 'z']);
  expect(toggleHosts(off, ['a', 'b'])).toEqual(['z']);
});
