// The time from a click in the navigation until all hosts are painted. bench/web_console.py judges the result.

import { writeFileSync } from 'node:fs';

import type { Page } from '@playwright/test';

import { clusterFile, clusterState, expect, navigate, setting, test } from './support';

const ROUNDS = 5;

test.use({ trace: 'off' });

function timeUntilPainted(page: Page, path: string, hosts: number): Promise<number> {
  return page.evaluate(
    async ({ path, hosts }) => {
      const start = performance.now();
      document.querySelector<HTMLElement>(`nav a[href="${path}"]`)!.click();
      do await new Promise(requestAnimationFrame);
      while (document.querySelectorAll('[data-host]').length < hosts);
      // Frame callbacks run before the paint, and the next task runs after it.
      await new Promise((resolve) => setTimeout(resolve));
      return Math.round(performance.now() - start);
    },
    { path, hosts },
  );
}

test('drawing a large cluster', async ({ page, startConsole }) => {
  const hosts = clusterFile().spec.hosts.length;
  const operator = startConsole({ file: setting('CONSOLE_CLUSTER_FILE') });
  await operator.signIn(page);
  const times: Record<string, number[]> = { topology: [], 'what-if': [] };
  for (let round = 0; round < ROUNDS; round++) {
    for (const [name, results] of Object.entries(times)) {
      // Reloading empties the page's cache, so that every round includes the request.
      await navigate(page, '/');
      await page.reload();
      await expect(clusterState(page)).toHaveText('Not connected');
      results.push(await timeUntilPainted(page, `/${name}`, hosts));
      await expect(page.locator('[data-host]')).toHaveCount(hosts);
      // The server's calculation must not run into the next measurement.
      if (name === 'what-if') await expect(page.getByText('No failure is simulated')).toBeVisible();
    }
  }
  writeFileSync(setting('CONSOLE_RESULT'), JSON.stringify(times));
});
