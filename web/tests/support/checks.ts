// Checks that apply to any page.

import { join } from 'node:path';

import { AxeBuilder } from '@axe-core/playwright';
import { expect, type Page } from '@playwright/test';

const PHONE = { width: 375, height: 740 };

export async function screenshot(page: Page, name: string, fullPage = true): Promise<void> {
  const directory = process.env.CONSOLE_SCREENSHOTS;
  if (!directory) return;
  // Otherwise the sticky header would cover the middle of the picture.
  await page.evaluate(() => window.scrollTo(0, 0));
  await page.screenshot({ path: join(directory, `${name}.png`), fullPage, animations: 'disabled' });
}

/** Contrast and sizes cannot be judged while data is loading or a transition is running. */
export async function waitUntilSettled(page: Page): Promise<void> {
  await expect(page.getByRole('heading', { level: 1 })).toBeVisible();
  await expect(page.locator('.mantine-Loader-root, [aria-busy=true]')).toHaveCount(0);
  await page.waitForFunction(() =>
    document
      .getAnimations()
      .every((animation) => animation.effect?.getTiming().iterations === Infinity || animation.playState !== 'running'),
  );
}

/** Requires that axe finds no serious issue and that the page does not scroll sideways. The test continues either way. */
export async function inspect(page: Page, name: string): Promise<void> {
  await waitUntilSettled(page);
  await screenshot(page, name);
  // The default mode opens a second tab for each run, which only pages with frames need.
  const { violations } = await new AxeBuilder({ page })
    .setLegacyMode()
    .options({ resultTypes: ['violations'] })
    .analyze();
  const serious = violations
    .filter(({ impact }) => impact === 'serious' || impact === 'critical')
    .flatMap(({ id, nodes }) => nodes.map(({ html, failureSummary }) => `${id}: ${html}\n${failureSummary}`));
  expect.soft(serious, `accessibility of ${name}`).toEqual([]);
  const overflow = await page.locator('html').evaluate((html) => html.scrollWidth - html.clientWidth);
  expect.soft(overflow, `horizontal overflow of ${name}`).toBe(0);
}

export async function inspectDark(page: Page, name: string): Promise<void> {
  const html = page.locator('html');
  await page.emulateMedia({ colorScheme: 'dark' });
  await expect(html).toHaveAttribute('data-mantine-color-scheme', 'dark');
  await inspect(page, `${name}.dark`);
  await page.emulateMedia({ colorScheme: 'light' });
  await expect(html).toHaveAttribute('data-mantine-color-scheme', 'light');
}

export async function inspectPhone(page: Page, name: string): Promise<void> {
  const desktop = page.viewportSize()!;
  await page.setViewportSize(PHONE);
  await inspect(page, `${name}.phone`);
  await page.setViewportSize(desktop);
}

/** Call it once `MARKUP` is shown. */
export async function expectNoInjectedElement(page: Page): Promise<void> {
  await expect(page.locator('#injected, img[src=x]')).toHaveCount(0);
}
