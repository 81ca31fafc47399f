import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';

import { asNumber, setPruned, setWords, splitWords, toHalfWidth } from './cluster';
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

test('the language and the proxy outlive the last channel', () => {
  const text = 'spec:\n  notify:\n    language: zh-CN\n    wecom: {}\n    proxy: http://proxy:3128\n';
  const none = setChannel(text, 'wecom', false);
  expect(none).toBe(text.replace('    wecom: {}\n', ''));
  expect(parse(setChannel(none, 'feishu', true)).spec.notify).toEqual({
    language: 'zh-CN',
    proxy: 'http://proxy:3128',
    feishu: expect.anything(),
  });
});

test('the last channel removes an otherwise empty section, but not its comments', () => {
  const text = 'spec:\n  time: {}\n  notify: # one\n    # two\n    email:\n      server: a # three\n      to: [b]\n';
  expect(setChannel(text, 'email', false)).toBe('spec:\n  time: {}\n  # one\n  # two\n  # three\n');
});

test('switching backups off keeps every comment, and no part of a value', () => {
  const text = BLOCK.replace('/mnt/backup', '"/mnt/a #1" # NAS').replace('      to:', '      # target\n      to:');
  expect(setBackupTarget(text, undefined)).toBe(text.replace(/backup:[^]*/, '# target\n    # NAS\n    # often\n'));
});

test('Chinese punctuation separates recipients, and a recipient that stays keeps its comment', () => {
  const text = 'spec:\n  notify:\n    email:\n      to:\n        - a@x.cn # A\n        - b@x.cn # B\n';
  expect(setWords(text, [...NOTIFY, 'email', 'to'], splitWords('a@x.cn，b@x.cn；c＠x。cn、d@x.cn; e@x.cn'))).toBe(
    `${text}        - c@x.cn\n        - d@x.cn\n        - e@x.cn\n`,
  );
});

test('full-width input is converted to ASCII', () => {
  expect(['１４', ' 14\u3000', '010', '十四', '²'].map(asNumber)).toEqual([14, 14, 10, '十四', '²']);
  expect(['daily\u3000０２：30', '10。0。0。0／24'].map(toHalfWidth)).toEqual(['daily 02:30', '10.0.0.0/24']);
});
