import { CompletionContext } from '@codemirror/autocomplete';
import { EditorState } from '@codemirror/state';
import { expect, test } from 'vitest';

import { complete, type Schema } from './completion';

const optional = (name: string) => ({ anyOf: [{ $ref: `#/$defs/${name}` }, { type: 'null' }] });
const SCHEMA: Schema = {
  properties: {
    kind: { const: 'Cluster' },
    hosts: { items: { $ref: '#/$defs/Host' } },
    main: { ...optional('Host'), description: 'The [main](#a)\nhost.\n\nDefault: `a`\nSee: docs/a.md' },
    named: { additionalProperties: { $ref: '#/$defs/Host' } },
  },
  $defs: {
    Host: {
      properties: { name: { type: 'string' }, on: { type: ['boolean', 'null'] }, roles: { items: optional('Role') } },
    },
    Role: { oneOf: [{ const: 'control', description: 'Controls.' }, { enum: ['etcd'] }] },
  },
};

/** `|` is the cursor. */
function completeAt(text: string, explicit = true, schema = SCHEMA) {
  const state = EditorState.create({ doc: text.replace('|', '') });
  return complete(schema, new CompletionContext(state, text.indexOf('|'), explicit));
}

test.each([
  ['|', 'kind hosts main named'],
  ['kind: Cluster\nho|\nmain: {}', 'hosts named'],
  ['kind: |', 'Cluster'],
  ['main:\n  |\nkind: Cluster', 'name on roles'],
  ['main:\n  name: a\n  r| # comment\n  on: true', 'roles'],
  ['main: { | }', 'name on roles'],
  ['main: {n|}', 'name on roles'],
  ['main: { name: a, |', 'on roles'],
  ['main: { on: | }', 'true false'],
  ['named:\n  constructor:\n    |', 'name on roles'],
  ['hosts:\n  - { name: a }\n  - |', 'name on roles'],
  ['hosts:\n  - { name: a, roles: [control, e|] }', 'control etcd'],
  ['hosts:\n  - roles:\n      - c|\n    name: a', 'control etcd'],
  ['hosts: [{ | }]', 'name on roles'],
  ['hosts: [|]', ''],
  ['main: { name: n| }', ''],
  ['main: {} # ho|', ''],
  ['kind: "C|"', ''],
  ['unknown:\n  |', ''],
])('%j offers %j', (text, expected) => {
  expect((completeAt(text)?.options ?? []).map(({ label }) => label).join(' ')).toBe(expected);
});

const ALTERNATIVES: Schema = {
  properties: {
    image: {},
    unit: {},
    command: {},
    from: { properties: { env: {}, file: {} }, maxProperties: 1 },
    language: { type: ['string', 'null'], enum: ['en', 'zh-CN', null] },
  },
  oneOf: [{ required: ['image'] }, { required: ['unit'] }, { required: ['command'], not: { required: ['image'] } }],
};

test.each([
  ['|', 'image unit command from language'],
  ['unit: a\n|', 'from language'],
  ['image: a\n|', 'command from language'],
  ['image: a\nunit: a\n|', 'command from language'],
  ['un|it: a', 'image unit command from language'],
  ['from: { | }', 'env file'],
  ['from: { env: A, | }', ''],
  ['language: |', 'en zh-CN'],
])('with alternatives, %j offers %j', (text, expected) => {
  expect((completeAt(text, true, ALTERNATIVES)?.options ?? []).map(({ label }) => label).join(' ')).toBe(expected);
});

test('a key replaces the whole word, and gets a colon unless it has one', () => {
  const main = (text: string) => completeAt(text)?.options.find(({ label }) => label === 'main');
  expect(completeAt('ma|xx: {}')).toMatchObject({ from: 0, to: 4 });
  expect(main('ma|xx: {}')?.apply).toBe('main');
  expect(main('ma|')).toMatchObject({ apply: 'main: ', info: 'The main host.\n\nDefault: a' });
});

test('nothing is offered unasked before a word is begun', () => expect(completeAt('main:\n  |', false)).toBeNull());
