// Writes values as YAML.

import { isScalar, parse } from 'yaml';
import type { Node } from 'yaml';

import { textOf } from './tree';

export type Value = string | number | Value[] | { [key: string]: Value };

const WORD = /^[\p{L}\p{N}_~/][\p{L}\p{N}_~/.@-]*$/u;
/** YAML forbids these characters or reads them as line breaks, and JSON does not escape them. */
const UNPRINTABLE = /[\u007f-\u009f\u2028\u2029\ufeff\ufffe\uffff]/g;

/** Parsers differ on words such as `no` and `1_000`, so a plain scalar must be text in both versions of YAML. */
function canBePlain(text: string): boolean {
  return WORD.test(text) && parse(text) === text && parse(text, { version: '1.1' }) === text;
}

function doubleQuoted(text: string): string {
  return JSON.stringify(text).replace(UNPRINTABLE, (char) => `\\u${char.charCodeAt(0).toString(16).padStart(4, '0')}`);
}

/** A value in flow style, which is valid in any position. */
export function render(value: Value): string {
  if (typeof value === 'number') return String(value);
  if (typeof value === 'string') return canBePlain(value) ? value : doubleQuoted(value);
  if (Array.isArray(value)) return `[${value.map(render).join(', ')}]`;
  const pairs = renderPairs(value);
  return pairs.length > 0 ? `{ ${pairs.join(', ')} }` : '{}';
}

export function renderPairs(map: Record<string, Value>): string[] {
  return Object.entries(map).map(([key, value]) => `${render(key)}: ${render(value)}`);
}

/** Keeps quotes that the author chose, but not those that a half-typed value such as `10.88` needed. */
export function renderLike(value: Value, former: Node): string {
  if (typeof value !== 'string' || !isScalar(former) || !canBePlain(textOf(former))) return render(value);
  if (former.type === 'QUOTE_SINGLE' && WORD.test(value)) return `'${value}'`;
  return former.type === 'QUOTE_DOUBLE' ? doubleQuoted(value) : render(value);
}
