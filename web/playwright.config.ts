// tests/support/index.ts describes the environment.

import { defineConfig } from '@playwright/test';

import { chromiumPath, setting } from './tests/support/environment';

// Playwright empties its output directory, and two specs may run at once. Workers inherit the variable.
process.env.CONSOLE_OUTPUT ??= `../target/playwright/${/(\w+)\.spec/.exec(process.argv.join(' '))?.[1] ?? 'all'}`;

export default defineConfig({
  testDir: 'tests',
  outputDir: setting('CONSOLE_OUTPUT'),
  workers: 1,
  retries: 0,
  forbidOnly: true,
  reporter: 'list',
  // The tests share two slow cores with lab hosts. A test that promises a time measures it itself.
  timeout: 10 * 60_000,
  expect: { timeout: 60_000 },
  use: {
    actionTimeout: 60_000,
    navigationTimeout: 60_000,
    viewport: { width: 1360, height: 860 },
    locale: 'en-US',
    colorScheme: 'light',
    contextOptions: { reducedMotion: 'reduce' },
    screenshot: 'only-on-failure',
    trace: { mode: 'retain-on-failure', screenshots: false, sources: false },
    launchOptions: {
      executablePath: chromiumPath(),
      args: [
        '--disable-background-networking',
        '--disable-component-update',
        '--disable-sync',
        '--no-first-run',
        '--disable-quic',
        '--no-proxy-server',
      ],
    },
  },
});
