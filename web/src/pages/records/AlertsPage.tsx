import { Stack } from '@mantine/core';
import type { UseQueryResult } from '@tanstack/react-query';
import { useTranslation } from 'react-i18next';

import { useAlerts } from '../../api/records';
import type { AlertsView, AlertView } from '../../api/types';
import { Notice, PageHeader, Panel, RichText, ToneBadge } from '../../components';
import { formatDuration } from '../../format';
import { useLive } from '../../live/useLive';
import { HostLinks } from '../common/HostLinks';
import { Loaded, useQueryAge } from '../common/Loaded';
import { Since } from '../common/Since';
import { WithCluster } from '../common/StageState';
import classes from './records.module.css';

const TONES = { critical: 'bad', warning: 'warning', info: 'info' } as const;
/** The page polls, and the server may evaluate the rules less often than it observes the cluster. */
const EVALUATION_GRACE_MS = 30_000;

/** The alert at the start of this one's chain of inhibitions. */
function rootOf(alert: AlertView, all: AlertView[]): AlertView {
  const source = all.find(({ name }) => name === alert.inhibitedBy);
  return source ? rootOf(source, all) : alert;
}

function ActiveAlert({ alert, symptoms }: { alert: AlertView; symptoms: AlertView[] }) {
  const { t } = useTranslation('views');
  const { name, severity, state, sinceMs, hosts, summary, runbook } = alert;
  return (
    <li data-alert={name} data-state={state}>
      <div className={classes.alertHeading}>
        <ToneBadge tone={state === 'firing' ? TONES[severity] : 'neutral'}>
          {t(`alerts.severity.${severity}`)}
        </ToneBadge>
        <h3>{name}</h3>
        <span>
          {t(state === 'firing' ? 'alerts.state.firing' : 'alerts.state.pending')}{' '}
          {sinceMs != null && <Since ms={sinceMs} />}
        </span>
      </div>
      <RichText text={summary} />
      {hosts.length > 0 && <HostLinks hosts={hosts} />}
      <div className={classes.runbook}>
        <h4>{t('alerts.runbook')}</h4>
        <RichText text={runbook} />
      </div>
      {symptoms.length > 0 && (
        <details>
          <summary>{t('overview.symptoms', { count: symptoms.length })}</summary>
          {symptoms.map((symptom) => (
            <Rule key={symptom.name} alert={symptom} />
          ))}
        </details>
      )}
    </li>
  );
}

function Rule({ alert: { name, severity, state, summary, runbook } }: { alert: AlertView }) {
  const { t } = useTranslation('views');
  return (
    <details className={classes.rule} data-alert={name} data-state={state}>
      <summary>
        <b>{name}</b>
        <RichText text={summary} />
        <small>{t(`alerts.severity.${severity}`)}</small>
      </summary>
      <div className={classes.runbook}>
        <RichText text={runbook} />
      </div>
    </details>
  );
}

function ActiveAlerts({ query, stale }: { query: UseQueryResult<AlertsView>; stale: boolean }) {
  const { t } = useTranslation('views');
  const { staleAfterMs } = useLive();
  const sinceReceipt = useQueryAge(query);
  const { alerts = [], ageMs } = query.data ?? {};
  if (ageMs == null) {
    return (
      <Notice tone="neutral" title={t('alerts.unknown')}>
        {t('alerts.notEvaluated')}
      </Notice>
    );
  }
  const age = Math.round(ageMs / 1000) * 1000 + sinceReceipt;
  const evaluated = t('alerts.evaluated', { age: formatDuration(age) });
  const active = alerts.filter(({ state }) => state !== 'inactive');
  if (active.length === 0) {
    const isOld = stale || age > staleAfterMs + EVALUATION_GRACE_MS;
    return (
      <Notice tone={isOld ? 'neutral' : 'good'} title={t(isOld ? 'alerts.unknown' : 'alerts.none')}>
        {evaluated}
      </Notice>
    );
  }
  return (
    <Panel title={t('alerts.active')} actions={<span className="muted">{evaluated}</span>} flush>
      <ul className={classes.alerts}>
        {active
          .filter(({ inhibitedBy }) => !inhibitedBy)
          .map((alert, index) => (
            <ActiveAlert
              key={`${alert.name} ${index}`}
              alert={alert}
              symptoms={active.filter((other) => other !== alert && rootOf(other, active) === alert)}
            />
          ))}
      </ul>
    </Panel>
  );
}

export function AlertsPage() {
  const { t } = useTranslation(['views', 'shell']);
  const query = useAlerts();
  const title = t('shell:nav.alerts');
  const inactive = query.data?.alerts.filter(({ state }) => state === 'inactive') ?? [];
  return (
    <WithCluster title={title}>
      {() => (
        <>
          <PageHeader title={title} description={t('alerts.description')} />
          <Loaded query={query}>
            {(_, stale) => (
              <Stack>
                <ActiveAlerts query={query} stale={stale} />
                {inactive.length > 0 && (
                  <Panel
                    title={t('alerts.other', { count: inactive.length })}
                    description={t('alerts.otherAbout')}
                    flush
                  >
                    {inactive.map((alert, index) => (
                      <Rule key={`${alert.name} ${index}`} alert={alert} />
                    ))}
                  </Panel>
                )}
              </Stack>
            )}
          </Loaded>
        </>
      )}
    </WithCluster>
  );
}
