import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';

import { addHost, addNetwork, removeHost, removeNetwork, renameHost, renameNetwork } from './cluster';
import { setConsole, setOptional, setPort, setRack, setText, setWords } from './cluster';
import { HOSTS, readForm, SSH, textAt } from './read';
import { parseTree, pathAt, UnsafeEditError } from './tree';

const examples = import.meta.glob<string>('../../../../../examples/**/*.yaml', {
  query: '?raw',
  import: 'default',
  eager: true,
});

function values(text: string) {
  const form = readForm(text);
  if (typeof form === 'string') throw new Error(form);
  return form;
}

/** The lines of `text` that `other` lacks. */
const only = (text: string, other: string) => text.split('\n').filter((line) => !other.split('\n').includes(line));
const commentLines = (text: string) => text.split('\n').filter((line) => /^\s*#/.test(line));

test('the examples are found', () => expect(Object.keys(examples).length).toBeGreaterThan(20));

describe.each(Object.entries(examples))('%s', { timeout: 60_000 }, (_, text) => {
  const form = values(text);

  test('a value changes one line, and changing it back restores every byte', () => {
    const fields = [
      { path: ['metadata', 'name'], value: form.name },
      { path: [...SSH, 'user'], value: form.ssh.user },
      { path: [...SSH, 'keyFile'], value: form.ssh.keyFile },
      ...form.hosts.map((host) => ({ path: [...HOSTS, host.index, 'address'], value: host.address })),
      ...form.endpoints.map(({ path, address }) => ({ path, value: address })),
      ...form.externals,
      ...['host', 'user']
        .map((key) => ['spec', 'database', 'external', key])
        .map((path) => ({ path, value: textAt(form.root, ...path) }))
        .filter(({ value }) => value),
    ];
    for (const { path, value } of fields) {
      const edited = setText(text, path, `${value}x`);
      expect(path.reduce((data, key) => data[key], parse(edited))).toBe(`${value}x`);
      expect(only(edited, text)).toHaveLength(1);
      expect(setText(edited, path, value)).toBe(text);
    }
  });

  test('additions can be undone byte for byte', () => {
    expect(parse(setConsole(text, true)).spec.console).toEqual({});
    expect(setConsole(setConsole(text, true), false)).toBe(text);
    expect(parse(setPort(text, '2222')).spec.ssh.port).toBe(2222);
    expect(setPort(setPort(text, '2222'), '')).toBe(text);
    expect(values(addHost(text)).hosts).toHaveLength(form.hosts.length + 1);
    expect(removeHost(addHost(text), form.hosts.length)).toBe(text);
    expect(removeNetwork(addNetwork(text), parse(text).spec.networks.length)).toBe(text);
    for (const { index, rack, roles } of form.hosts) {
      const path = [...HOSTS, index, 'roles'];
      expect(values(setRack(text, index, 'z')).hosts[index]?.rack).toBe('z');
      // A long addition pushes a comment on the same line out of its column.
      const unpadded = (source: string) => source.replace(/} +#/g, '} #');
      expect(unpadded(setRack(setRack(text, index, 'z'), index, rack))).toBe(unpadded(text));
      expect(setWords(setWords(text, path, [...roles, 'x']), path, roles)).toBe(text);
    }
  });

  test('renaming a host updates every reference and no comment', () => {
    for (const { index, name } of form.hosts) {
      const edited = renameHost(text, index, `${name}x`);
      expect(JSON.stringify(parse(edited))).toBe(JSON.stringify(parse(text)).replaceAll(`"${name}"`, `"${name}x"`));
      expect(renameHost(edited, index, name)).toBe(text);
    }
  });

  test('removing a host keeps the comments around it and all unrelated lines', () => {
    for (const { index, name } of form.hosts) {
      const edited = removeHost(text, index);
      expect(values(edited).hosts.map((host) => host.name)).toEqual(
        form.hosts.map((host) => host.name).filter((other) => other !== name),
      );
      expect(commentLines(edited)).toEqual(commentLines(text));
      const block = new RegExp(`^    - name: ${name}\\n(      .*\\n)*`, 'm').exec(text)?.[0].split('\n') ?? [];
      const isRelated = (line: string) => line.includes(name) || line === '  hosts:' || block.includes(line);
      expect(only(text, edited).filter((line) => !isRelated(line))).toEqual([]);
    }
  });
});

const BLOCK = `spec:
  hosts:
  # all hosts
  - name: a   # first
    # inside
    address: '10.0.0.1'
    roles:
      - control
      - gateway # public
  # about b
  - failureDomain:
      rack: r1
    name: "b"
    roles: [control]

  # the end
  time: {}`;

describe('layouts', () => {
  test('a block host is removed with its own comments only', () => {
    expect(removeHost(BLOCK, 0)).toBe(BLOCK.replace(/ {2}- name: a[^]*# public\n/, ''));
    expect(removeHost(BLOCK, 1)).toBe(BLOCK.replace(/ {2}- failureDomain[^]*\[control\]\n/, ''));
  });

  test('new items follow the style of their neighbours', () => {
    expect(addHost(BLOCK)).toContain('[control]\n  - name: b2\n    address: ""\n    roles: [control]\n\n  # the end');
    expect(setWords(BLOCK, [...HOSTS, 0, 'roles'], ['gateway', 'etcd'])).toContain(
      'roles:\n      - gateway # public\n      - etcd\n  # about b',
    );
    expect(setWords(BLOCK, [...HOSTS, 0, 'roles'], [])).toContain('roles: []\n  # about b');
    expect(setConsole(BLOCK, true)).toBe(`${BLOCK}\n  console: {}`);
    expect(setRack(BLOCK, 1, '')).toContain('# about b\n  - name: "b"\n');
  });

  test('chosen quotes stay, and those of a half-typed value do not', () => {
    const path = [...HOSTS, 0, 'address'];
    expect(setText(BLOCK, path, '10.0.0.2')).toContain("address: '10.0.0.2'");
    expect(setText(setText(BLOCK, path, '10.5'), path, '10.5.0.1')).toContain('address: 10.5.0.1');
    expect(renameHost(BLOCK, 1, 'c')).toContain('name: "c"');
  });

  test('an aligned comment keeps its column, and outlives its key', () => {
    const text = 'spec:\n  ssh:\n    user: root      # who\n';
    expect(setText(text, [...SSH, 'user'], 'operator')).toContain('user: operator  # who');
    expect(setOptional(text, [...SSH, 'user'], '')).toBe('spec:\n  ssh: {}\n    # who\n');
  });

  test('flow collections on several lines', () => {
    const text = 'spec:\n  hosts: [\n    { name: a }, # one\n    # between\n    { name: b } # two\n   ]\n';
    expect(removeHost(text, 0)).toBe(text.replace('    { name: a }, # one\n', ''));
    expect(removeHost(text, 1)).toBe(text.replace('    { name: b } # two\n', ''));
    expect(addHost(text)).toContain('{ name: b }, # two\n    { name: b2, address: "", roles: [] }\n');
  });

  test('missing and empty parents are created', () => {
    expect(setPort('spec:\n  time: {}\n', '22')).toBe('spec:\n  time: {}\n  ssh: { port: 22 }\n');
    expect(setPort('spec:\n  ssh: # none\n', '22')).toBe('spec:\n  ssh: { port: 22 } # none\n');
    expect(setPort('spec: { ssh: {} }', '22')).toBe('spec: { ssh: { port: 22 } }');
  });

  test('references are updated, and equal words elsewhere are not', () => {
    const text = `spec:
  networks: [{ name: a }]
  hosts: [{ name: a }, { name: b, replaces: a }]
  endpoints: [{ name: a, network: a, candidates: [a, b], lvs: { weights: { a: 2, b: 1 } } }]
  database: { external: { host: a }, backup: { to: { directory: { host: a } } } }
  storage: { glusterfs: { arbiters: [a] }, export: { hosts: [b, a] } }
`;
    expect(renameHost(text, 0, 'c')).toBe(`spec:
  networks: [{ name: a }]
  hosts: [{ name: c }, { name: b, replaces: c }]
  endpoints: [{ name: a, network: a, candidates: [c, b], lvs: { weights: { c: 2, b: 1 } } }]
  database: { external: { host: a }, backup: { to: { directory: { host: c } } } }
  storage: { glusterfs: { arbiters: [c] }, export: { hosts: [b, c] } }
`);
    expect(removeHost(text, 0)).toContain('candidates: [b], lvs: { weights: { b: 1 } }');
    expect(renameNetwork(text, 0, 'lan')).toContain('{ name: a, network: lan, candidates: [a, b]');
  });

  test('an offset belongs to its field', () => {
    expect(pathAt(parseTree(BLOCK), BLOCK.indexOf("'10.0"))).toEqual([...HOSTS, 0, 'address']);
    expect(pathAt(parseTree(BLOCK), BLOCK.indexOf('gateway'))).toEqual([...HOSTS, 0, 'roles', 1]);
  });
});

const TEXTS = [
  '',
  ' ',
  'no',
  'null',
  '~',
  '1.10',
  '0x1f',
  '1_000',
  '2026-01-01',
  'a: b',
  'a, b }',
  'a # b',
  '*a',
  '&a',
];
test.each([...TEXTS, '"', "'", '\\', 'a\nb: c', '\u0085', '\u2028', 'fd00::1', '- a', '机架 1', '<<'])(
  'the text %j stays text',
  (value) => {
    for (const text of [BLOCK, 'spec: { hosts: [{ name: a, address: x }] }  # end']) {
      const edited = setText(text, [...HOSTS, 0, 'address'], value);
      for (const version of ['1.1', '1.2'] as const)
        expect(parse(edited, { version }).spec.hosts[0].address).toBe(value);
    }
  },
);

test.each([
  ['syntax', 'spec:\n  hosts: [{ name: a'],
  ['syntax', 'spec: {}\nspec: {}'],
  ['structure', 'spec:\n  hosts: none'],
])('the form refuses a text with the obstacle %s', (obstacle, text) => {
  expect(readForm(text)).toBe(obstacle);
  expect(() => renameHost(text, 0, 'c')).toThrow(UnsafeEditError);
});

test('the form refuses an alias without an anchor, and one that contains itself', () => {
  for (const text of ['spec: { hosts: *none }', 'spec: &a { hosts: [*a] }']) expect(readForm(text)).toBe('syntax');
});

test.each([
  'spec:\n  hosts:\n    - &a { name: a }\n    - { <<: *a, name: b }',
  'spec:\n  hosts:\n    - { name: &n a }\n  x: *n',
])('a shared name is shown, but not changed', (text) => {
  expect(values(text).hosts[0]?.name).toBe('a');
  expect(() => renameHost(text, 0, 'c')).toThrow(UnsafeEditError);
});

test('an anchor in the hosts blocks only the values that it shares', () => {
  const text = `spec:
  hosts:
    - { name: a, roles: &roles [control], failureDomain: &rack { rack: 5.10 } }
    - { name: b, roles: *roles, failureDomain: { <<: *rack } }
`;
  expect(values(text).hosts[1]).toMatchObject({ roles: ['control'], rack: '5.10' });
  expect(renameHost(text, 1, 'c')).toBe(text.replace('name: b', 'name: c'));
  expect(addHost(text)).toBe(`${text}    - { name: b2, address: "", roles: [control] }\n`);
  for (const index of [0, 1]) {
    for (const roles of [[], ['control', 'gateway']])
      expect(() => setWords(text, [...HOSTS, index, 'roles'], roles)).toThrow(UnsafeEditError);
    for (const rack of ['', 'z']) expect(() => setRack(text, index, rack)).toThrow(UnsafeEditError);
  }
  expect(() => removeHost(text, 0)).toThrow(UnsafeEditError);
});

test('anchors elsewhere block only the edits that they affect', () => {
  const text = 'spec:\n  hosts: [{ name: a }]\n  services: [{ hosts: &h [a] }, { hosts: *h }]\n';
  expect(values(setRack(text, 0, 'r')).hosts[0]?.rack).toBe('r');
  expect(() => renameHost(text, 0, 'c')).toThrow(UnsafeEditError);
});
