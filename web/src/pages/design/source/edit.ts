// Minimal edits of YAML source text. Each result is parsed again and compared with the intended data, so an
// unforeseen layout causes an `UnsafeEditError` rather than a damaged file.

import { isAlias, isMap, isScalar, isSeq } from 'yaml';
import type { Node } from 'yaml';

import { render, renderLike, renderPairs } from './render';
import type { Value } from './render';
import { addItem, afterColon, applySplices, insertion, removeItem } from './splice';
import type { Splice } from './splice';
import { containsShared, endOf, entries, entryOf, isEmpty, isShared, isUnwritten, itemsOf } from './tree';
import { nodeAt, parseTree, requireUnshared, startOf, textOf, UnsafeEditError } from './tree';
import type { Path } from './tree';

/** The content of a document. A mapping is a list of entries, so that a comparison includes their order. */
type Data = string | null | { alias: string } | { items: Data[] } | { entries: [string, Data][] };

function dataOf(node: Node | null): Data {
  if (isAlias(node)) return { alias: node.source };
  if (isSeq(node)) return { items: itemsOf(node).map(dataOf) };
  if (isMap(node)) return { entries: entries(node).map((entry) => [textOf(entry.key), dataOf(entry.value)]) };
  return isEmpty(node) ? null : textOf(node);
}

function dataFrom(value: Value): Data {
  if (typeof value !== 'object') return String(value);
  if (Array.isArray(value)) return { items: value.map(dataFrom) };
  return { entries: Object.entries(value).map(([key, item]) => [key, dataFrom(item)]) };
}

const itemsIn = (data: Data) => (data && typeof data === 'object' && 'items' in data ? data.items : []);
const entriesIn = (data: Data) => (data && typeof data === 'object' && 'entries' in data ? data.entries : []);

/** Replaces, adds or (for `undefined`) removes the data at a path. */
function changed(data: Data, [key, ...rest]: Path, change: (data: Data) => Data | undefined): Data | undefined {
  if (key === undefined) return change(data);
  if (typeof key === 'number') {
    const items = itemsIn(data).map((item, index) => (index === key ? changed(item, rest, change) : item));
    return { items: items.filter((item) => item !== undefined) };
  }
  const all = entriesIn(data);
  const withKey: [string, Data][] = all.some(([name]) => name === key) ? all : [...all, [key, null]];
  return {
    entries: withKey.flatMap(([name, item]): [string, Data][] => {
      const result = name === key ? changed(item, rest, change) : item;
      return result === undefined ? [] : [[name, result]];
    }),
  };
}

interface Step {
  splices: Splice[];
  path: Path;
  /** Whether anchors and aliases below the path stay as they are. */
  keepsContent?: boolean;
  change: (data: Data) => Data | undefined;
}

/** Describes a change of a parsed text. */
export type Edit = (text: string, root: Node) => Step;

/** Applies edits of different places. All paths refer to the original text. */
export function edit(text: string, ...edits: Edit[]): string {
  const root = parseTree(text);
  if (!root) throw new UnsafeEditError('syntax');
  const steps = edits.map((each) => each(text, root));
  for (const { path, keepsContent } of steps) {
    requireUnshared(root, path);
    if (!keepsContent && containsShared(nodeAt(root, path))) throw new UnsafeEditError('shared');
  }
  const expected = steps.reduce((data, step) => changed(data, step.path, step.change) ?? null, dataOf(root));
  const splices = steps.flatMap((step) => step.splices);
  const result = applySplices(text, splices);
  if (JSON.stringify(dataOf(parseTree(result))) !== JSON.stringify(expected)) throw new UnsafeEditError('structure');
  return result;
}

function setSplices(text: string, root: Node, path: Path, value: Value): Splice[] {
  const [parentPath, key] = [path.slice(0, -1), path.at(-1)];
  const [parent, node] = [nodeAt(root, parentPath), nodeAt(root, path)];
  const entry = entryOf(parent, key);
  if (isShared(node) || isShared(parent)) throw new UnsafeEditError('shared');
  if (entry && isUnwritten(entry.value)) return [insertion(afterColon(text, entry), ` ${render(value)}`)];
  if (node) {
    if (!isScalar(node) || node.type?.startsWith('BLOCK')) throw new UnsafeEditError('structure');
    return [{ from: startOf(node), to: endOf(node), insert: renderLike(value, node) }];
  }
  if (typeof key !== 'string') throw new UnsafeEditError('structure');
  if (isMap(parent)) return addItem(text, parent, renderPairs({ [key]: value }));
  if (!isEmpty(parent)) throw new UnsafeEditError('structure');
  return setSplices(text, root, parentPath, { [key]: value });
}

/** Replaces a scalar, or adds a key and any missing parents. */
export function set(path: Path, value: Value): Edit {
  return (text, root) => ({ splices: setSplices(text, root, path, value), path, change: () => dataFrom(value) });
}

/** Appends to a list, in the style of its last item. */
export function append(path: Path, value: Value): Edit {
  return (text, root) => {
    const list = nodeAt(root, path);
    if (!isSeq(list)) return set(path, [value])(text, root);
    const last = list.items.at(-1);
    const isBlock = isMap(last) && !last.flow && typeof value === 'object' && !Array.isArray(value);
    const splices = addItem(text, list, isBlock ? renderPairs(value) : [render(value)]);
    return { splices, path, keepsContent: true, change: (data) => ({ items: [...itemsIn(data), dataFrom(value)] }) };
  };
}

/** Removes a key or a list item that exists. */
export function remove(path: Path): Edit {
  return (text, root) => {
    const [parentPath, key] = [path.slice(0, -1), path.at(-1)];
    const parent = nodeAt(root, parentPath);
    if (!isMap(parent) && !isSeq(parent)) throw new UnsafeEditError('structure');
    const index = isMap(parent) ? entries(parent).findIndex((entry) => textOf(entry.key) === key) : Number(key);
    const splices = removeItem(text, parent, index);
    const owner = entryOf(nodeAt(root, parentPath.slice(0, -1)), parentPath.at(-1));
    if (owner && !parent.flow && parent.items.length === 1) {
      // A block cannot be empty.
      splices.unshift(insertion(afterColon(text, owner), isMap(parent) ? ' {}' : ' []'));
    }
    return { splices, path, change: () => undefined };
  };
}

export function renameKey(path: Path, name: string): Edit {
  return (_, root) => {
    const [parentPath, key] = [path.slice(0, -1), path.at(-1)];
    const entry = entryOf(nodeAt(root, parentPath), key);
    if (!entry) throw new UnsafeEditError('structure');
    return {
      splices: [{ from: startOf(entry.key), to: endOf(entry.key), insert: renderLike(name, entry.key) }],
      path: parentPath,
      keepsContent: true,
      change: (data) => ({ entries: entriesIn(data).map(([old, item]) => [old === key ? name : old, item]) }),
    };
  };
}
