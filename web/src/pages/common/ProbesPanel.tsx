import { Activity } from 'lucide-react';
import { useTranslation } from 'react-i18next';
import { Link } from 'react-router';

import { useProbes, type Subject } from '../../api/records';
import type { ProbeResult } from '../../api/types';
import { DataTable, EmptyState, Limited, MessageList, Panel, StateBadge, ToneBadge } from '../../components';
import { formatDuration } from '../../format';
import { hostPath } from '../../links';
import { Loaded } from './Loaded';

/** The probes of a host or a component, failed ones first. */
export function ProbesPanel({ subject }: { subject: Subject }) {
  const { t } = useTranslation('views');
  const query = useProbes(subject);
  const columns = [
    t('probes.probe'),
    t(subject.host ? 'column.component' : 'column.host'),
    t('survey.result'),
    t('probes.took'),
  ];
  const row = (probe: ProbeResult, index: number, stale: boolean) => (
    <tr key={index} data-state={!probe.ok ? 'failed' : stale ? 'unknown' : 'passed'}>
      <td>
        <span className="mono">{probe.name}</span>
        {probe.message && <MessageList messages={[probe.message]} hideHost />}
      </td>
      <td>{subject.host ? probe.component.title : <Link to={hostPath(probe.host)}>{probe.host}</Link>}</td>
      <td>
        {probe.ok && stale ? (
          <StateBadge state="unknown" />
        ) : (
          <ToneBadge tone={probe.ok ? 'good' : 'bad'}>{t(probe.ok ? 'probes.passed' : 'probes.failed')}</ToneBadge>
        )}
      </td>
      <td className="nowrap">{formatDuration(Math.max(1, probe.tookMs))}</td>
    </tr>
  );
  return (
    <Panel title={t('probes.title')} flush>
      <Loaded query={query} inset>
        {(probes, stale) =>
          probes.length === 0 ? (
            <EmptyState icon={Activity} title={t('probes.none')}>
              {t('probes.noneText')}
            </EmptyState>
          ) : (
            <Limited items={probes.toSorted((a, b) => Number(a.ok) - Number(b.ok))} limit={12}>
              {(shown) => (
                <DataTable label={t('probes.title')} columns={columns}>
                  {shown.map((probe, index) => row(probe, index, stale))}
                </DataTable>
              )}
            </Limited>
          )
        }
      </Loaded>
    </Panel>
  );
}
