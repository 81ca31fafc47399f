import { Button, Loader, Stack, Text } from '@mantine/core';
import { useCallback, useMemo } from 'react';
import { useTranslation } from 'react-i18next';
import { useSearchParams } from 'react-router';

import { useSurvey, useTopology } from '../../api/records';
import type { SurveyView, Topology } from '../../api/types';
import { Command, Notice, PageHeader, Panel } from '../../components';
import { formatList } from '../../format';
import { useSetQuery } from '../../links';
import { useLive } from '../../live/useLive';
import { SurveyPanel } from '../../survey/SurveyPanel';
import { MAX_DETAILED_HOSTS } from '../../topology/model';
import { Loaded } from '../common/Loaded';
import { StageState } from '../common/StageState';
import { HostPicker } from './HostPicker';
import { parseSelection, toggleHosts } from './selection';
import classes from './what-if.module.css';

const MAX_NAMED_HOSTS = 5;

function Verdict({ survey: { without, subjects }, isBusy }: { survey: SurveyView; isBusy: boolean }) {
  const { t } = useTranslation('views');
  const hosts =
    without.length > MAX_NAMED_HOSTS ? t('whatIf.manyHosts', { count: without.length }) : formatList(without);
  const down = subjects.filter(({ works }) => !works).map(({ title }) => title);
  const fragile = subjects.filter(({ works, tolerance }) => works && tolerance === 0).map(({ title }) => title);
  const verdict = down.length > 0 ? 'fails' : without.length > 0 ? 'survives' : 'none';
  const tone = ({ fails: 'bad', survives: fragile.length > 0 ? 'warning' : 'good', none: 'info' } as const)[verdict];
  return (
    <Notice
      tone={tone}
      role="status"
      data-state={verdict}
      title={t(`whatIf.${verdict}`, { hosts, capabilities: formatList(down) })}
      actions={isBusy && <Loader size={18} role="img" aria-label={t('whatIf.calculating')} />}
    >
      {verdict === 'none'
        ? t('whatIf.noneText')
        : fragile.length > 0 && t('whatIf.fragile', { capabilities: formatList(fragile) })}
    </Notice>
  );
}

function Simulation({ topology: { hosts } }: { topology: Topology }) {
  const { t } = useTranslation('views');
  const setQuery = useSetQuery();
  const parameter = useSearchParams()[0].get('without');
  const { without, off, unknown } = useMemo(() => {
    const known = new Set(hosts.map(({ name }) => name));
    const selection = parseSelection(parameter);
    const without = selection.filter((name) => known.has(name));
    return { without, off: new Set(without), unknown: selection.filter((name) => !known.has(name)) };
  }, [hosts, parameter]);
  const toggle = useCallback(
    (names: string[]) => {
      const selection = parseSelection(new URLSearchParams(location.search).get('without'));
      setQuery({ without: toggleHosts(selection, names).join() });
    },
    [setQuery],
  );
  const survey = useSurvey(without);
  const baseline = useSurvey([]);

  return (
    <div className={hosts.length > MAX_DETAILED_HOSTS ? classes.stacked : classes.split}>
      <Panel title={t('whatIf.pick')} description={t('whatIf.pickHint')}>
        <HostPicker hosts={hosts} off={off} onToggle={toggle} />
      </Panel>
      <Stack aria-busy={survey.isPlaceholderData}>
        {unknown.length > 0 && <Notice tone="warning">{t('whatIf.unknown', { hosts: formatList(unknown) })}</Notice>}
        <Loaded query={survey}>
          {(result) => (
            <Stack>
              <Verdict survey={result} isBusy={survey.isPlaceholderData} />
              <SurveyPanel survey={result} baseline={baseline.data} />
            </Stack>
          )}
        </Loaded>
        <div>
          <Text size="xs" c="dimmed">
            {t('whatIf.command')}
          </Text>
          <Command command={without.length > 0 ? `quorate survive --without ${without.join()}` : 'quorate survive'} />
        </div>
      </Stack>
    </div>
  );
}

export function WhatIfPage() {
  const { t } = useTranslation(['views', 'shell']);
  const { stage, cluster } = useLive();
  const topology = useTopology();
  const setQuery = useSetQuery();
  const hasSelection = useSearchParams()[0].has('without');
  const failed =
    cluster?.hosts.filter((host) => !host.reachable || host.state === 'down').map(({ name }) => name) ?? [];
  const actions = stage !== 'noFile' && (
    <>
      {failed.length > 0 && (
        <Button size="xs" variant="light" onClick={() => setQuery({ without: failed.join() })}>
          {t('whatIf.fromCurrent')}
        </Button>
      )}
      <Button size="xs" variant="default" disabled={!hasSelection} onClick={() => setQuery({ without: undefined })}>
        {t('whatIf.reset')}
      </Button>
    </>
  );
  return (
    <>
      <PageHeader title={t('shell:nav.whatIf')} description={t('whatIf.description')} actions={actions} />
      {stage === 'noFile' ? (
        <StageState />
      ) : (
        <Loaded query={topology}>{(data) => <Simulation topology={data} />}</Loaded>
      )}
    </>
  );
}
