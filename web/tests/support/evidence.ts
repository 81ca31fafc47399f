// From an incident to its evidence. Each function needs a signed-in page in English, an incident and a reachable host.

import { readFile } from 'node:fs/promises';
import { gunzipSync } from 'node:zlib';

import { expect, type Page } from '@playwright/test';

import { inspect, inspectPhone } from './checks';
import { button, navigate } from './page';

const latestIncident = (page: Page) => page.locator('[data-incident]').first();

async function expectResources(page: Page, host: string, picture: string): Promise<void> {
  await navigate(page, '/hosts');
  await page.locator(`main a[href="/hosts/${host}"]`).first().click();
  const resources = page.getByRole('region', { name: 'Resources' });
  await expect(resources).toContainText(/\d\.\d\d on \d+ cores?/, { timeout: 30_000 });
  for (const name of ['Memory', 'Root filesystem']) {
    await expect(resources.getByRole('progressbar', { name })).toHaveAttribute('aria-valuenow', /^\d+$/);
  }
  await inspect(page, picture);
}

/** In the operator's console: the incident's logs, a search, a support bundle and the host's resources. */
export async function followIncidentToEvidence(page: Page, liveHost: string): Promise<void> {
  await navigate(page, '/incidents');
  await latestIncident(page).getByRole('link', { name: 'View logs' }).click();
  await expect(page).toHaveURL(/\/logs\?.*since=\d+/);
  const lines = page.getByRole('log').locator('> div');
  await expect(lines.first()).toBeVisible({ timeout: 45_000 });
  await expect(page.getByLabel('Start')).not.toHaveValue('');

  const search = page.getByRole('searchbox', { name: 'Message contains' });
  await search.fill('no such [line');
  await search.press('Enter');
  await expect(page.getByText('No log lines match')).toBeVisible({ timeout: 45_000 });
  // etcd's members report each other's loss and return.
  await search.fill('PEER');
  await button(page, 'Search').click();
  await expect(page).toHaveURL(/grep=PEER/);
  await page.reload();
  await expect(search).toHaveValue('PEER');
  await expect(lines.first()).toBeVisible({ timeout: 45_000 });
  await expect(lines.filter({ hasNotText: 'peer' })).toHaveCount(0);
  await inspect(page, 'evidence-logs');
  await inspectPhone(page, 'evidence-logs');

  await navigate(page, '/incidents');
  const started = page.waitForEvent('download', { timeout: 180_000 });
  await latestIncident(page).getByRole('button', { name: 'Download support bundle' }).click();
  const bundle = await started;
  expect(bundle.suggestedFilename()).toMatch(/^quorate-support-.*\.tar\.gz$/);
  const archive = gunzipSync(await readFile(await bundle.path()));
  expect(archive.includes(`hosts/${liveHost}/logs/etcd.log`)).toBe(true);
  await expect(latestIncident(page).getByRole('status')).toContainText('before you share it');
  await inspect(page, 'evidence-incident');

  await expectResources(page, liveHost, 'evidence-host');
}

/** The hosted console serves no logs and no bundle, and shows the command instead. */
export async function expectHostedEvidence(page: Page, liveHost: string): Promise<void> {
  await navigate(page, '/incidents');
  await expect(latestIncident(page)).toContainText(/quorate logs .*--since \d{4}-/);
  await expect(button(page, 'Download support bundle')).toHaveCount(0);
  await inspectPhone(page, 'evidence-incident.hosted');
  await expectResources(page, liveHost, 'evidence-host.hosted');
}
