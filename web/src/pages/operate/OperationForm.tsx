// Collects an operation's input, shows its effect and its command, and starts it.

import { Button, Group, Stack, Text } from '@mantine/core';
import { useDebouncedValue } from '@mantine/hooks';
import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { useState, type FormEvent } from 'react';
import { useTranslation } from 'react-i18next';

import { api, unwrap } from '../../api/client';
import { errorMessages } from '../../api/errors';
import { Command, ErrorState, MessageList, Notice } from '../../components';
import { useStartRun } from '../runs/queries';
import { isComplete, withDefaults, type InitialOperation } from './catalogue';
import { DraftWarning } from './DraftWarning';
import { OperationFields } from './OperationFields';

export function OperationForm({ initial, onClose }: { initial: InitialOperation; onClose: () => void }) {
  const { t } = useTranslation(['operate', 'common']);
  const [operation, setOperation] = useState(() => withDefaults(initial));
  const [settled] = useDebouncedValue(operation, 250);
  const start = useStartRun();
  const command = useQuery({
    queryKey: ['command', settled],
    queryFn: ({ signal }) => unwrap(api.POST('/api/operations/command', { body: settled, signal })),
    enabled: isComplete(settled),
    placeholderData: keepPreviousData,
  });
  const isReady = isComplete(operation);
  const isDangerous = operation.type === 'stopServices' || (operation.type === 'restore' && operation.replace);

  function submit(event: FormEvent) {
    event.preventDefault();
    if (isReady && !start.isPending) start.mutate(operation, { onSuccess: onClose });
  }

  return (
    <form onSubmit={submit}>
      <Stack>
        <Notice tone={operation.type === 'drill' ? 'warning' : 'info'}>{t(`${operation.type}.effect`)}</Notice>
        <DraftWarning />
        <OperationFields
          operation={operation}
          onChange={(changed) => {
            start.reset();
            setOperation(changed);
          }}
        />
        <div role="group" aria-label={t('form.command')}>
          <Text fw={500}>{t('form.command')}</Text>
          {!isReady && <Text c="dimmed">{t('form.incomplete')}</Text>}
          {isReady && command.data && <Command command={command.data.command} />}
          {isReady && command.error && !start.error && (
            <MessageList tone="bad" messages={errorMessages(command.error)} />
          )}
        </div>
        {start.error && <ErrorState title={t('form.notStarted')} error={start.error} />}
        <Group justify="flex-end" gap="xs">
          <Button variant="default" onClick={onClose}>
            {t('common:action.cancel')}
          </Button>
          <Button type="submit" color={isDangerous ? 'red' : undefined} disabled={!isReady} loading={start.isPending}>
            {t(`${operation.type}.start`)}
          </Button>
        </Group>
      </Stack>
    </form>
  );
}
