// The tests of a drill, with the predictions alongside the observations.

import { Group, Stack, Text, Title } from '@mantine/core';
import { useTranslation } from 'react-i18next';

import { plainMessage } from '../../api/errors';
import type { Message, TrialView } from '../../api/types';
import { DataTable, Duration, MessageList, Panel } from '../../components';
import { formatDuration } from '../../format';
import { StepBadge } from './badges';
import { Paged } from './lists';
import classes from './runs.module.css';

function Trial({ trial }: { trial: TrialView }) {
  const { t } = useTranslation('operate');
  const { fault, state, detail, capabilities, differences, recoveredAfterMs, acknowledgedWrites, lostWrites } = trial;
  const columns = [t('tolerance.capability'), t('trials.predicted'), t('trials.observed'), t('trials.downtime')];
  return (
    <div className={classes.trial}>
      <Stack gap={4} p="md" flex="1 1 15rem">
        <Group gap="xs">
          <Title order={3}>{fault}</Title>
          <StepBadge state={state} />
        </Group>
        {detail && <Text c="dimmed">{detail}</Text>}
        {typeof recoveredAfterMs === 'number' && (
          <Text c="dimmed">{t('trials.recovered', { time: formatDuration(recoveredAfterMs) })}</Text>
        )}
        {typeof acknowledgedWrites === 'number' && typeof lostWrites === 'number' && (
          <Text c={lostWrites ? 'red' : 'dimmed'}>
            {t('trials.writes', { acknowledged: acknowledgedWrites, lost: lostWrites })}
          </Text>
        )}
        <MessageList tone="bad" messages={differences.map(plainMessage)} />
      </Stack>
      <DataTable label={fault} columns={columns}>
        {capabilities.map(({ capability, predicted, observed, gapMs }) => (
          <tr key={capability.id}>
            <th scope="row">{capability.title}</th>
            <td>{predicted}</td>
            <td>{observed ?? '—'}</td>
            <td>{typeof gapMs === 'number' ? <Duration ms={gapMs} /> : '—'}</td>
          </tr>
        ))}
      </DataTable>
    </div>
  );
}

export function Trials({ trials, notTested }: { trials: TrialView[]; notTested: Message[] }) {
  const { t } = useTranslation('operate');
  const count = (state: TrialView['state']) => trials.filter((trial) => trial.state === state).length;
  const description = t('trials.summary', { total: trials.length, passed: count('done'), failed: count('failed') });
  return (
    <>
      <Panel title={t('trials.title')} description={description} flush>
        <Paged items={trials} size={40} render={(trial, index) => <Trial key={index} trial={trial} />} />
      </Panel>
      {notTested.length > 0 && (
        <Panel title={t('trials.notTested')}>
          <MessageList messages={notTested} tone="info" />
        </Panel>
      )}
    </>
  );
}
