import { Group, NativeSelect } from '@mantine/core';
import { useId, useMemo, useState } from 'react';
import { useTranslation } from 'react-i18next';

import { domainKinds, groupByDomain } from './domains';

/** The groups, and a selector if the hosts have several kinds of failure domain. */
export function useDomainGroups<T extends { domains: Record<string, string> }>(hosts: T[]) {
  const { t } = useTranslation('views');
  const id = useId();
  const [chosen, setChosen] = useState('');
  const kinds = useMemo(() => domainKinds(hosts), [hosts]);
  const kind = kinds.includes(chosen) ? chosen : kinds[0];
  const groups = useMemo(() => groupByDomain(hosts, kind), [hosts, kind]);
  const selector = kinds.length > 1 && (
    <Group gap="xs" mb="sm" justify="flex-end" fz="xs" c="dimmed">
      <label htmlFor={id}>{t('topology.groupBy')}</label>
      <NativeSelect
        id={id}
        size="xs"
        data={kinds}
        value={kind}
        onChange={(event) => setChosen(event.currentTarget.value)}
      />
    </Group>
  );
  return { groups, selector };
}
