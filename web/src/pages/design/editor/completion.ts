// Completes keys and enumerated values from the cluster file's JSON Schema.

import type { Completion, CompletionContext, CompletionResult } from '@codemirror/autocomplete';
import { isMap, isPair, isSeq, parseDocument, visit } from 'yaml';

import { entries, textOf } from '../source/tree';

/** The keywords that the binary's schema uses to describe a structure. */
export interface Schema {
  $defs?: Record<string, Schema>;
  $ref?: string;
  anyOf?: Schema[];
  oneOf?: Schema[];
  not?: Schema;
  required?: string[];
  maxProperties?: number;
  properties?: Record<string, Schema>;
  additionalProperties?: Schema | boolean;
  items?: Schema;
  type?: string | string[];
  enum?: unknown[];
  const?: unknown;
  description?: string;
}

/** Stands in for the word at the cursor, so that half-typed text can be parsed. */
const CURSOR = 'quorate__cursor';
const ITEM = Symbol('item');

interface Place {
  path: (string | typeof ITEM)[];
  /** The keys that the mapping already has. Absent where no key can be written. */
  keys?: string[];
  acceptsValue: boolean;
}

/** Finds nothing inside a comment or a longer text. */
function locate(before: string, after: string): Place | undefined {
  const line = before.slice(before.lastIndexOf('\n') + 1);
  const isValue = /: +$/.test(line);
  const document = parseDocument(before + CURSOR + (isValue || after.startsWith(':') ? '' : ': ') + after);
  let place: Place | undefined;
  visit(document, {
    Scalar(position, node, ancestors) {
      if (node.value !== CURSOR || node.type !== 'PLAIN') return undefined;
      const path = ancestors.flatMap((each): Place['path'] =>
        isPair(each) ? [textOf(each.key)] : isSeq(each) ? [ITEM] : [],
      );
      const [list, map] = ancestors.slice(-3);
      if (position !== 'key' || !isMap(map)) {
        place = { path, acceptsValue: true };
      } else {
        // The start of a list item may become a scalar or, in a block, a mapping.
        const startsItem = isSeq(list) && map.items.length === 1 && !/{\s*$/.test(before);
        const keys = startsItem && list.flow ? undefined : entries(map).map((entry) => textOf(entry.key));
        place = { path: path.slice(0, -1), keys, acceptsValue: startsItem };
      }
      return visit.BREAK;
    },
  });
  return place;
}

/** The schema, and all that it refers to or allows as alternatives. */
function variants(root: Schema, schema: Schema | undefined): Schema[] {
  if (!schema) return [];
  const target = schema.$ref ? root.$defs?.[schema.$ref.replace('#/$defs/', '')] : undefined;
  return [
    schema,
    ...[target, ...(schema.anyOf ?? []), ...(schema.oneOf ?? [])].flatMap((each) => variants(root, each)),
  ];
}

function child({ items, properties = {}, additionalProperties }: Schema, key: Place['path'][number]) {
  if (key === ITEM) return items;
  if (Object.hasOwn(properties, key)) return properties[key];
  return typeof additionalProperties === 'object' ? additionalProperties : undefined;
}

/** Whether a key can join the others without selecting a second alternative, such as a second database mode. */
function admits({ oneOf = [], maxProperties = Infinity }: Schema, keys: string[], key: string) {
  const others = keys.filter((each) => each !== CURSOR);
  const matches = ({ required, not }: Schema, present: string[]): boolean =>
    !!required?.every((each) => present.includes(each)) && !(not && matches(not, present));
  const count = (present: string[]) => oneOf.filter((each) => matches(each, present)).length;
  return (
    !others.includes(key) && others.length < maxProperties && count([...others, key]) <= Math.max(1, count(others))
  );
}

/** Drops Markdown's marks and the references to the documentation. Hard-wrapped lines are joined. */
const plain = (description: string | undefined) =>
  description
    ?.replace(/\n+See: .*/g, '')
    .replace(/^[^]*?(?=\n\n|$)/, (summary) => summary.replaceAll('\n', ' '))
    .replace(/\[([^\]]+)]\([^)]+\)/g, '$1')
    .replaceAll('`', '');

function valueOptions(schemas: Schema[]): Completion[] {
  return schemas.flatMap((schema) => {
    const booleans = [schema.type].flat().includes('boolean') ? [true, false] : [];
    const values = schema.const === undefined ? (schema.enum ?? booleans) : [schema.const];
    const info = plain(schema.description ?? schemas[0]?.description);
    return values.filter((value) => value !== null).map((value) => ({ label: String(value), info }));
  });
}

export function complete(root: Schema, context: CompletionContext): CompletionResult | null {
  const word = context.matchBefore(/\w[\w./-]*/);
  if (!word && !context.explicit) return null;
  const from = word?.from ?? context.pos;
  const rest = context.state.sliceDoc(context.pos);
  const after = rest.replace(/^[\w./-]+/, '');
  const place = locate(context.state.sliceDoc(0, from), after);
  if (!place) return null;
  const { path, keys, acceptsValue } = place;
  const schemas = path.reduce(
    (parents, key) => parents.flatMap((parent) => variants(root, child(parent, key))),
    variants(root, root),
  );
  const keyOptions = schemas
    .flatMap((schema) =>
      Object.entries(schema.properties ?? {}).filter(([label]) => keys && admits(schema, keys, label)),
    )
    .map(([label, { description }]) => ({
      label,
      apply: after.startsWith(':') ? label : `${label}: `,
      info: plain(description),
    }));
  const options = [...keyOptions, ...(acceptsValue ? valueOptions(schemas) : [])];
  return { from, to: context.pos + rest.length - after.length, options, validFor: /^[\w./-]*$/ };
}
