// The addresses of pages, and view state that is kept in the URL.

import { useCallback, type MouseEvent } from 'react';
import { useNavigate } from 'react-router';

export const hostPath = (name: string) => `/hosts/${encodeURIComponent(name)}`;
export const componentPath = (id: string) => `/components/${encodeURIComponent(id)}`;

export function withQuery(path: string, query: Record<string, string | undefined>): string {
  const entries = Object.entries(query).filter((entry): entry is [string, string] => Boolean(entry[1]));
  // Commas are valid in a query, and keep lists readable.
  return entries.length === 0 ? path : `${path}?${new URLSearchParams(entries).toString().replaceAll('%2C', ',')}`;
}

/** Changes query parameters. It starts from the browser's URL, so that quick successive changes are all kept. */
export function useSetQuery() {
  const navigate = useNavigate();
  return useCallback(
    (changes: Record<string, string | undefined>) => {
      const query = { ...Object.fromEntries(new URLSearchParams(location.search)), ...changes };
      void navigate(withQuery(location.pathname, query), { replace: true, flushSync: true });
    },
    [navigate],
  );
}

export type LinkHandler = (event: MouseEvent<HTMLAnchorElement>) => void;

/** One click handler for many plain links. A thousand router `Link`s are too slow. */
export function useLinkHandler(): LinkHandler {
  const navigate = useNavigate();
  return useCallback(
    (event) => {
      if (event.metaKey || event.ctrlKey || event.shiftKey || event.altKey) return;
      event.preventDefault();
      void navigate(event.currentTarget.pathname);
    },
    [navigate],
  );
}
