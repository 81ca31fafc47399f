// Groups hosts by failure domain.

interface Placed {
  domains: Record<string, string>;
}

export interface DomainGroup<T> {
  /** Such as `rack a`. Null for the hosts that have no domain of this kind. */
  title: string | null;
  hosts: T[];
}

const collator = new Intl.Collator('en', { numeric: true });

/** The kinds of domain that the hosts use, with `rack` first. */
export function domainKinds(hosts: Placed[]): string[] {
  const kinds = new Set(hosts.flatMap((host) => Object.keys(host.domains)));
  return [...kinds].sort((a, b) => Number(b === 'rack') - Number(a === 'rack') || collator.compare(a, b));
}

/** Sorts groups naturally (`r2` before `r10`), and keeps the hosts in the order of the cluster file. */
export function groupByDomain<T extends Placed>(hosts: T[], kind: string | undefined): DomainGroup<T>[] {
  const groups = new Map<string | null, DomainGroup<T>>();
  for (const host of hosts) {
    const title = kind !== undefined && Object.hasOwn(host.domains, kind) ? `${kind} ${host.domains[kind]}` : null;
    const group = groups.get(title) ?? { title, hosts: [] };
    group.hosts.push(host);
    groups.set(title, group);
  }
  return [...groups.values()].sort((a, b) =>
    a.title === null ? 1 : b.title === null ? -1 : collator.compare(a.title, b.title),
  );
}

export function domainTitles({ domains }: Placed): string[] {
  return Object.entries(domains).map(([kind, name]) => `${kind} ${name}`);
}
