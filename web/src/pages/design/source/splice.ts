// Finds the smallest changes of a text that add an item to a collection or remove one.

import { isNode, isSeq } from 'yaml';
import type { Node, YAMLMap, YAMLSeq } from 'yaml';

import { commentsBetween, endOf, startOf, UnsafeEditError } from './tree';
import type { Entry } from './tree';

export interface Splice {
  from: number;
  to: number;
  insert: string;
}

type Collection = YAMLMap | YAMLSeq;
type Item = Node | Entry;

const TRAILING_COMMENT = /^((?:"(?:[^"\\]|\\.)*"|'[^']*'|[^"'#])*?)( +)#/;

const lineStart = (text: string, offset: number) => (offset === 0 ? 0 : text.lastIndexOf('\n', offset - 1) + 1);
const itemStart = (item: Item) => startOf(isNode(item) ? item : item.key);
const before = (text: string, offset: number) => text.slice(lineStart(text, offset), offset);
export const insertion = (at: number, insert: string): Splice => ({ from: at, to: at, insert });
const deletion = (from: number, to: number): Splice => ({ from, to, insert: '' });

/** The end of the line on which content ends. A block scalar includes its last line break. */
function lineEnd(text: string, contentEnd: number): number {
  const end = text.indexOf('\n', contentEnd - 1);
  return end < 0 ? text.length : end;
}

export function applySplices(text: string, splices: Splice[]): string {
  // Insertions at the same offset appear in the given order.
  const backwards = [...splices].reverse().sort((a, b) => b.from - a.from || b.to - a.to);
  return backwards.reduce(applySplice, text);
}

function isAligned(text: string, comment: number): boolean {
  const column = comment - lineStart(text, comment);
  return text[comment - 2] === ' ' || text.split('\n').filter((line) => line.startsWith(' #', column - 1)).length > 1;
}

/** An aligned comment on the changed line stays in its column. */
function applySplice(text: string, { from, to, insert }: Splice): string {
  let rest = text.slice(to);
  const isWithinLine = !insert.includes('\n') && !text.slice(from, to).includes('\n');
  const [, content, padding] = (isWithinLine && TRAILING_COMMENT.exec(rest.split('\n', 1)[0] ?? '')) || [];
  if (content !== undefined && padding !== undefined && isAligned(text, to + content.length + padding.length)) {
    const width = Math.max(1, padding.length + (to - from) - insert.length);
    rest = content + ' '.repeat(width) + rest.slice(content.length + padding.length);
  }
  return text.slice(0, from) + insert + rest;
}

export function afterColon(text: string, entry: Entry): number {
  const keyEnd = endOf(entry.key);
  const colon = /^ *:/.exec(text.slice(keyEnd));
  if (!colon) throw new UnsafeEditError('structure');
  return keyEnd + colon[0].length;
}

/** Whether an item of a flow collection shares its lines with nothing but a comma and a comment. */
function hasOwnLines(text: string, item: Item): boolean {
  const end = endOf(item);
  return before(text, itemStart(item)).trim() === '' && /^ *,? *(#.*)?$/.test(text.slice(end, lineEnd(text, end)));
}

/** What precedes an item of a block list on its line, such as `    - `. */
function dashPrefix(text: string, item: Item): string {
  const prefix = before(text, itemStart(item));
  if (!/^ *- +$/.test(prefix)) throw new UnsafeEditError('structure');
  return prefix;
}

/** Adds an item after the last one. Only an item of a block list may have several lines. */
export function addItem(text: string, collection: Collection, lines: string[]): Splice[] {
  const last = collection.items.at(-1) as Item | undefined;
  const item = lines.join('');
  if (!last) {
    const [from, to] = [startOf(collection) + 1, endOf(collection) - 1];
    const insert = isSeq(collection) ? item : ` ${item} `;
    return [text.slice(from, to).trim() === '' ? { from, to, insert } : insertion(from, insert)];
  }
  const end = endOf(last);
  const indent = ' '.repeat(before(text, itemStart(last)).length);
  if (!collection.flow) {
    const prefix = isSeq(collection) ? dashPrefix(text, last) : indent;
    return [insertion(lineEnd(text, end), `\n${prefix}${lines.join(`\n${indent}`)}`)];
  }
  if (!hasOwnLines(text, last)) return [insertion(end, `, ${item}`)];
  const hasComma = /^ *,/.test(text.slice(end));
  const line = insertion(lineEnd(text, end), `\n${indent}${item}${hasComma ? ',' : ''}`);
  return hasComma ? [line] : [insertion(end, ','), line];
}

/**
 * Removes an item. Comments on lines before and after it stay, because they often describe the whole collection. A
 * comment on a list item's own lines describes that item, and is removed with it. The comments of a key and its
 * value all stay, each on its own line.
 */
export function removeItem(text: string, collection: Collection, index: number): Splice[] {
  const items = collection.items as Item[];
  const item = items[index];
  if (!item) throw new UnsafeEditError('structure');
  const [start, end] = [itemStart(item), endOf(item)];
  const comments = isSeq(collection) ? [] : commentsBetween(text, start, lineEnd(text, end));
  const insert = comments.map((comment) => `\n${before(text, start)}${comment}`).join('');
  const wholeLines = [{ from: lineStart(text, start) - 1, to: lineEnd(text, end), insert }];
  const [previous, next] = [items[index - 1], items[index + 1]];

  if (collection.flow) {
    if (hasOwnLines(text, item)) return wholeLines;
    if (previous && !next && !text.slice(endOf(previous), start).includes('#')) return [deletion(endOf(previous), end)];
    const to = end + (/^ *, */.exec(text.slice(end))?.[0].length ?? 0);
    const [open, close] = [startOf(collection) + 1, endOf(collection) - 1];
    const isLeftBlank = (text.slice(open, start) + text.slice(to, close)).trim() === '';
    return [isLeftBlank ? deletion(open, close) : deletion(start, to)];
  }
  if (isSeq(collection)) {
    dashPrefix(text, item);
    return wholeLines;
  }
  if (before(text, start).trim() !== '') {
    // The first key of a list item: the next key takes its place after the dash.
    if (!next || text.slice(end, itemStart(next)).includes('#')) throw new UnsafeEditError('structure');
    return [deletion(start, itemStart(next))];
  }
  return wholeLines;
}
