// The in-cluster console at the virtual IP, while its hosts fail one after another.

import type { Page } from '@playwright/test';

import {
  capability,
  clusterConsole,
  clusterFile,
  clusterState,
  consolePassword,
  expect,
  expectCluster,
  inspect,
  killHost,
  navigation,
  clusterTest as test,
  screenshot,
  submitPassword,
} from './support';

const LIMIT_MS = 5000;

// Tracing would take processor time from the failover that is measured.
test.use({ trace: 'off' });

async function servingHost(page: Page): Promise<string> {
  return (await page.getByRole('banner').getByText('Served by').innerText()).replace('Served by ', '');
}

/** Resolves to the time at which the page shows the host as unreachable. Playwright's own polling is too coarse. */
async function whenShownUnreachable(page: Page, host: string): Promise<number> {
  const selector = `[data-host=${host}][data-state=unreachable]`;
  const time = await page.waitForFunction((it) => document.querySelector(it) && Date.now(), selector, { polling: 50 });
  return (await time.jsonValue())!;
}

test('the page outlives its host and the quorum', async ({ page }) => {
  const down = page.locator('[data-cause=unreachable]');
  const advice = page.getByRole('group', { name: 'What to do' });

  await test.step('sign in', async () => {
    await page.goto(`${clusterConsole()}/operate`);
    await submitPassword(page, 'wrong');
    await expect(page.getByRole('alert')).toContainText('Sign-in failed');
    await submitPassword(page, await consolePassword());
    await expect(page.getByText('Not available in this console')).toBeVisible();
    await expect(navigation(page).getByRole('link', { name: 'Topology' })).toBeVisible();
    await expect(navigation(page).getByRole('link', { name: /Design|Operate|Logs/ })).toHaveCount(0);
    await page.getByRole('link', { name: 'Go to the overview' }).click();
    await expectCluster(page, 'healthy');
    await expect(page.getByRole('button', { name: 'Run a drill' })).toHaveCount(0);
  });

  const loadedAt = await page.evaluate(() => performance.timeOrigin);
  const first = await servingHost(page);
  await test.step('kill the host that serves the page', async () => {
    const killedAt = Date.now();
    const [shownAt] = await Promise.all([whenShownUnreachable(page, first), killHost(first)]);
    console.log(`The loss of ${first} was shown ${shownAt - killedAt} ms after the kill began.`);
    expect.soft(shownAt - killedAt).toBeLessThan(LIMIT_MS);
    await expectCluster(page, 'degraded');
    expect(await servingHost(page)).not.toBe(first);
    await expect(capability(page, 'database')).toHaveAttribute('data-tolerance', '0');
  });

  const second = await servingHost(page);
  const survivor = clusterFile().spec.hosts.find(({ name }) => name !== first && name !== second)!.name;
  await test.step('kill a second host', async () => {
    const killedAt = Date.now();
    await killHost(second);
    await expect.poll(() => servingHost(page)).toBe(survivor);
    await expectCluster(page, 'down');
    await expect(page.getByRole('group', { name: 'Impact' })).toContainText(/Outage:.*database/);
    const since = async (host: string) => {
      const row = down.getByRole('listitem').filter({ has: page.getByRole('link', { name: host, exact: true }) });
      await expect(row).toContainText('since');
      return Date.parse((await row.locator('time').getAttribute('datetime'))!);
    };
    expect(await since(first)).toBeLessThan(await since(second));
    expect(Math.abs((await since(second)) - killedAt)).toBeLessThan(15_000);
    await expect(advice).toContainText(`Bring ${[first, second].toSorted().join(', ')} back`);
    await expect(advice).not.toContainText('--recover-with');
    await page.getByText('If a host will never return').click();
    await expect(page.getByText(`quorate apply --recover-with ${survivor}`).first()).toBeVisible();
    await inspect(page, 'cluster-overview.two-dead');
  });

  await test.step('kill the last host', async () => {
    // The overview of an outage has nothing healthy that could turn stale.
    await page.locator(`[data-host=${survivor}]`).getByRole('link').click();
    await expect(page.locator('main [data-state=healthy]').first()).toBeVisible();
    await killHost(survivor);
    await expect(clusterState(page)).toHaveText('Stale');
    await expect(page.locator('main [data-state=lost]')).toContainText(/The data shown is \d\d s old/);
    await expect(page.locator('[data-state=healthy]')).toHaveCount(0);
    await expect(page.getByText('Healthy', { exact: true })).toHaveCount(0);
    await screenshot(page, 'cluster-host.stale');
  });

  expect(await page.evaluate(() => performance.timeOrigin), 'the page was never reloaded').toBe(loadedAt);
});
