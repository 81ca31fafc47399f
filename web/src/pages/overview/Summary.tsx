// The top of the overview: one sentence while the cluster is healthy, and otherwise what is down and what to do.

import { useTranslation } from 'react-i18next';
import { Link } from 'react-router';

import type { ClusterStatus } from '../../api/types';
import { Command, Limited, MessageList, Notice, StateBadge, ToneIcon } from '../../components';
import { formatList } from '../../format';
import { STATE_TONES } from '../../live/state';
import { Since } from '../common/Since';
import { OperationButton } from '../operate/OperationButton';
import { isOnlyMaintenance, listFailures, weakest, type Failure } from './failures';
import classes from './overview.module.css';

function FailureRow({ failure }: { failure: Failure }) {
  const { t } = useTranslation('views');
  const { title, host, to, state, sinceMs, messages } = failure;
  const name = host ? t('overview.member', { component: title, host }) : title;
  return (
    <li>
      <div className={classes.failure}>
        <b className={to ? undefined : classes.capability}>{to ? <Link to={to}>{name}</Link> : name}</b>
        <StateBadge state={state} />
        {sinceMs != null && (
          <span className={classes.since}>
            <Since ms={sinceMs} />
          </span>
        )}
      </div>
      <div className={classes.cause}>
        <MessageList messages={messages.slice(0, 1)} hideHost />
      </div>
    </li>
  );
}

interface SummaryProps {
  cluster: ClusterStatus;
  stale: boolean;
}

/** One sentence on the failure tolerance. As in the quorum guard, hosts in maintenance count as stopped. */
function useOutlook({ cluster: { capabilities, afterStop }, stale }: SummaryProps): string {
  const { t } = useTranslation('views');
  const lowest = weakest(capabilities);
  if (!lowest || stale) return '';
  if (afterStop) {
    const hosts = formatList(afterStop.hosts);
    if (afterStop.tolerance == null) return t('overview.outageAfterStop', { hosts });
    return t('overview.toleranceAfterStop', { hosts, value: String(afterStop.tolerance) });
  }
  if (lowest.tolerance === 0) return t('overview.fragile', { capabilities: formatList(lowest.titles) });
  return t('overview.tolerates', { count: lowest.tolerance });
}

export function MaintenanceNotice({ cluster, stale }: SummaryProps) {
  const { t } = useTranslation('views');
  const outlook = useOutlook({ cluster, stale });
  const hosts = cluster.hosts.filter((host) => host.maintenance).map((host) => host.name);
  if (hosts.length === 0) return null;
  const exit = (
    <OperationButton initial={{ type: 'exitMaintenance', hosts }} variant="default" size="xs">
      {t('hosts.exitMaintenance')}
    </OperationButton>
  );
  return (
    <Notice tone="info" title={t('overview.maintenance', { hosts: formatList(hosts) })} actions={exit}>
      {!stale && isOnlyMaintenance(cluster) && t('overview.stillWorking', { outlook })}
    </Notice>
  );
}

export function Summary({ cluster, stale }: SummaryProps) {
  const { t } = useTranslation('views');
  const { state, capabilities, advice } = cluster;
  const failures = listFailures(cluster);
  const outlook = useOutlook({ cluster, stale });

  if (isOnlyMaintenance(cluster)) return null;
  if (state === 'healthy' && failures.length === 0) {
    // The shell's banner already gives the last known state.
    if (stale) return null;
    return (
      <Notice tone="good" title={t('overview.healthy')} data-state="healthy">
        {outlook}
        <MessageList messages={advice} />
      </Notice>
    );
  }

  const down = capabilities.filter((capability) => capability.state === 'down').map(({ title }) => title);
  const tone = state === 'healthy' ? 'neutral' : STATE_TONES[state];
  const headline =
    down.length > 0 ? t('overview.down', { capabilities: formatList(down) }) : t(`overview.state.${state}`);
  return (
    <section className={classes.problems} aria-label={t('overview.problems')} data-tone={tone}>
      <div className={classes.headline}>
        <ToneIcon tone={tone} size={22} />
        <div>
          <h2>{headline}</h2>
          {stale ? t('overview.lastKnown') : down.length === 0 && t('overview.stillWorking', { outlook })}
        </div>
      </div>
      <div className={classes.problemColumns}>
        <div>
          <h3>{t('overview.whatIsDown')}</h3>
          {failures.length === 0 && <span className="muted">{t('overview.nothingDown')}</span>}
          <Limited items={failures} limit={8}>
            {(shown) => (
              <ul className={classes.failures} aria-label={t('overview.whatIsDown')}>
                {shown.map((failure) => (
                  <FailureRow key={failure.key} failure={failure} />
                ))}
              </ul>
            )}
          </Limited>
        </div>
        <div className={classes.advice} role="group" aria-label={t('overview.whatToDo')}>
          <h3>{t('overview.whatToDo')}</h3>
          <Limited items={advice} limit={4}>
            {(shown) => <MessageList messages={shown} />}
          </Limited>
          {advice.length === 0 && (
            <>
              {t('overview.noAdvice')}
              <Command command="quorate status" />
            </>
          )}
        </div>
      </div>
    </section>
  );
}
