/** The server does not count further: this value means "at least this many". */
export const MANY = 4;

export function formatTolerance(tolerance: number): string {
  return tolerance >= MANY ? `${MANY}+` : String(tolerance);
}

/** Shows two significant digits of the unavailability, and never rounds up to 100 %. */
export function formatAvailability(availability: number): string {
  const decimals = Math.min(7, Math.max(1, Math.ceil(-Math.log10(1 - availability)) - 1));
  const scale = 10 ** decimals;
  // The small addend compensates for the binary representation of values such as 0.9986.
  const digits = Math.min(100 * scale - 1, Math.floor(availability * 100 * scale + 1e-6));
  return `${(digits / scale).toFixed(decimals)}\u00a0%`;
}
