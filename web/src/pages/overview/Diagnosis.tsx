// The top of the overview during a failure: the causes, their impact, and what to do.

import { Button, Group } from '@mantine/core';
import type { ReactNode } from 'react';
import { useTranslation } from 'react-i18next';
import { Link } from 'react-router';

import type { ClusterStatus } from '../../api/types';
import { Command, Limited, MessageList, RichText, ToneIcon } from '../../components';
import { componentPath, hostPath, withQuery } from '../../links';
import { STATE_TONES } from '../../live/state';
import { Since } from '../common/Since';
import { downSince } from './failures';
import classes from './overview.module.css';

type Cause = ClusterStatus['diagnosis']['causes'][number];

interface CauseProps {
  cluster: ClusterStatus;
  cause: Cause;
}

const MAX_HOSTS = 3;

function Fold({ title, children }: { title: string; children: ReactNode }) {
  return (
    <details className={classes.fold}>
      <summary>{title}</summary>
      <div>{children}</div>
    </details>
  );
}

function CauseHeading({ cluster, cause: { kind, summary, hosts, component } }: CauseProps) {
  return (
    <li data-cause={kind}>
      <h2>{summary}</h2>
      <ul className={classes.causeHosts}>
        {hosts.slice(0, MAX_HOSTS).map((host) => {
          const sinceMs = downSince(cluster, host, component?.id);
          return (
            <li key={host}>
              <Link to={hostPath(host)}>{host}</Link> {sinceMs != null && <Since ms={sinceMs} />}
            </li>
          );
        })}
      </ul>
    </li>
  );
}

function CauseActions({ cluster, cause: { summary, hosts, component, actions, symptoms, runbook } }: CauseProps) {
  const { t } = useTranslation('views');
  // The logs of an unreachable host cannot be read, but the others may show what happened to it.
  const readable = hosts.filter((name) => cluster.hosts.some((host) => host.name === name && host.reachable));
  return (
    <li>
      {cluster.diagnosis.causes.length > 1 && <h4>{summary}</h4>}
      <Limited items={actions} limit={1}>
        {(shown) => <MessageList messages={shown} />}
      </Limited>
      <Group gap="xs" my={8}>
        <Button
          component={Link}
          to={withQuery('/logs', { host: readable.join(','), component: component?.id })}
          variant="default"
          size="compact-sm"
        >
          {t('overview.logs')}
        </Button>
        {component && (
          <Button component={Link} to={componentPath(component.id)} variant="default" size="compact-sm">
            {t('overview.probes')}
          </Button>
        )}
      </Group>
      {runbook && (
        <Fold title={t('alerts.runbook')}>
          <RichText text={runbook} />
        </Fold>
      )}
      {symptoms.length > 0 && (
        <Fold title={t('overview.symptoms', { count: symptoms.length })}>
          <MessageList messages={symptoms} />
        </Fold>
      )}
    </li>
  );
}

export function Diagnosis({ cluster, stale }: { cluster: ClusterStatus; stale: boolean }) {
  const { t } = useTranslation('views');
  const { state } = cluster;
  const { caveats, causes, impact, lastResort, procedure } = cluster.diagnosis;
  const tone = state === 'healthy' ? 'neutral' : STATE_TONES[state];
  const key = ({ kind, component, summary }: Cause) => `${kind} ${component?.id ?? summary}`;
  return (
    <section className={classes.problems} aria-label={t('overview.problems')} data-tone={tone}>
      <div className={classes.headline}>
        <ToneIcon tone={tone} size={22} />
        <div>
          {stale && t('overview.lastKnown')}
          {causes.length === 0 && <h2>{t(`overview.state.${state}`)}</h2>}
          <Limited items={causes} limit={3}>
            {(shown) => (
              <ul className={classes.causes} aria-label={t('overview.cause')}>
                {shown.map((cause) => (
                  <CauseHeading key={key(cause)} cluster={cluster} cause={cause} />
                ))}
              </ul>
            )}
          </Limited>
        </div>
      </div>
      {impact && (
        <div className={classes.part} role="group" aria-label={t('overview.impact')}>
          <h3>{t('overview.impact')}</h3>
          <b data-impact={impact.code}>{impact.text}</b>
        </div>
      )}
      <div className={classes.part} role="group" aria-label={t('overview.whatToDo')}>
        <h3>{t('overview.whatToDo')}</h3>
        <div>
          <MessageList messages={caveats} tone="warning" />
          <ul className={classes.actions}>
            {causes.map((cause) => (
              <CauseActions key={key(cause)} cluster={cluster} cause={cause} />
            ))}
          </ul>
          {causes.length === 0 && (
            <>
              {t('overview.noAdvice')}
              <Command command="quorate status" />
            </>
          )}
        </div>
      </div>
      {lastResort.length > 0 && (
        <div className={classes.lastResort} role="group" aria-label={t('overview.lastResort')}>
          <Fold title={t('overview.lastResort')}>
            <MessageList messages={lastResort} />
            {procedure && (
              <p>
                <RichText text={procedure} />
              </p>
            )}
          </Fold>
        </div>
      )}
    </section>
  );
}
