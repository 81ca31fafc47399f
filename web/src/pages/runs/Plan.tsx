// A plan: first its summary, then its steps in groups. Once it runs, both show the progress.

import { Button, Group, NativeSelect, Progress, Stack, Text, TextInput } from '@mantine/core';
import { Search } from 'lucide-react';
import { useState } from 'react';
import { useTranslation } from 'react-i18next';

import type { Block, StepState, StepView } from '../../api/types';
import { MessageList, Panel, RichText } from '../../components';
import { StepBadge } from './badges';
import { Disclosure, Paged } from './lists';
import classes from './runs.module.css';
import { hasDrift, Marks, Step } from './Step';

/** A plan with at most so many steps is shown with its changes. */
const SMALL_PLAN = 6;

const countDone = (steps: StepView[]) => steps.filter((step) => step.state === 'done').length;

function groupState(steps: StepView[]): StepState {
  const has = (state: StepState) => steps.some((step) => step.state === state);
  return (['failed', 'running', 'pending', 'skipped'] as const).find(has) ?? 'done';
}

function grouped(steps: StepView[], byHost: boolean, filter: string): [string, StepView[]][] {
  const word = filter.trim().toLowerCase();
  const matches = ({ host, component, name, changes }: StepView) =>
    [host, component.title, name, ...changes.map((change) => change.resource)].some((text) =>
      text.toLowerCase().includes(word),
    );
  const groups = new Map<string, StepView[]>();
  for (const step of word ? steps.filter(matches) : steps) {
    const name = byHost ? step.host : step.component.title;
    if (!groups.get(name)?.push(step)) groups.set(name, [step]);
  }
  return [...groups];
}

function Summary({ steps, hasStarted }: { steps: StepView[]; hasStarted: boolean }) {
  const { t } = useTranslation('operate');
  const changes = steps.flatMap((step) => step.changes);
  const kinds = new Map<string, number>();
  for (const { kind } of changes) kinds.set(kind.title, (kinds.get(kind.title) ?? 0) + 1);
  const done = countDone(steps);
  const active = ['failed', 'running'].flatMap((state) => steps.filter((step) => step.state === state));
  return (
    <>
      <Group gap="4px 20px">
        <b>{t('plan.steps', { count: steps.length })}</b>
        <b>{t('plan.hosts', { count: new Set(steps.map((step) => step.host)).size })}</b>
        <b>{t('plan.changes', { count: changes.length })}</b>
        <Text c="dimmed">{[...kinds].map(([kind, count]) => `${kind} × ${count}`).join(' · ')}</Text>
      </Group>
      {!hasStarted && steps.some((step) => step.disruptive) && (
        <div>
          <Marks disruptive /> {t('plan.disruptiveAbout')}
        </div>
      )}
      {!hasStarted && steps.some(hasDrift) && (
        <div>
          <Marks drift /> {t('plan.driftAbout')}
        </div>
      )}
      {hasStarted && (
        <div>
          <Text mb={4}>{t('plan.progress', { done, total: steps.length })}</Text>
          <Progress aria-label={t('plan.progressLabel')} value={Math.floor((100 * done) / steps.length)} />
        </div>
      )}
      {active.length > 0 && (
        <Stack gap={6} align="flex-start" role="group" aria-label={t('plan.active')}>
          <Paged
            items={active}
            size={6}
            render={({ id, state, component, host, detail }) => (
              <div key={id}>
                <StepBadge state={state} /> <b>{host}</b> · {component.title}{' '}
                <span className="muted">{detail && <RichText text={detail} />}</span>
              </div>
            )}
          />
        </Stack>
      )}
    </>
  );
}

export function Plan({ steps, remarks }: Pick<Extract<Block, { type: 'plan' }>, 'steps' | 'remarks'>) {
  const { t } = useTranslation('operate');
  const [grouping, setGrouping] = useState('component');
  const [filter, setFilter] = useState('');
  const [isUnfolded, setUnfolded] = useState(false);
  const byHost = grouping === 'host';
  const hasStarted = steps.some((step) => step.state !== 'pending');
  const isSmall = steps.length <= SMALL_PLAN;
  const groups = grouped(steps, byHost, filter);

  const controls = !isSmall && (
    <>
      <TextInput
        type="search"
        size="xs"
        w={160}
        leftSection={<Search size={14} />}
        aria-label={t('plan.filter')}
        placeholder={t('plan.filter')}
        value={filter}
        onChange={(event) => setFilter(event.currentTarget.value)}
      />
      <NativeSelect
        size="xs"
        aria-label={t('plan.groupBy')}
        data={[
          { value: 'component', label: t('plan.byComponent') },
          { value: 'host', label: t('plan.byHost') },
        ]}
        value={grouping}
        onChange={(event) => setGrouping(event.currentTarget.value)}
      />
    </>
  );

  function renderGroup([name, members]: [string, StepView[]]) {
    const summary = (
      <>
        <b>{name}</b>
        <Marks disruptive={members.some((step) => step.disruptive)} drift={members.some(hasDrift)} />
        <span className={classes.trailing}>
          {hasStarted ? `${countDone(members)} / ${members.length}` : t('plan.steps', { count: members.length })}
          {hasStarted && <StepBadge state={groupState(members)} />}
        </span>
      </>
    );
    return (
      <Disclosure key={name} summary={summary} startsOpen={isSmall}>
        <Paged
          items={members}
          size={20}
          render={(step) => (
            <Step
              key={step.id}
              title={byHost ? step.component.title : step.host}
              startsOpen={isSmall}
              {...{ step, hasStarted }}
            />
          )}
        />
      </Disclosure>
    );
  }

  // A completed plan makes room for the messages after it, such as those about keys that must be backed up.
  const isFolded = hasStarted && !isUnfolded && countDone(steps) === steps.length;
  return (
    <Panel title={t('plan.title')} actions={!isFolded && controls} flush>
      <Stack gap="sm" p="md">
        {steps.length === 0 ? <Text>{t('plan.empty')}</Text> : <Summary steps={steps} hasStarted={hasStarted} />}
        {remarks.map((remark, index) => (
          <MessageList key={index} messages={[remark]} tone={remark.tone} />
        ))}
        {steps.length > 0 && groups.length === 0 && <Text c="dimmed">{t('plan.noMatch')}</Text>}
      </Stack>
      {isFolded ? (
        <Button variant="subtle" size="xs" mx="xs" mb="xs" onClick={() => setUnfolded(true)}>
          {t('plan.showSteps')}
        </Button>
      ) : (
        <Paged items={groups} size={25} render={renderGroup} />
      )}
    </Panel>
  );
}
