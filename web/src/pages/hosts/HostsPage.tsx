import { Checkbox, Group, TextInput } from '@mantine/core';
import { Search, SearchX } from 'lucide-react';
import { memo, useDeferredValue, useMemo, useState } from 'react';
import { useTranslation } from 'react-i18next';

import type { HostStatus } from '../../api/types';
import { DataTable, EmptyState, PageHeader, Panel, ToneBadge } from '../../components';
import { formatList } from '../../format';
import { hostPath, useLinkHandler, type LinkHandler } from '../../links';
import { bySeverity, hostState, shownState, STATE_TONES, type State } from '../../live/state';
import { useLive } from '../../live/useLive';
import { domainTitles } from '../../topology/domains';
import { OperationButton } from '../operate/OperationButton';
import { Since } from '../common/Since';
import { WithCluster } from '../common/StageState';

/** Such as "2 of 3 hosts healthy". Stale data gives only the total. */
export function useHostCount(hosts: HostStatus[]): string {
  const { t } = useTranslation('views');
  const healthy = hosts.filter((host) => hostState(host) === 'healthy').length;
  return useLive().stale
    ? t('overview.hostsTotal', { count: hosts.length })
    : t('overview.hostsHealthy', { healthy, total: hosts.length });
}

interface HostRowProps {
  host: HostStatus;
  state: State;
  /** Translated by the table, because a hook in each of a thousand rows is slow. */
  word: string;
  onFollow: LinkHandler;
}

const HostRow = memo(function HostRow({ host, state, word, onFollow }: HostRowProps) {
  return (
    <tr data-host={host.name} data-state={state}>
      <th scope="row">
        <a href={hostPath(host.name)} onClick={onFollow}>
          {host.name}
        </a>
      </th>
      <td>
        <ToneBadge tone={STATE_TONES[state]}>{word}</ToneBadge>
        {host.downSinceMs != null && (
          <div className="muted">
            <Since ms={host.downSinceMs} />
          </div>
        )}
      </td>
      <td className="mono">{host.address}</td>
      <td>{formatList(host.roles)}</td>
      <td>{formatList(domainTitles(host))}</td>
      <td>{formatList(host.leads.map(({ title }) => title))}</td>
    </tr>
  );
});

function matches(host: HostStatus, search: string): boolean {
  const text = [host.name, host.address, ...host.roles, ...domainTitles(host)].join(' ');
  return text.toLowerCase().includes(search.trim().toLowerCase());
}

function Hosts({ hosts }: { hosts: HostStatus[] }) {
  const { t } = useTranslation(['views', 'common', 'shell']);
  const { stale } = useLive();
  const follow = useLinkHandler();
  const [search, setSearch] = useState('');
  const [onlyProblems, setOnlyProblems] = useState(false);
  const deferredSearch = useDeferredValue(search);
  const rows = useMemo(() => {
    const words = new Map(Object.entries(t('common:state', { returnObjects: true })));
    return hosts
      .filter((host) => matches(host, deferredSearch) && !(onlyProblems && hostState(host) === 'healthy'))
      .toSorted(bySeverity)
      .map((host) => {
        const state = shownState(hostState(host), stale);
        return <HostRow key={host.name} host={host} state={state} word={words.get(state) ?? state} onFollow={follow} />;
      });
  }, [hosts, deferredSearch, onlyProblems, stale, follow, t]);

  const columns = (['host', 'state', 'address', 'roles', 'domain', 'leads'] as const).map((name) =>
    t(`column.${name}`),
  );
  const add = (
    <OperationButton initial={{ type: 'addHost' }} variant="default" size="xs">
      {t('hosts.add')}
    </OperationButton>
  );
  return (
    <>
      <PageHeader title={t('shell:nav.hosts')} description={useHostCount(hosts)} actions={add} />
      <Group mb="sm">
        <TextInput
          type="search"
          size="xs"
          w={280}
          aria-label={t('hosts.search')}
          placeholder={t('hosts.searchHint')}
          leftSection={<Search size={14} aria-hidden />}
          value={search}
          onChange={(event) => setSearch(event.currentTarget.value)}
        />
        <Checkbox
          size="xs"
          label={t('hosts.onlyProblems')}
          checked={onlyProblems}
          onChange={(event) => setOnlyProblems(event.currentTarget.checked)}
        />
      </Group>
      <Panel flush>
        {rows.length === 0 ? (
          <EmptyState icon={SearchX} title={t('hosts.noMatch')} />
        ) : (
          <DataTable label={t('shell:nav.hosts')} columns={columns}>
            {rows}
          </DataTable>
        )}
      </Panel>
    </>
  );
}

export function HostsPage() {
  const { t } = useTranslation('shell');
  return <WithCluster title={t('nav.hosts')}>{({ hosts }) => <Hosts hosts={hosts} />}</WithCluster>;
}
