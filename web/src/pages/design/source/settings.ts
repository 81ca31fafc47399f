// The form's changes of the database, its backups and the notifications. Required values start empty, so that the
// analysis asks for them.

import { isMap, type Node } from 'yaml';

import { setOptional, setPruned } from './cluster';
import { append, edit, remove, renameKey, set } from './edit';
import type { Value } from './render';
import { entries, entryOf, isEmpty, nodeAt, parseTree, textOf, type Path } from './tree';

export const DATABASE = ['spec', 'database'] as const;
export const SCHEMAS = [...DATABASE, 'schemas'] as const;
export const BACKUP = [...DATABASE, 'backup'] as const;
export const NOTIFY = ['spec', 'notify'] as const;

export const MODES = ['galera', 'replication', 'single', 'external'] as const;
export const TARGETS = ['directory', 's3'] as const;
export const CHANNELS = ['webhook', 'dingtalk', 'feishu', 'wecom', 'email'] as const;
export const SOURCES = ['env', 'file', 'prompt'] as const;

export type Mode = (typeof MODES)[number];
export type Target = (typeof TARGETS)[number];
export type Channel = (typeof CHANNELS)[number];
export type Source = (typeof SOURCES)[number];

/** The settings that Galera and replication have in common. */
const SERVER_KEYS = ['bufferPoolMib', 'maxConnections'];

/** Which of several exclusive keys a mapping has. */
export function choiceAt<Key extends string>(root: Node | null, path: Path, keys: readonly Key[]): Key | undefined {
  return keys.find((key) => entryOf(nodeAt(root, path), key));
}

/** Replaces one exclusive key with another in its place. Of its settings, only the `kept` ones stay. */
function choose(
  text: string,
  path: Path,
  keys: readonly string[],
  key: string,
  initial: Record<string, Value>,
  kept: string[] = [],
) {
  const former = choiceAt(parseTree(text), path, keys);
  if (former === key) return text;
  if (!former) return edit(text, set([...path, key], initial));
  const renamed = edit(text, renameKey([...path, former], key));
  const settings = nodeAt(parseTree(renamed), [...path, key]);
  if (!isMap(settings)) return edit(renamed, set([...path, key], initial));
  const dropped = entries(settings)
    .map((entry) => textOf(entry.key))
    .filter((name) => !kept.includes(name));
  // Adding first keeps a block from collapsing to `{}`.
  const steps = [
    ...Object.entries(initial).map(([name, value]) => set([...path, key, name], value)),
    ...dropped.filter((name) => !(name in initial)).map((name) => remove([...path, key, name])),
  ];
  return steps.reduce((result, step) => edit(result, step), renamed);
}

export function setMode(text: string, mode: Mode): string {
  const initial: Record<string, Value> = mode === 'external' ? { host: '', user: '' } : {};
  return choose(text, DATABASE, MODES, mode, initial, mode === 'galera' || mode === 'replication' ? SERVER_KEYS : []);
}

export const addSchema = (text: string) => edit(text, append(SCHEMAS, { name: '' }));

export const removeSchema = (text: string, index: number) => edit(text, remove([...SCHEMAS, index]));

/** Without a target, the database is not backed up. */
export function setBackupTarget(text: string, target: Target | undefined): string {
  if (!target) return setOptional(text, BACKUP, '');
  const s3 = {
    endpoint: '',
    bucket: '',
    accessKeyFrom: { env: 'S3_ACCESS_KEY' },
    secretKeyFrom: { env: 'S3_SECRET_KEY' },
  };
  return choose(text, [...BACKUP, 'to'], TARGETS, target, target === 's3' ? s3 : { path: '' });
}

export function setChannel(text: string, channel: Channel, isEnabled: boolean): string {
  const initial: Value =
    channel === 'email' ? { server: '', from: '', to: [] } : { urlFrom: { env: `${channel.toUpperCase()}_URL` } };
  if (isEnabled) return edit(text, set([...NOTIFY, channel], initial));
  // Settings such as the proxy stay for the next channel. Until then, the analysis reports the missing channel.
  return setPruned(text, [...NOTIFY, channel], '');
}

/** Sets where a secret is read from. An empty reference removes an optional secret. */
export function setSecret(text: string, path: Path, source: Source, reference: string, isOptional = false): string {
  const former = choiceAt(parseTree(text), path, SOURCES);
  const renamed = former && former !== source ? edit(text, renameKey([...path, former], source)) : text;
  if (reference === '' && isOptional) return setPruned(renamed, [...path, source], '');
  return edit(renamed, set([...path, source], reference));
}

/** Catches a secret that is pasted in place of its reference, as far as the two differ. */
export function isReference(source: Source, value: string): boolean {
  return source === 'env' ? /^([a-z_]\w*)?$/i.test(value) : !value.includes('://');
}

export const isSet = (root: Node, path: Path) => !isEmpty(nodeAt(root, path));
