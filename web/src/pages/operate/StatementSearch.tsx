// Runs `db search` without leaving the form. It is a run, because reading the logs can take minutes.

import { Button, Group, Stack, Text, TextInput } from '@mantine/core';
import { useMutation } from '@tanstack/react-query';
import { useState, type KeyboardEvent } from 'react';
import { useTranslation } from 'react-i18next';
import { Link } from 'react-router';

import { api, unwrap } from '../../api/client';
import type { RunView } from '../../api/types';
import { useEventStream } from '../../api/useEventStream';
import { ErrorState, MessageList, Notice } from '../../components';
import { isActive } from '../runs/queries';
import type { Statement } from './restoreDraft';
import { SearchResults } from './SearchResults';

interface Props {
  chosen: Statement | null;
  onChoose: (statement: Statement | null) => void;
}

export function StatementSearch({ chosen, onChoose }: Props) {
  const { t } = useTranslation('operate');
  const [filter, setFilter] = useState({ schema: '', table: '' });
  const [latest, setLatest] = useState<RunView>();
  const start = useMutation({
    mutationFn() {
      const body = { type: 'search', schema: filter.schema || null, table: filter.table || null } as const;
      return unwrap(api.POST('/api/runs', { body }));
    },
  });
  const id = start.data?.id;
  const path = id === undefined ? null : `/api/runs/${id}/events`;
  const stream = useEventStream<RunView>(path, setLatest, (event) => !isActive(event.summary));
  const run = latest?.summary.id === id ? latest : undefined;
  const error = start.error ?? stream.error;
  const isSearching = start.isPending || (start.isSuccess && !error && (!run || isActive(run.summary)));
  const warnings = run?.blocks.flatMap((it) => (it.type === 'message' && it.tone === 'warning' ? [it.message] : []));
  const result = run?.blocks.find((block) => block.type === 'search')?.result;

  function search() {
    // The form must not restore to a statement that it no longer shows.
    onChoose(null);
    start.mutate();
  }

  function searchOnEnter(event: KeyboardEvent) {
    if (event.key !== 'Enter') return;
    event.preventDefault();
    if (!isSearching) search();
  }

  return (
    <Stack gap="xs">
      <Group gap="xs" align="flex-end">
        {(['schema', 'table'] as const).map((key) => (
          <TextInput
            key={key}
            flex="1 1 7rem"
            label={t(`search.${key}`)}
            placeholder={t('search.any')}
            autoCapitalize="off"
            spellCheck={false}
            value={filter[key]}
            onChange={(event) => setFilter({ ...filter, [key]: event.currentTarget.value.trim() })}
            onKeyDown={searchOnEnter}
          />
        ))}
        <Button variant="default" loading={isSearching} onClick={search}>
          {t('search.start')}
        </Button>
      </Group>
      {!chosen && (
        <Text size="xs" c="dimmed">
          {t('search.effect')}
        </Text>
      )}
      {error && <ErrorState error={error} />}
      {run?.question && (
        <Notice tone="warning" role="status">
          <Link to={`/runs/${id}`}>{t('search.waiting')}</Link>
        </Notice>
      )}
      <MessageList tone="warning" messages={warnings ?? []} />
      <MessageList tone="bad" messages={run?.errors ?? []} />
      {result && <SearchResults {...{ result, chosen, onChoose }} />}
    </Stack>
  );
}
