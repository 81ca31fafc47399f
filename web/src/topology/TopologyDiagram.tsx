import { memo, useMemo } from 'react';
import { useTranslation } from 'react-i18next';

import type { ClusterStatus, Topology } from '../api/types';
import { useLinkHandler } from '../links';
import { STATE_TONES, type State } from '../live/state';
import { EndpointCard, HostCard, HostTile } from './cards';
import type { DomainGroup } from './domains';
import { Links } from './Links';
import { MAX_DETAILED_HOSTS, observedDiagram, plannedDiagram, type DiagramHost } from './model';
import { SkipHosts } from './SkipHosts';
import classes from './topology.module.css';
import { useDomainGroups } from './useDomainGroups';

/** Draws either a planned topology, which has no states and no links to pages, or an observed cluster. */
export type TopologyDiagramProps = { topology: Topology } | { cluster: ClusterStatus; stale: boolean };

type Groups = DomainGroup<DiagramHost>[];

function Cards({ groups }: { groups: Groups }) {
  const { t } = useTranslation('views');
  return (
    <div className={classes.domains}>
      {groups.map(({ title, hosts }) => (
        <div key={title} className={classes.domain} data-plain={(!title && groups.length === 1) || undefined}>
          <ul aria-label={title ?? t('topology.noDomain')}>
            {hosts.map((host) => (
              <HostCard key={host.name} host={host} />
            ))}
          </ul>
          {(title || groups.length > 1) && <div className={classes.domainName}>{title ?? t('topology.noDomain')}</div>}
        </div>
      ))}
    </div>
  );
}

function Tiles({ groups }: { groups: Groups }) {
  const { t } = useTranslation(['views', 'common']);
  const follow = useLinkHandler();
  const counts = new Map<State, number>();
  for (const { state } of groups.flatMap((group) => group.hosts)) {
    if (state) counts.set(state, (counts.get(state) ?? 0) + 1);
  }
  const words = new Map([...counts.keys()].map((state) => [state, t(`common:state.${state}`)]));
  const tile = ({ name, state, address, leads }: DiagramHost) => {
    const label = [name, state ? words.get(state) : address, ...leads.map((lead) => lead.title)].join(', ');
    return <HostTile key={name} name={name} state={state} label={label} isLead={leads.length > 0} onFollow={follow} />;
  };
  return (
    <SkipHosts>
      <div className={classes.legend}>
        {[...counts].map(([state, count]) => (
          <span key={state} className="tone-mark" data-tone={STATE_TONES[state]}>
            {words.get(state)} {count}
          </span>
        ))}
      </div>
      <div className={classes.tileGroups}>
        {groups.map(({ title, hosts }) => (
          <div key={title} role="group" aria-label={title ?? t('topology.noDomain')} className={classes.tileGroup}>
            <div className={classes.tileGroupName}>{title ?? t('topology.noDomain')}</div>
            <div className={classes.tiles}>{hosts.map(tile)}</div>
          </div>
        ))}
      </div>
    </SkipHosts>
  );
}

function LinkLegend({ isLive }: { isLive: boolean }) {
  const { t } = useTranslation('views');
  const entry = (className: string | undefined, text: string) => (
    <span>
      <svg width="24" height="4">
        <path d="M0 2h24" className={className} />
      </svg>
      {text}
    </span>
  );
  return (
    <div className={`${classes.legend} ${classes.linkLegend}`} aria-hidden>
      {isLive && entry(classes.holds, t('topology.holderLink'))}
      {entry(classes.candidate, t('topology.candidateLink'))}
    </div>
  );
}

export const TopologyDiagram = memo(function TopologyDiagram(props: TopologyDiagramProps) {
  const { t } = useTranslation('views');
  const source = 'topology' in props ? props.topology : props.cluster;
  const stale = 'stale' in props && props.stale;
  const diagram = useMemo(
    () => ('state' in source ? observedDiagram(source, stale) : plannedDiagram(source)),
    [source, stale],
  );
  const { groups, selector } = useDomainGroups(diagram.hosts);
  const endpoints = diagram.endpoints.length > 0 && (
    <ul className={classes.endpoints} aria-label={t('topology.endpoints')}>
      {diagram.endpoints.map((endpoint) => (
        <EndpointCard key={endpoint.name} endpoint={endpoint} stale={stale} />
      ))}
    </ul>
  );

  let content = <Cards groups={groups} />;
  if (diagram.hosts.length > MAX_DETAILED_HOSTS) {
    content = (
      <>
        {endpoints}
        <Tiles groups={groups} />
      </>
    );
  } else if (endpoints) {
    content = (
      <>
        <div className={classes.graph}>
          {endpoints}
          <Links endpoints={diagram.endpoints} layout={groups} />
          {content}
        </div>
        <LinkLegend isLive={'state' in source} />
      </>
    );
  }
  return (
    <div className={classes.diagram} role="group" aria-label={t('topology.diagram')} data-stale={stale || undefined}>
      {selector}
      {content}
    </div>
  );
});
