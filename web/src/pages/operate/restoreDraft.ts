// The input of the restore form, and the operation that it stands for.

import type { Schemas } from '../../api/types';
import { formatTime } from '../../format';
import { parseTime } from '../../localTime';
import type { OperationOf } from './catalogue';

export type Restore = OperationOf<'restore'>;
export type Statement = Schemas['StatementView'];

export const TARGETS = ['backup', 'statement', 'time', 'gtid', 'latest'] as const;
export const MODES = ['test', 'copy', 'empty', 'replace'] as const;
export const SCOPES = ['schemas', 'tables'] as const;

/** It keeps the input of hidden fields, so that no choice loses any. */
export interface RestoreDraft {
  backup: string;
  target: (typeof TARGETS)[number];
  statement: Statement | null;
  time: string;
  gtid: string;
  mode: (typeof MODES)[number];
  scope: (typeof SCOPES)[number];
  schemas: string[];
  tables: string[];
  newName: string;
}

export function toDraft({ backup, until, schemas, tables = [], newName, replace }: Restore): RestoreDraft {
  const [ms] = parseTime(until ?? '') ?? [];
  const target = !until ? 'backup' : until === 'latest' ? 'latest' : ms === undefined ? 'gtid' : 'time';
  const isCopy = Boolean(newName) || tables.length > 0;
  return {
    backup,
    target,
    statement: null,
    time: ms === undefined ? '' : formatTime(ms),
    gtid: target === 'gtid' ? (until ?? '') : '',
    mode: replace ? 'replace' : isCopy ? 'copy' : schemas.length > 0 ? 'empty' : 'test',
    scope: tables.length > 0 ? 'tables' : 'schemas',
    schemas,
    tables,
    newName: newName ?? '',
  };
}

/** Selects the data that the statement destroyed. A replacement is never preselected. */
export function withStatement(draft: RestoreDraft, statement: Statement): RestoreDraft {
  const { schemas, tables } = statement;
  const scope = tables.length > 0 ? 'tables' : 'schemas';
  const mode = draft.mode === 'test' || (draft.mode === 'empty' && scope === 'tables') ? 'copy' : draft.mode;
  return { ...draft, statement, mode, scope, schemas, tables, newName: '' };
}

/** A table can only be copied or replaced. */
export const scopeOf = ({ mode, scope }: RestoreDraft) => (mode === 'empty' ? 'schemas' : scope);

export const selectionOf = (draft: RestoreDraft) => (draft.mode === 'test' ? [] : draft[scopeOf(draft)]);

/** The schemas whose live tables the restore writes. */
export function affectedSchemas(draft: RestoreDraft): string[] {
  if (draft.mode === 'copy') return [];
  const schemaOf = (table: string) => /^`(.+?)`\./.exec(table)?.[1] ?? table.replace(/\..*/, '');
  return scopeOf(draft) === 'tables' ? selectionOf(draft).map(schemaOf) : selectionOf(draft);
}

/** An empty string is a target that is still missing, ambiguous or in the future. */
function untilOf({ target, statement, time, gtid }: RestoreDraft, nowMs: number): string | null {
  if (target !== 'time') return { backup: null, latest: 'latest', statement: statement?.until ?? '', gtid }[target];
  const [ms, other] = parseTime(time) ?? [];
  return ms === undefined || other !== undefined || ms > nowMs ? '' : new Date(ms).toJSON().replace('.000', '');
}

/** Without a selection the request would be a test restore. An empty name keeps it incomplete instead. */
function newNameOf(draft: RestoreDraft): string | null {
  const count = selectionOf(draft).length;
  if (draft.mode !== 'test' && count === 0) return '';
  if (draft.mode !== 'copy') return null;
  return scopeOf(draft) === 'schemas' ? draft.newName : (count === 1 && draft.newName) || null;
}

export function toOperation(draft: RestoreDraft, nowMs: number): Restore {
  return {
    type: 'restore',
    backup: (draft.target === 'statement' && draft.statement?.backup) || draft.backup,
    until: untilOf(draft, nowMs),
    schemas: [],
    tables: [],
    [scopeOf(draft)]: selectionOf(draft),
    newName: newNameOf(draft),
    replace: draft.mode === 'replace',
  };
}
