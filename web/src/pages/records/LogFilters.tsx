import { Button, Group, MultiSelect, Stack, TextInput } from '@mantine/core';
import { useState } from 'react';
import { useTranslation } from 'react-i18next';

import type { HostStatus, Named } from '../../api/types';
import { formatLocalTime, formatZone } from '../../format';
import { useSetQuery } from '../../links';
import { useLive } from '../../live/useLive';
import { ComponentSelect, QuerySelect, useRangeOptions } from '../common/filters';
import { PRIORITIES, type LogSelection } from './logQuery';

export const RANGES = [5, 15, 60, 360, 1440, 10_080];
export const LINE_COUNTS = ['200', '500', '2000'];

const localValue = (ms?: number) => (ms === undefined ? '' : formatLocalTime(ms).replace(' ', 'T'));

/** In the browser's time zone. Its key must be its value, which resets it when the URL changes. */
function TimeInput({ name, label, ms }: { name: string; label: string; ms?: number }) {
  const { readClock } = useLive();
  return (
    <TextInput
      type="datetime-local"
      size="xs"
      step={1}
      name={name}
      label={`${label} (${formatZone(ms ?? readClock())})`}
      defaultValue={localValue(ms)}
    />
  );
}

interface LogFiltersProps {
  selection: LogSelection & { rangeMs: number; lines: number };
  hosts: HostStatus[];
  components: Named[];
}

/** A search can take the hosts many seconds, so typed values apply only when the form is submitted. */
export function LogFilters({ selection, hosts, components }: LogFiltersProps) {
  const { t } = useTranslation('views');
  const setQuery = useSetQuery();
  const { sinceMs, untilMs, grep } = selection;
  // The field follows the URL, such as after Back, without losing the focus when the form is submitted.
  const [draft, setDraft] = useState({ base: grep, text: grep });
  if (draft.base !== grep) setDraft({ base: grep, text: grep });
  const ranges = useRangeOptions(RANGES);
  const isCustom = sinceMs !== undefined || untilMs !== undefined;
  const submit = (form: FormData) => {
    const time = (name: string, current?: number) => {
      const ms = Date.parse(form.get(name) as string);
      // The field has no milliseconds, and is ambiguous in the hour that daylight saving time repeats.
      if (ms === Date.parse(localValue(current))) return String(current);
      return Number.isNaN(ms) ? undefined : String(ms);
    };
    setQuery({ since: time('since', sinceMs), until: time('until', untilMs), grep: draft.text });
  };
  return (
    <Stack gap="xs" mb="md">
      <Group gap="sm" align="end">
        <QuerySelect
          name="minutes"
          label={t('filter.range')}
          value={isCustom ? '' : String(selection.rangeMs / 60_000)}
          options={isCustom ? [{ value: '', label: t('logs.customRange') }, ...ranges] : ranges}
          clears={['since', 'until']}
        />
        <MultiSelect
          size="xs"
          w="18rem"
          searchable
          limit={50}
          label={t('logs.hosts')}
          placeholder={selection.hosts.length === 0 ? t('filter.allHosts') : undefined}
          data={[...new Set([...hosts.map(({ name }) => name), ...selection.hosts])]}
          value={selection.hosts}
          onChange={(names) => setQuery({ host: names.join() })}
        />
        <ComponentSelect value={selection.component} components={components} />
        <QuerySelect
          name="priority"
          label={t('logs.priority')}
          value={selection.priority ?? ''}
          options={[
            { value: '', label: t('logs.allPriorities') },
            ...PRIORITIES.map((value) => ({ value, label: t(`logs.priorities.${value}`) })),
          ]}
        />
        <QuerySelect
          name="lines"
          label={t('logs.lines')}
          value={String(selection.lines)}
          options={LINE_COUNTS.map((value) => ({ value, label: value }))}
        />
      </Group>
      <form
        onSubmit={(event) => {
          event.preventDefault();
          submit(new FormData(event.currentTarget));
        }}
      >
        <Group gap="sm" align="end">
          <TimeInput key={`since${sinceMs}`} name="since" label={t('logs.start')} ms={sinceMs} />
          <TimeInput key={`until${untilMs}`} name="until" label={t('logs.end')} ms={untilMs} />
          <TextInput
            type="search"
            size="xs"
            flex="1 1 12rem"
            label={t('logs.text')}
            value={draft.text ?? ''}
            onChange={(event) => setDraft({ base: grep, text: event.currentTarget.value })}
          />
          <Button type="submit" size="xs">
            {t('logs.search')}
          </Button>
        </Group>
      </form>
    </Stack>
  );
}
