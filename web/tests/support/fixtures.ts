import { test as base, expect, type BrowserContext } from '@playwright/test';

import { verifiedConsoleKeys } from './lab';
import { OperatorConsole, type OperatorOptions } from './operator';

async function watchForFaults(context: BrowserContext): Promise<string[]> {
  const faults: string[] = [];
  context.on('weberror', (event) => faults.push(`page error: ${event.error().stack}`));
  // React only logs the errors that a boundary catches. Failed requests are expected while hosts fail.
  context.on('console', (message) => {
    const text = message.text();
    if (message.type() === 'error' && !text.startsWith('Failed to load resource')) faults.push(`error log: ${text}`);
  });
  await context.addInitScript(() => {
    document.addEventListener('securitypolicyviolation', ({ violatedDirective, blockedURI }) =>
      console.error(`CSP violation: ${violatedDirective} ${blockedURI}`),
    );
  });
  context.on('request', (request) => {
    const { origin, protocol } = new URL(request.url());
    const page = request.frame().url();
    if (protocol === 'data:' || page === 'about:blank' || origin === new URL(page).origin) return;
    faults.push(`request to another origin: ${request.url()} from ${page}`);
  });
  return faults;
}

interface Fixtures {
  startConsole: (options?: OperatorOptions) => OperatorConsole;
}

/** A tab must stay on one origin: open a new one for another console. */
export const test = base.extend<Fixtures>({
  async context({ context }, provide) {
    const faults = await watchForFaults(context);
    await provide(context);
    expect(faults).toEqual([]);
  },
  // oxlint-disable-next-line no-empty-pattern -- Playwright reads a fixture's dependencies from this pattern.
  async startConsole({}, provide) {
    const started: OperatorConsole[] = [];
    await provide((options = {}) => {
      const operator = new OperatorConsole(options);
      started.push(operator);
      return operator;
    });
    await Promise.all(started.map((operator) => operator.dispose()));
  },
});

/** Its browser trusts the in-cluster console. Chromium has no flag for a CA, so it gets the verified keys instead. */
export const clusterTest = test.extend({
  launchOptions: [
    async ({ launchOptions }, provide) => {
      const trust = `--ignore-certificate-errors-spki-list=${(await verifiedConsoleKeys()).join()}`;
      await provide({ ...launchOptions, args: [...(launchOptions.args ?? []), trust] });
    },
    { scope: 'worker' },
  ],
});
