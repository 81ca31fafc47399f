// The endpoints and hosts of the topology diagram.

import { Crown, Database, Globe, Server } from 'lucide-react';
import { memo } from 'react';
import { useTranslation } from 'react-i18next';
import { Link } from 'react-router';

import { Elapsed, StateBadge, ToneBadge } from '../components';
import { formatDuration, formatList } from '../format';
import { hostPath, type LinkHandler } from '../links';
import { STATE_TONES, type State } from '../live/state';
import type { DiagramEndpoint, DiagramHost } from './model';
import classes from './topology.module.css';

export function EndpointCard({ endpoint, stale }: { endpoint: DiagramEndpoint; stale: boolean }) {
  const { t } = useTranslation('views');
  const { name, address, isVirtual, candidates, holders } = endpoint;
  const hosts = formatList(holders ?? []);
  const problem =
    !isVirtual || !holders || holders.length === 1 ? undefined : holders.length > 1 ? 'split' : 'noHolder';
  const isHeld = isVirtual && holders?.length === 1;
  return (
    <li className={classes.endpoint} data-endpoint={name} data-state={problem} data-tone={problem && 'bad'}>
      <div className={classes.name}>
        <Globe size={15} aria-hidden />
        {name}
        {isVirtual && <small>{t('topology.virtual')}</small>}
      </div>
      <div className="mono muted">{address}</div>
      <div className={problem ? `${classes.holder} tone-mark` : classes.holder} data-held={isHeld || undefined}>
        {problem && t(`topology.${problem}`, { hosts })}
        {isHeld && t(stale ? 'topology.lastHeldBy' : 'topology.heldBy', { hosts })}
        {!problem && !isHeld && t('topology.candidates', { count: candidates.length })}
      </div>
    </li>
  );
}

export function HostCard({ host }: { host: DiagramHost }) {
  const { t } = useTranslation('views');
  const { name, state, database, components, downSinceMs } = host;
  // Links show the virtual IPs, and the database's role shows the writer.
  const leads = host.leads.filter(
    ({ id }) => !id.startsWith('vip-') && !(id === 'writer' && database?.role.id === 'primary'),
  );
  return (
    <li className={classes.host} data-host={name} data-state={state} data-tone={state && STATE_TONES[state]}>
      <div className={classes.identity}>
        <div className={classes.name}>
          <Server size={15} aria-hidden />
          {state ? <Link to={hostPath(name)}>{name}</Link> : name}
        </div>
        <div className="mono muted">{host.address}</div>
      </div>
      <div className={classes.duties}>
        <div className={classes.chips}>
          {database && (
            <span className={classes.chip} data-lead={database.role.id === 'primary' || undefined}>
              <Database size={12} aria-label={t('topology.database')} role="img" />
              {database.role.title}
              {database.lagMs != null && ` · ${t('topology.lagValue', { duration: formatDuration(database.lagMs) })}`}
            </span>
          )}
          {leads.map(({ id, title }) => (
            <span key={id} className={classes.chip} data-lead>
              <Crown size={12} aria-hidden />
              {title}
            </span>
          ))}
          {state &&
            components.map((title) => (
              <ToneBadge key={title} tone="warning">
                {title}
              </ToneBadge>
            ))}
          {!state &&
            host.roles.map((role) => (
              <span key={role} className={classes.chip}>
                {role}
              </span>
            ))}
        </div>
        <small>{formatList(state ? host.roles : components)}</small>
      </div>
      {state && (
        <div className={classes.status}>
          <StateBadge state={state} />
          {downSinceMs != null && (
            <small>
              <Elapsed sinceMs={downSinceMs} />
            </small>
          )}
        </div>
      )}
    </li>
  );
}

interface HostTileProps {
  name: string;
  state?: State;
  /** The name, the state and the duties in words. */
  label: string;
  isLead: boolean;
  onFollow: LinkHandler;
}

export const HostTile = memo(function HostTile({ name, state, label, isLead, onFollow }: HostTileProps) {
  if (!state) {
    return (
      <span className={classes.tile} data-host={name} title={label}>
        {name}
      </span>
    );
  }
  return (
    <a
      href={hostPath(name)}
      onClick={onFollow}
      className={`${classes.tile} tone-mark`}
      data-host={name}
      data-state={state}
      data-tone={STATE_TONES[state]}
      data-lead={isLead || undefined}
      title={label}
      aria-label={label}
    >
      {name}
    </a>
  );
});
