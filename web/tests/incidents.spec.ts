// The first screen during an incident. crates/quorate/tests/e2e/console/incidents.rs injects each fault, and then
// runs its test.

import type { Page } from '@playwright/test';

import {
  clusterConsole,
  consolePassword,
  expect,
  inspect,
  labOperator,
  LANGUAGES,
  navigate,
  screenshot,
  setLanguage,
  submitPassword,
  clusterTest as test,
} from './support';
import { expectHostedEvidence, followIncidentToEvidence } from './support/evidence';

const SCREENS = { laptop: { width: 1366, height: 768 }, phone: { width: 375, height: 740 } };

const INCIDENTS = [
  { name: 'one dead host', kind: 'unreachable', cause: 'node1', step: 'advice-bring-back' },
  { name: 'two dead hosts', kind: 'unreachable', cause: /node1.*node2/, step: 'advice-bring-back-outage' },
  { name: 'a failing service', kind: 'failed', cause: 'shop', step: 'service-unwell' },
  { name: 'a full disk', kind: 'disk-full', cause: 'node2', step: 'disk-full' },
  { name: 'a lossy link', kind: 'impaired-network', cause: 'node3', step: 'network-' },
];

type Incident = (typeof INCIDENTS)[number];

test.use({ trace: 'off' });

/** Chromium aborts its requests whenever another lab adds or removes a network interface, so such a load is repeated. */
async function load(page: Page, url: string) {
  const errors: string[] = [];
  page.on('requestfailed', (request) => errors.push(request.failure()?.errorText ?? ''));
  await page.goto(url);
  if (errors.includes('net::ERR_NETWORK_CHANGED')) await page.reload();
}

async function expectFirstScreen(page: Page, { name, kind, cause, step }: Incident, console: string) {
  const picture = `incident.${name.replaceAll(' ', '-')}.${console}`;
  for (const language of LANGUAGES.toReversed()) {
    await page.setViewportSize(SCREENS.laptop);
    await setLanguage(page, language);
    for (const [screen, size] of Object.entries(SCREENS).toReversed()) {
      await page.setViewportSize(size);
      await expect(page.locator('[data-cause]')).toHaveCount(1);
      const heading = page.locator(`[data-cause=${kind}] h2`);
      await expect(heading).toContainText(cause);
      await screenshot(page, `${picture}.${language}.${screen}`, false);
      for (const part of [heading, page.locator('[data-impact]'), page.locator(`[data-code^=${step}]`).first()]) {
        await expect(part).toBeInViewport({ ratio: 1 });
      }
      await expect(page.getByText(/--recover-with|--lost/).filter({ visible: true })).toHaveCount(0);
    }
  }
  await inspect(page, picture);
}

for (const incident of INCIDENTS) {
  test(incident.name, async ({ page, context, startConsole }) => {
    const showsEvidence = incident.name === 'one dead host';
    await startConsole(labOperator()).signIn(page);
    await expectFirstScreen(page, incident, 'operator');
    await navigate(page, '/alerts');
    await expect(page.locator('li[data-alert]').first()).toBeVisible();
    await screenshot(page, `incident.${incident.name.replaceAll(' ', '-')}.alerts`, false);
    if (incident.kind === 'unreachable') {
      await expect(page.locator('li[data-alert]').first()).toHaveAttribute('data-alert', 'QuorateHostUnreachable');
    }
    if (showsEvidence) await followIncidentToEvidence(page, 'node3');
    await page.close();

    const hosted = await context.newPage();
    await load(hosted, clusterConsole());
    await submitPassword(hosted, await consolePassword());
    await expectFirstScreen(hosted, incident, 'hosted');
    if (showsEvidence) await expectHostedEvidence(hosted, 'node3');
  });
}
