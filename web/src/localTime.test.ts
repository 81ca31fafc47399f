import { afterEach, expect, test, vi } from 'vitest';

import { formatTime } from './format';
import { parseTime } from './localTime';

afterEach(() => void vi.unstubAllEnvs());

test.each([
  ['Asia/Shanghai', '2027-01-08 22:05:07', ['2027-01-08T14:05:07']],
  ['Asia/Shanghai', ' 2027-01-08 22：05 ', ['2027-01-08T14:05:00']],
  ['Asia/Shanghai', '2027-01-08 22:05:07 UTC', ['2027-01-08T22:05:07']],
  ['Asia/Shanghai', '2027-01-08T22:05:07-05:00', ['2027-01-09T03:05:07']],
  ['America/New_York', '2027-01-08 09:05:07', ['2027-01-08T14:05:07']],
  ['America/New_York', '2026-03-08 02:30:00', []],
  ['America/New_York', '2026-03-08 03:00:00', ['2026-03-08T07:00:00']],
  ['America/New_York', '2026-11-01 01:30:00', ['2026-11-01T05:30:00', '2026-11-01T06:30:00']],
  ['Australia/Lord_Howe', '2026-04-05 01:45:00', ['2026-04-04T14:45:00', '2026-04-04T15:15:00']],
])('in %s, "%s" means %j', (zone, text, expected) => {
  vi.stubEnv('TZ', zone);
  const instants = parseTime(text);
  expect(instants).toEqual(expected.map((utc) => Date.parse(`${utc}Z`)));
  for (const ms of instants ?? []) expect(parseTime(formatTime(ms))).toEqual([ms]);
});

test.each(['', '2027-01-08', '14:05', '2027-02-30 10:00', '2027-01-08 24:00', '2027-01-08 10:00 UTC+80', '0-1-7'])(
  '"%s" is not a time',
  (text) => expect(parseTime(text)).toBeNull(),
);

test.each([
  ['UTC', '2027-01-08 14:00:00 UTC'],
  ['Asia/Shanghai', '2027-01-08 22:00:00 UTC+8'],
  ['America/St_Johns', '2027-01-08 10:30:00 UTC-3:30'],
])('a time in %s shows its zone', (zone, text) => {
  vi.stubEnv('TZ', zone);
  expect(formatTime(Date.parse('2027-01-08T14:00:00Z'))).toBe(text);
});
