// The hosts, a page at a time.

import { Group, Pagination, Text, TextInput } from '@mantine/core';
import { Search } from 'lucide-react';
import { useRef, useState } from 'react';
import { flushSync } from 'react-dom';
import { useTranslation } from 'react-i18next';

import { Panel, RichText } from '../../../components';
import classes from '../design.module.css';
import { addHost, removeHost } from '../source/cluster';
import { HOSTS, type HostValues } from '../source/read';
import type { Path } from '../source/tree';
import { fieldId, isWithin, useFormContext } from './context';
import { AddButton } from './controls';
import { HostRow } from './HostRow';

const PAGE_SIZE = 8;

const pageOf = (index: number) => Math.floor(index / PAGE_SIZE) + 1;

function search(hosts: HostValues[], query: string) {
  const word = query.trim().toLowerCase();
  const matches = ({ name, address, rack, roles }: HostValues) =>
    [name, address, rack, ...roles].some((value) => value.toLowerCase().includes(word));
  return { query, total: hosts.length, indices: hosts.filter(matches).map((host) => host.index) };
}

function RoleLegend() {
  const { t } = useTranslation('design');
  return (
    <div className={classes.row}>
      <Text size="xs" c="dimmed">
        <RichText text={t('form.rolesEtcd')} />
      </Text>
      <details className={classes.legend}>
        <summary>{t('form.rolesAbout')}</summary>
        <dl>
          {Object.entries(t('roles', { returnObjects: true })).map(([role, description]) => (
            <div key={role}>
              <dt className="mono">{role}</dt>
              <dd>{description}</dd>
            </div>
          ))}
        </dl>
      </details>
    </div>
  );
}

export function HostsSection({ hosts, target }: { hosts: HostValues[]; target: Path | undefined }) {
  const { t } = useTranslation('design');
  const { apply, problems } = useFormContext();
  const addButton = useRef<HTMLButtonElement>(null);
  const [wantedPage, setPage] = useState(1);
  // The matches do not follow edits, so that a row stays while it is being changed.
  const [found, setFound] = useState(() => search(hosts, ''));
  if (found.total !== hosts.length) setFound(search(hosts, hosts.length > PAGE_SIZE ? found.query : ''));

  const pages = Math.max(1, pageOf(found.indices.length - 1));
  const page = Math.min(wantedPage, pages);
  const shown = found.indices.slice((page - 1) * PAGE_SIZE, page * PAGE_SIZE).flatMap((index) => hosts[index] ?? []);

  function reveal(index: number) {
    setFound(search(hosts, ''));
    setPage(pageOf(index));
  }

  const wanted = target && isWithin(target, HOSTS) ? hosts[Number(target[HOSTS.length])] : undefined;
  if (wanted && !shown.includes(wanted)) reveal(wanted.index);

  function add() {
    flushSync(() => apply(addHost) && reveal(hosts.length));
    document.getElementById(fieldId([...HOSTS, hosts.length, 'address']))?.focus();
  }

  function remove(index: number) {
    // The next host takes over the row, so a second key press must not reach its button.
    if (apply((text) => removeHost(text, index))) addButton.current?.focus({ preventScroll: true });
  }

  const listProblem = problems.find(({ path }) => path.length === HOSTS.length && isWithin(path, HOSTS));
  const actions = (
    <AddButton ref={addButton} onClick={add}>
      {t('form.addHost')}
    </AddButton>
  );
  return (
    <Panel title={t('form.hosts')} description={t('form.hostsAbout')} actions={actions} flush>
      {listProblem && (
        <Text c="red" className={classes.row}>
          <RichText text={listProblem.message} />
        </Text>
      )}
      {hosts.length > PAGE_SIZE && (
        <Group className={classes.row} gap="xs">
          <TextInput
            type="search"
            flex="1 1 15rem"
            size="xs"
            leftSection={<Search size={14} />}
            aria-label={t('form.filter')}
            placeholder={t('form.filter')}
            value={found.query}
            onChange={(event) => {
              setFound(search(hosts, event.currentTarget.value));
              setPage(1);
            }}
          />
          <Text size="xs" c="dimmed" role="status">
            {t('gallery.hosts', { count: found.indices.length })}
          </Text>
          <Pagination
            size="sm"
            total={pages}
            value={page}
            onChange={setPage}
            getItemProps={(number) => ({ 'aria-label': t('form.page', { number }) })}
            getControlProps={(control) => ({ 'aria-label': t(control === 'next' ? 'form.next' : 'form.previous') })}
          />
        </Group>
      )}
      <RoleLegend />
      {shown.map((host) => (
        <HostRow key={host.index} host={host} hosts={hosts} onRemove={() => remove(host.index)} />
      ))}
      {shown.length === 0 && hosts.length > 0 && (
        <Text c="dimmed" className={classes.row}>
          {t('form.noMatch')}
        </Text>
      )}
    </Panel>
  );
}
