// Filters that are kept in the URL.

import { NativeSelect } from '@mantine/core';
import { useTranslation } from 'react-i18next';
import { useSearchParams } from 'react-router';

import type { Subject } from '../../api/records';
import type { HostStatus, Named } from '../../api/types';
import { formatDuration } from '../../format';
import { useSetQuery } from '../../links';

export function useFilters(rangesInMinutes: number[], defaultMinutes: number): Subject & { rangeMs: number } {
  const [query] = useSearchParams();
  const minutes = rangesInMinutes.find((range) => String(range) === query.get('minutes')) ?? defaultMinutes;
  return {
    host: query.get('host') || undefined,
    component: query.get('component') || undefined,
    rangeMs: minutes * 60_000,
  };
}

interface QuerySelectProps {
  name: string;
  label: string;
  value: string;
  options: { value: string; label: string }[];
  /** The parameters that a choice removes. */
  clears?: string[];
}

export function QuerySelect({ name, label, value, options, clears = [] }: QuerySelectProps) {
  const setQuery = useSetQuery();
  // A link may select something that is no longer offered, such as a removed host.
  const data = options.some((option) => option.value === value) ? options : [...options, { value, label: value }];
  const cleared = Object.fromEntries(clears.map((other) => [other, undefined]));
  return (
    <NativeSelect
      label={label}
      size="xs"
      miw={130}
      data={data}
      value={value}
      onChange={(event) => setQuery({ ...cleared, [name]: event.currentTarget.value })}
    />
  );
}

export function useRangeOptions(rangesInMinutes: number[]) {
  const { t } = useTranslation('views');
  return rangesInMinutes.map((minutes) => ({
    value: String(minutes),
    label: t('filter.last', { duration: formatDuration(minutes * 60_000) }),
  }));
}

export function ComponentSelect({ value = '', components }: { value?: string; components: Named[] }) {
  const { t } = useTranslation('views');
  const options = [
    { value: '', label: t('filter.allComponents') },
    ...components.map(({ id, title }) => ({ value: id, label: title })),
  ];
  return <QuerySelect name="component" label={t('filter.component')} value={value} options={options} />;
}

interface FiltersProps {
  filters: ReturnType<typeof useFilters>;
  rangesInMinutes: number[];
  hosts: HostStatus[];
  components: Named[];
}

export function Filters({ filters, rangesInMinutes, hosts, components }: FiltersProps) {
  const { t } = useTranslation('views');
  const ranges = useRangeOptions(rangesInMinutes);
  return (
    <>
      <QuerySelect name="minutes" label={t('filter.range')} value={String(filters.rangeMs / 60_000)} options={ranges} />
      <QuerySelect
        name="host"
        label={t('filter.host')}
        value={filters.host ?? ''}
        options={[
          { value: '', label: t('filter.allHosts') },
          ...hosts.map(({ name }) => ({ value: name, label: name })),
        ]}
      />
      <ComponentSelect value={filters.component} components={components} />
    </>
  );
}
