// The changes that the form makes to a cluster file. Each returns the new text or throws `UnsafeEditError`.

import { isMap } from 'yaml';
import type { Node } from 'yaml';

import { append, edit, remove, renameKey, set } from './edit';
import { CONSOLE, HOSTS, listAt, NETWORKS, SSH, textAt } from './read';
import type { Value } from './render';
import { entryOf, expandedTree, isShared, itemsOf, nodeAt, parseTree, requireUnshared, UnsafeEditError } from './tree';
import type { Path } from './tree';

/** The values that name a host, below `spec`. `*` is any list item. */
const HOST_REFERENCES = [
  'hosts.*.replaces',
  'endpoints.*.host',
  'endpoints.*.candidates.*',
  'database.galera.arbitrator',
  'database.backup.to.directory.host',
  'platform.backup.to.directory.host',
  'storage.backup.to.directory.host',
  'storage.export.hosts.*',
  'storage.glusterfs.arbiters.*',
  'services.*.hosts.*',
];
/** A mapping whose keys are hosts. */
const HOST_WEIGHTS = 'endpoints.*.lvs.weights';

function expand(root: Node | null, pattern: string): Path[] {
  let paths: Path[] = [['spec']];
  for (const key of pattern.split('.')) {
    paths = paths.flatMap((path): Path[] => {
      if (key === '*') return itemsOf(nodeAt(root, path)).map((_, index) => [...path, index]);
      return nodeAt(root, [...path, key]) ? [[...path, key]] : [];
    });
    // An alias or a merge key could hide a reference.
    if (paths.some((path) => isShared(nodeAt(root, path)))) throw new UnsafeEditError('shared');
  }
  return paths;
}

export const has = (root: Node | null, path: Path) =>
  entryOf(nodeAt(root, path.slice(0, -1)), path.at(-1)) !== undefined;

/** The references to an item of a list. A name that is used twice keeps its references. */
function referencesTo(root: Node | null, list: Path, index: number, patterns: string[], keyPatterns: string[] = []) {
  const name = textAt(root, ...list, index, 'name');
  const isUnique = itemsOf(nodeAt(root, list)).filter((item) => textAt(item, 'name') === name).length === 1;
  const find = (all: string[]) => (isUnique && name ? all.flatMap((pattern) => expand(root, pattern)) : []);
  return {
    values: find(patterns).filter((path) => textAt(root, ...path) === name),
    keys: find(keyPatterns)
      .map((path) => [...path, name])
      .filter((path) => has(root, path)),
  };
}

export function setText(text: string, path: Path, value: string): string {
  return edit(text, set(path, value));
}

/** An empty value removes the key, so that its default applies. */
export function setOptional(text: string, path: Path, value: Value): string {
  if (value !== '') return edit(text, set(path, value));
  const root = parseTree(text);
  // The value may come from a merge key.
  requireUnshared(root, path);
  return has(root, path) ? edit(text, remove(path)) : text;
}

/** Like `setOptional`. The parent is removed with its last key. */
export function setPruned(text: string, path: Path, value: Value): string {
  const parentPath = path.slice(0, -1);
  const parent = nodeAt(parseTree(text), parentPath);
  const isOnlyKey = isMap(parent) && parent.items.length === 1 && parent.has(path.at(-1));
  return setOptional(text, value === '' && isOnlyKey ? parentPath : path, value);
}

/** Converts the full-width digits, letters and punctuation of a Chinese input method to ASCII. */
export const toHalfWidth = (value: string) =>
  value.replace(/[\u3000\uff01-\uff5e]/g, (char) => char.normalize('NFKC')).replaceAll('。', '.');

/** Other input stays text, so that the analysis reports it. */
export function asNumber(value: string): Value {
  const digits = toHalfWidth(value).trim();
  return /^\d{1,9}$/.test(digits) ? Number(digits) : value;
}

export function setPort(text: string, port: string): string {
  return setOptional(text, [...SSH, 'port'], asNumber(port));
}

export function setConsole(text: string, isEnabled: boolean): string {
  return setOptional(text, CONSOLE, isEnabled ? {} : '');
}

export const splitWords = (value: string): string[] => toHalfWidth(value).match(/[^\s,;、]+/g) ?? [];

/** Changes a list of distinct words. The words that stay are not touched. */
export function setWords(text: string, path: Path, words: string[]): string {
  requireUnshared(parseTree(text), path);
  const former = listAt(parseTree(text), ...path);
  const added = [...new Set(words)].filter((word) => !former.includes(word));
  const removed = former.flatMap((word, index) => (words.includes(word) ? [] : [index]));
  const extended = added.reduce((result, word) => edit(result, append(path, word)), text);
  return removed.reduceRight((result, index) => edit(result, remove([...path, index])), extended);
}

export function setRack(text: string, index: number, rack: string): string {
  return setPruned(text, [...HOSTS, index, 'failureDomain', 'rack'], rack);
}

export function renameHost(text: string, index: number, name: string): string {
  const { values, keys } = referencesTo(parseTree(text), HOSTS, index, HOST_REFERENCES, [HOST_WEIGHTS]);
  const renamed = [[...HOSTS, index, 'name'], ...values].map((path) => set(path, name));
  return edit(text, ...renamed, ...keys.map((path) => renameKey(path, name)));
}

/** Also removes the host from lists. Single references stay and are reported, because the user must choose another. */
export function removeHost(text: string, index: number): string {
  const { values, keys } = referencesTo(parseTree(text), HOSTS, index, HOST_REFERENCES, [HOST_WEIGHTS]);
  const listed = values.filter((path) => typeof path.at(-1) === 'number');
  return [[...HOSTS, index], ...keys, ...listed].reduceRight((result, path) => edit(result, remove(path)), text);
}

/** Increments the number at the end until the result is unused. */
function nextUnused(last: string, used: string[]): string {
  const [, stem = '', digits = ''] = /^(.*?)(\d{0,9})$/s.exec(last) ?? [];
  const taken = new Set(used);
  for (let number = Number(digits || 1) + 1; ; number++) {
    const candidate = stem + String(number).padStart(digits.length, '0');
    if (!taken.has(candidate)) return candidate;
  }
}

/** Adds a host with the roles of the last one. Its address stays empty: a guess could be another party's machine. */
export function addHost(text: string): string {
  const hosts = itemsOf(nodeAt(expandedTree(text), HOSTS));
  const names = hosts.map((host) => textAt(host, 'name'));
  const roles = hosts.length > 0 ? listAt(hosts.at(-1), 'roles') : ['control'];
  return edit(text, append(HOSTS, { name: nextUnused(names.at(-1) || 'node0', names), address: '', roles }));
}

export function addNetwork(text: string): string {
  const names = itemsOf(nodeAt(parseTree(text), NETWORKS)).map((network) => textAt(network, 'name'));
  return edit(text, append(NETWORKS, { name: nextUnused('lan', names), cidr: '' }));
}

export function renameNetwork(text: string, index: number, name: string): string {
  const { values } = referencesTo(parseTree(text), NETWORKS, index, ['endpoints.*.network']);
  return edit(text, ...[[...NETWORKS, index, 'name'], ...values].map((path) => set(path, name)));
}

export function removeNetwork(text: string, index: number): string {
  return edit(text, remove([...NETWORKS, index]));
}
