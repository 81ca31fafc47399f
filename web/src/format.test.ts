import { beforeEach, expect, test } from 'vitest';

import { formatDuration } from './format';
import { setLanguage } from './i18n';
import { formatAvailability } from './survey/tolerance';

beforeEach(() => setLanguage('en'));

test.each([
  [-5, '0 s'],
  [250, '250 ms'],
  [2440, '2.4 s'],
  [5290, '5.2 s'],
  [185_000, '3 min 5 s'],
  [3_605_000, '1 h'],
  [90_000_000, '1 d 1 h'],
])('%i ms is %s', (ms, text) => {
  expect(formatDuration(ms)).toBe(text);
});

test('durations are translated', () => {
  setLanguage('zh-CN');
  expect(formatDuration(185_000)).toBe('3 分钟 5 秒');
});

test.each([
  [0.9986, '99.86'],
  [0.99999423, '99.99942'],
  [1, '99.9999999'],
])('an availability of %f is never rounded up', (availability, text) => {
  expect(formatAvailability(availability)).toBe(`${text}\u00a0%`);
});
