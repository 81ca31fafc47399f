import { Text } from '@mantine/core';
import { useTranslation } from 'react-i18next';
import { Link } from 'react-router';

import { DataTable, EmptyState, ErrorState, LoadingState, Panel, Time } from '../../components';
import { RunBadge, RunDuration } from './badges';
import { useRuns } from './queries';

export function RunList() {
  const { t } = useTranslation('operate');
  const { data, error, refetch } = useRuns();
  if (!data) return error ? <ErrorState error={error} onRetry={refetch} /> : <LoadingState />;
  const columns = [t('runs.operation'), t('runs.state'), t('runs.started'), t('runs.duration')];
  return (
    <Panel title={t('runs.title')} flush>
      {data.length === 0 ? (
        <EmptyState title={t('runs.empty')} />
      ) : (
        <DataTable label={t('runs.title')} columns={columns}>
          {data.map((run) => (
            <tr key={run.id}>
              <th scope="row">
                <Link to={`/runs/${run.id}`}>{t(`${run.operation.type}.title`)}</Link>
                <Text c="dimmed" size="xs" ff="monospace">
                  {run.command}
                </Text>
              </th>
              <td>
                <RunBadge state={run.state} />
              </td>
              <td>
                <Time ms={run.startedMs} />
              </td>
              <td>
                <RunDuration run={run} />
              </td>
            </tr>
          ))}
        </DataTable>
      )}
    </Panel>
  );
}
