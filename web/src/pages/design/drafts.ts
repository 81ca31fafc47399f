// Unsaved drafts. They are stored in the browser, so they survive a reload or a closed tab.

import { useSyncExternalStore } from 'react';

import { useSession } from '../../session/useSession';

export interface Draft {
  text: string;
  /** The version of the file that was edited, or null for a new file. */
  basedOn: string | null;
}

const PREFIX = 'quorate.draft:';
const drafts = new Map<string, Draft | null>();
const listeners = new Set<() => void>();

const notify = () => listeners.forEach((listener) => listener());
const warnBeforeLeaving = (event: BeforeUnloadEvent) => event.preventDefault();

function load(file: string): Draft | null {
  try {
    const { text, basedOn } = JSON.parse(localStorage.getItem(PREFIX + file) ?? '{}');
    return typeof text === 'string' ? { text, basedOn: typeof basedOn === 'string' ? basedOn : null } : null;
  } catch {
    return null;
  }
}

export function getDraft(file: string): Draft | null {
  if (!drafts.has(file)) drafts.set(file, load(file));
  return drafts.get(file) ?? null;
}

export function setDraft(file: string, draft: Draft | null) {
  drafts.set(file, draft);
  window.removeEventListener('beforeunload', warnBeforeLeaving);
  try {
    if (draft) localStorage.setItem(PREFIX + file, JSON.stringify(draft));
    else localStorage.removeItem(PREFIX + file);
  } catch {
    // The storage is full or disabled, so the draft exists only in this page.
    if (draft) window.addEventListener('beforeunload', warnBeforeLeaving);
  }
  notify();
}

function subscribe(listener: () => void) {
  listeners.add(listener);
  return () => void listeners.delete(listener);
}

// All tabs edit the same draft, so that none overwrites another's changes.
window.addEventListener('storage', ({ key }) => {
  if (!key?.startsWith(PREFIX)) return;
  drafts.delete(key.slice(PREFIX.length));
  notify();
});

/** The unsaved draft of this console's file, and the file's key for `getDraft` and `setDraft`. */
export function useStoredDraft() {
  const key = useSession().file ?? '';
  return { key, draft: useSyncExternalStore(subscribe, () => getDraft(key)) };
}
