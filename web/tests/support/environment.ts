import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';

export function setting(name: string): string {
  const value = process.env[name];
  if (!value) throw new Error(`${name} is not set; see web/tests/support/index.ts`);
  return value;
}

export function chromiumPath(): string {
  const onPath = (process.env.PATH ?? '').split(delimiter).map((directory) => join(directory, 'chromium'));
  const path = process.env.CONSOLE_CHROMIUM || onPath.find(existsSync);
  if (!path) throw new Error('chromium is not on PATH; install it, or set CONSOLE_CHROMIUM');
  return path;
}
