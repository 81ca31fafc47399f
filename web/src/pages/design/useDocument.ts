// The text that is being edited: the draft if there is one, otherwise the file on disk.

import { queryOptions, useMutation, useQuery, useQueryClient } from '@tanstack/react-query';
import { useCallback, useEffect, useState } from 'react';

import { api, ApiError, unwrap } from '../../api/client';
import type { SavedFile } from '../../api/types';
import { getDraft, setDraft, useStoredDraft, type Draft } from './drafts';

const POLL_MS = 2000;
const readFile = (signal?: AbortSignal) => unwrap(api.GET('/api/file', { signal }));
const fileQuery = queryOptions({ queryKey: ['file'], queryFn: ({ signal }) => readFile(signal) });

export type ClusterDocument = ReturnType<typeof useDocument>;

export function useDocument() {
  const client = useQueryClient();
  const { key, draft } = useStoredDraft();
  const file = useQuery({ ...fileQuery, refetchInterval: POLL_MS });
  const disk = file.data;
  /** The version under comparison. It does not follow the disk, so a decision covers only what the user has seen. */
  const [conflict, setConflict] = useState<SavedFile>();

  /** Reads the stores rather than this render's values, because fields may write just before a save. */
  const current = useCallback(() => {
    const saved = client.getQueryData(fileQuery.queryKey);
    return getDraft(key) ?? { text: saved?.text ?? '', basedOn: saved?.version ?? null };
  }, [client, key]);

  const change = useCallback(
    (edit: (text: string) => string) => {
      const { text, basedOn } = current();
      setDraft(key, { text: edit(text), basedOn });
    },
    [current, key],
  );

  async function adopt(saved: SavedFile) {
    // A poll that started earlier would bring back the former version.
    await client.cancelQueries(fileQuery);
    client.setQueryData(fileQuery.queryKey, saved);
  }

  const saving = useMutation({
    async mutationFn(sent: Draft): Promise<boolean> {
      try {
        const saved = await unwrap(api.PUT('/api/file', { body: sent }));
        await adopt(saved);
        const { text } = getDraft(key) ?? sent;
        setDraft(key, text === sent.text ? null : { text, basedOn: saved.version ?? null });
        void client.invalidateQueries({ predicate: (query) => query.queryKey[0] !== fileQuery.queryKey[0] });
        return true;
      } catch (error) {
        if (!(error instanceof ApiError) || error.status !== 409) throw error;
        setConflict(await readFile());
        return false;
      }
    },
  });

  // During a save, the disk is about to change, so a text that equals it is still an edit.
  const isRedundant = draft !== null && draft.text === disk?.text && !saving.isPending;
  useEffect(() => {
    if (isRedundant) setDraft(key, null);
  }, [isRedundant, key]);

  return {
    file,
    /** Null while there is neither a file nor a draft. */
    text: draft?.text ?? disk?.text ?? null,
    isDirty: draft !== null && !isRedundant,
    isBehind: draft !== null && !isRedundant && !saving.isPending && draft.basedOn !== (disk?.version ?? null),
    current,
    change,
    discard: () => setDraft(key, null),
    saving,
    conflict,
    compare: () => setConflict(disk),
    async resolve(choice: 'disk' | 'draft' | 'later') {
      setConflict(undefined);
      if (!conflict || choice === 'later') return;
      const { text } = current();
      await adopt(conflict);
      setDraft(key, choice === 'disk' ? null : { text, basedOn: conflict.version ?? null });
    },
  };
}
