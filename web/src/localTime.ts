// Parses a typed time. It accepts every time that the console displays, so that one can be pasted.

const MINUTE_MS = 60_000;
const DAY_MS = 86_400_000;
const TIME = /^(\d{4}-\d\d-\d\d)[ T]+(\d\d:\d\d)(:\d\d)? *(UTC|Z)? *(?:([+-])(\d\d?)(?::?([0-5]\d))?)?$/i;
const MAX_OFFSET_HOURS = 14;

const offsetAt = (ms: number) => -new Date(ms).getTimezoneOffset() * MINUTE_MS;

/**
 * The instants that the text can mean, earliest first, or null if it is not a time. Without a zone it is the browser's
 * local time: there is none if daylight saving time skips it, and there are two if it occurs twice.
 */
export function parseTime(text: string): number[] | null {
  const match = TIME.exec(text.normalize('NFKC').trim());
  if (!match) return null;
  const [, date, clock, seconds = ':00', utc, sign, hours = '0', minutes = '0'] = match;
  const iso = `${date}T${clock}${seconds}.000Z`;
  const wall = Date.parse(iso);
  // `Date.parse` moves 30 February into March.
  if (new Date(wall).toJSON() !== iso || Number(hours) > MAX_OFFSET_HOURS) return null;
  if (utc || sign) return [wall - (sign === '-' ? -1 : 1) * (Number(hours) * 60 + Number(minutes)) * MINUTE_MS];
  const offsets = new Set([offsetAt(wall - DAY_MS), offsetAt(wall + DAY_MS)]);
  return [...offsets].map((offset) => wall - offset).filter((ms) => ms + offsetAt(ms) === wall);
}
