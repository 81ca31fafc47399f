// The type checker compares the keys. It cannot compare the placeholders.

import { expect, test } from 'vitest';

import { resources } from '.';

function placeholders(texts: object, prefix = ''): [string, string[]][] {
  return Object.entries(texts).flatMap(([key, value]): [string, string[]][] => {
    if (typeof value !== 'string') return placeholders(value, `${prefix}${key}.`);
    return key.endsWith('_one') ? [] : [[prefix + key, [...new Set(value.match(/{{\w+/g))].sort()]];
  });
}

test('both languages use the same placeholders', () => {
  expect(Object.fromEntries(placeholders(resources['zh-CN']))).toEqual(Object.fromEntries(placeholders(resources.en)));
});
