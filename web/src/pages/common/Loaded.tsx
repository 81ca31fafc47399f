import { Box, Stack } from '@mantine/core';
import { useInterval } from '@mantine/hooks';
import type { UseQueryResult } from '@tanstack/react-query';
import { useState, type ReactNode } from 'react';
import { useTranslation } from 'react-i18next';

import type { Message } from '../../api/types';
import { ErrorState, LoadingState, MessageList, Notice } from '../../components';
import { formatDuration } from '../../format';
import { useLive } from '../../live/useLive';

/** The time since a query's last success. Both times are the browser's. */
export function useQueryAge(query: UseQueryResult<unknown>): number {
  const [now, setNow] = useState(() => Date.now());
  useInterval(() => setNow(Date.now()), 1000, { autoInvoke: true });
  return Math.max(0, Math.floor((now - query.dataUpdatedAt) / 1000) * 1000);
}

function RefreshError({ query }: { query: UseQueryResult<unknown> }) {
  const { t } = useTranslation('views');
  const title = t('outdated', { age: formatDuration(useQueryAge(query)) });
  return <ErrorState error={query.error} title={title} onRetry={query.refetch} />;
}

interface LoadedProps<T> {
  query: UseQueryResult<T>;
  /** Inside a flush panel, errors need a margin. */
  inset?: boolean;
  /** `stale` means that the data must not be shown as healthy. */
  children: (data: T, stale: boolean) => ReactNode;
}

/** Shows a query's progress or error. After a failed refresh it keeps the data, with its age. */
export function Loaded<T>({ query, inset, children }: LoadedProps<T>) {
  const { stale } = useLive();
  const { data, error } = query;
  if (data === undefined && !error) return <LoadingState />;
  return (
    <Stack gap={inset ? 0 : 'md'}>
      {error && (
        <Box m={inset ? 'sm' : 0}>
          {data === undefined ? <ErrorState error={error} onRetry={query.refetch} /> : <RefreshError query={query} />}
        </Box>
      )}
      {data !== undefined && <div>{children(data, stale || error !== null)}</div>}
    </Stack>
  );
}

export function Warnings({ messages }: { messages: Message[] }) {
  if (messages.length === 0) return null;
  return (
    <Notice tone="warning">
      <MessageList messages={messages} />
    </Notice>
  );
}
