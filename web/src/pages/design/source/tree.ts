// Reads a cluster file into a syntax tree whose nodes know their place in the text.

import { Document, isAlias, isMap, isNode, isScalar, isSeq, parseDocument, Parser, visit } from 'yaml';
import type { CST, Node, Pair, YAMLMap } from 'yaml';

export type Path = readonly (string | number)[];
export type Entry = Pair<Node, Node | null>;

/** Why the form cannot change a text. */
export type Obstacle = 'syntax' | 'shared' | 'structure';

export class UnsafeEditError extends Error {
  readonly obstacle: Obstacle;

  constructor(obstacle: Obstacle) {
    super(`cannot edit the text safely: ${obstacle}`);
    this.obstacle = obstacle;
  }
}

let latest: { text: string; root: Node | null } | undefined;

/** Returns null after a syntax error. The last result is kept, because the form reads what an edit has just checked. */
export function parseTree(text: string): Node | null {
  if (latest?.text !== text) {
    const document = parseDocument(text, { prettyErrors: false });
    latest = { text, root: document.errors.length > 0 ? null : document.contents };
  }
  return latest.root;
}

/** Enough for the aliases of the largest cluster, and a bound for nested ones. */
const MAX_ALIAS_COUNT = 10_000;

/** Like `parseTree`, with copies in place of aliases and merge keys. Its nodes are for reading only. */
export function expandedTree(text: string): Node | null {
  const root = parseTree(text);
  if (!root || !containsShared(root)) return root;
  const document = parseDocument(text, { merge: true });
  visit(document, {
    Scalar(position, node) {
      if (position !== 'key' && node.value !== null) node.value = textOf(node);
    },
  });
  try {
    const data: unknown = document.toJS({ maxAliasCount: MAX_ALIAS_COUNT });
    return parseDocument(new Document(data, { aliasDuplicateObjects: false }).toString()).contents;
  } catch {
    // An alias has no anchor, or refers to itself.
    return null;
  }
}

/** A scalar as it is written, so that `5.10` stays `5.10`. */
export function textOf(node: unknown): string {
  return isScalar(node) && node.value !== null ? (node.source ?? '') : '';
}

export function isEmpty(node: unknown): boolean {
  return node === null || node === undefined || (isScalar(node) && node.value === null);
}

export function entries(map: YAMLMap): Entry[] {
  return map.items as Entry[];
}

export function entryOf(node: unknown, key: string | number | undefined): Entry | undefined {
  return isMap(node) ? entries(node).find((entry) => textOf(entry.key) === key) : undefined;
}

export function itemsOf(node: unknown): Node[] {
  return isSeq(node) ? (node.items as Node[]) : [];
}

export function nodeAt(root: Node | null | undefined, path: Path): Node | undefined {
  let node = root ?? undefined;
  for (const key of path) {
    node = typeof key === 'number' ? itemsOf(node)[key] : (entryOf(node, key)?.value ?? undefined);
  }
  return node;
}

export function startOf(node: Node): number {
  return node.range?.[0] ?? 0;
}

/** The end of the content. The parser's range of a block also covers the comments that follow it. */
export function endOf(item: Node | Entry): number {
  if (!isNode(item)) return endOf(item.value && !isUnwritten(item.value) ? item.value : item.key);
  const last = (isMap(item) || isSeq(item)) && !item.flow ? item.items.at(-1) : undefined;
  return last ? endOf(last as Node | Entry) : (item.range?.[1] ?? 0);
}

/** The comments that start in a range of the text. A `#` inside a scalar is not a comment. */
export function commentsBetween(text: string, from: number, to: number): string[] {
  if (!text.slice(from, to).includes('#')) return [];
  const comments: CST.SourceToken[] = [];
  function collect(token: unknown) {
    if (typeof token !== 'object' || token === null) return;
    if ('type' in token && token.type === 'comment') comments.push(token as CST.SourceToken);
    else Object.values(token).forEach(collect);
  }
  collect([...new Parser().parse(text)]);
  return comments
    .filter(({ offset }) => from <= offset && offset < to)
    .sort((a, b) => a.offset - b.offset)
    .map(({ source }) => source);
}

/** Whether nothing follows the colon. */
export function isUnwritten(node: Node | null): boolean {
  return node === null || (isScalar(node) && node.range?.[0] === node.range?.[1]);
}

/** Whether a change of this node would affect another place, or its content comes from one. */
export function isShared(node: unknown): boolean {
  return isAlias(node) || (isNode(node) && Boolean(node.anchor)) || entryOf(node, '<<') !== undefined;
}

/** Refuses a change at or below a shared node. */
export function requireUnshared(root: Node | null, path: Path): void {
  const nodes = [root, ...path.map((_, index) => nodeAt(root, path.slice(0, index + 1)))];
  if (nodes.some(isShared)) throw new UnsafeEditError('shared');
}

export function containsShared(node: Node | undefined): boolean {
  let found = false;
  visit(node ?? null, (_, child) => {
    found = isShared(child);
    return found ? visit.BREAK : undefined;
  });
  return found;
}

/** The path of the innermost value at an offset. A key counts as part of its value. */
export function pathAt(node: Node | null | undefined, offset: number): Path {
  if (isMap(node)) {
    const entry = entries(node).find((each) => startOf(each.key) <= offset && offset <= endOf(each) + 1);
    return entry ? [textOf(entry.key), ...pathAt(entry.value, offset)] : [];
  }
  const items = itemsOf(node);
  const index = items.findIndex((item) => startOf(item) <= offset && offset <= endOf(item));
  return index < 0 ? [] : [index, ...pathAt(items[index], offset)];
}
