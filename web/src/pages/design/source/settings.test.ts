import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';

import { asNumber, setPruned } from './cluster';
import { addSchema, BACKUP, CHANNELS, isReference, MODES, NOTIFY, removeSchema } from './settings';
import { setBackupTarget, setChannel, setMode, setSecret } from './settings';
import { UnsafeEditError } from './tree';

const examples = import.meta.glob<string>('../../../../../examples/**/*.yaml', {
  query: '?raw',
  import: 'default',
  eager: true,
});

describe.each(Object.entries(examples))('%s', { timeout: 60_000 }, (_, text) => {
  const { database, notify } = parse(text).spec;

  test('additions can be undone byte for byte', () => {
    for (const channel of CHANNELS.filter((each) => !notify?.[each]))
      expect(setChannel(setChannel(text, channel, true), channel, false)).toBe(text);
    if (database?.schemas) expect(removeSchema(addSchema(text), database.schemas.length)).toBe(text);
    if (database && !database.backup)
      expect(setBackupTarget(setBackupTarget(setBackupTarget(text, 'directory'), 's3'), undefined)).toBe(text);
  });

  test('another mode leaves the rest of the database section', () => {
    const others = Object.entries(database ?? {}).filter(([key]) => !MODES.some((mode) => mode === key));
    for (const mode of MODES)
      expect(parse(setMode(text, mode)).spec.database).toEqual({
        ...Object.fromEntries(others),
        [mode]: expect.anything(),
      });
  });
});

const BLOCK = `spec:
  database:
    replication:   # the mode
      # about memory
      bufferPoolMib: 512
      timing: fast
    backup:
      to:
        directory:
          path: /mnt/backup
      schedule: hourly # often
`;

test('a mode keeps its place, its comments and the settings that still apply', () => {
  expect(setMode(BLOCK, 'galera')).toBe(
    BLOCK.replace('replication:', 'galera:     ').replace('      timing: fast\n', ''),
  );
  expect(parse(setMode(BLOCK, 'external')).spec.database.external).toEqual({ host: '', user: '' });
  expect(setMode('spec:\n  database:\n    galera:\n', 'single')).toBe('spec:\n  database:\n    single: {}\n');
});

test('another backup target keeps the schedule', () => {
  const s3 = setBackupTarget(BLOCK, 's3');
  expect(s3).toContain('        s3:\n          endpoint: ""\n');
  expect(setBackupTarget(s3, 'directory')).toBe(BLOCK.replace('/mnt/backup', '""'));
});

test('retention is a number, and its mapping goes with its last key', () => {
  const path = [...BACKUP, 'keep', 'daily'];
  const edited = setPruned(BLOCK, path, asNumber('0'));
  expect(edited).toBe(`${BLOCK}      keep: { daily: 0 }\n`);
  expect(setPruned(edited, path, '')).toBe(BLOCK);
});

test('a secret is only ever a reference', () => {
  const [text, path] = ['spec:\n  notify:\n    feishu: { urlFrom: { env: A } } # bot\n', [...NOTIFY, 'feishu']];
  expect(setSecret(text, [...path, 'urlFrom'], 'file', '~/a')).toBe(text.replace('env: A', 'file: ~/a'));
  const signed = setSecret(text, [...path, 'secretFrom'], 'env', 'B', true);
  expect(signed).toContain('secretFrom: { env: B } } # bot');
  expect(setSecret(signed, [...path, 'secretFrom'], 'env', '', true)).toBe(text);
  expect(() => setSecret(text.replace('{ env: A }', 'plain'), [...path, 'urlFrom'], 'env', 'A')).toThrow(
    UnsafeEditError,
  );
  expect(['HOOK_1', 'p@ss word', 'https://a/b'].map((value) => isReference('env', value))).toEqual([
    true,
    false,
    false,
  ]);
  expect(['~/hook', 'https://a/b'].map((value) => isReference('file', value))).toEqual([true, false]);
});

test('the last channel takes its section with it', () => {
  const text = 'spec:\n  time: {}\n  notify: { language: zh-CN, wecom: {}, email: {} }\n';
  const one = setChannel(text, 'email', false);
  expect(one).toContain('{ language: zh-CN, wecom: {} }');
  expect(setChannel(one, 'wecom', false)).toBe('spec:\n  time: {}\n');
});
