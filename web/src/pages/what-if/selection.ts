// The simulated failures, as a comma-separated query parameter.

export function parseSelection(parameter: string | null): string[] {
  return [...new Set(parameter?.split(',').filter(Boolean))].sort();
}

/** Switches all of `hosts` off, or on again if all are off already. */
export function toggleHosts(selection: string[], hosts: string[]): string[] {
  const next = new Set(selection);
  const areAllOff = hosts.every((host) => next.has(host));
  hosts.forEach((host) => (areAllOff ? next.delete(host) : next.add(host)));
  return [...next].sort();
}
