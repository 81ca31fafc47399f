// The parts of the console that several specs use.

import { expect, type Page } from '@playwright/test';

export const LANGUAGES = ['en', 'zh-CN'] as const;
export type Language = (typeof LANGUAGES)[number];

/** It would create an element, and run a script, if it were inserted as HTML. */
export const MARKUP = '<img src=x onerror=alert(1)><b id=injected>bold</b>';

/** For a change of the cluster itself, such as a deployment or a recovery. */
export const SLOW = { timeout: 6 * 60_000 };

export const button = (page: Page, name: string) => page.getByRole('button', { name, exact: true });

export const clusterState = (page: Page) => page.locator('header [role=status]');

export const capability = (page: Page, id: string) => page.locator(`[data-capability=${id}]`);

export const navigation = (page: Page) => page.getByRole('navigation');

export async function navigate(page: Page, path: string): Promise<void> {
  await navigation(page).locator(`a[href="${path}"]`).click();
  await expect(page).toHaveURL((url) => url.pathname === path);
}

export async function setLanguage(page: Page, language: Language): Promise<void> {
  const html = page.locator('html');
  if ((await html.getAttribute('lang')) !== language) await page.locator(`button[lang=${language}]`).click();
  await expect(html).toHaveAttribute('lang', language);
}

export async function submitPassword(page: Page, password: string): Promise<void> {
  await page.locator('input[type=password]').fill(password);
  await page.keyboard.press('Enter');
}

export async function expectCluster(page: Page, state: string): Promise<void> {
  await expect(clusterState(page)).toHaveAttribute('data-state', state, SLOW);
}

/** Fails at once, with the page's text, if the run ends in another state. */
export async function expectRun(page: Page, state: string): Promise<void> {
  const badge = page.locator('[data-run-state]');
  await expect(badge).toHaveAttribute(
    'data-run-state',
    new RegExp(`${state}|succeeded|degraded|failed|cancelled`),
    SLOW,
  );
  expect(await badge.getAttribute('data-run-state'), await page.getByRole('main').innerText()).toBe(state);
}

export async function expectQuestion(page: Page, kind: string): Promise<void> {
  const question = page.locator(`[data-question=${kind}]`);
  const end = page.locator('[data-run-state]:not([data-run-state=running], [data-run-state=waiting])');
  await expect(question.or(end)).toBeVisible(SLOW);
  expect(await question.isVisible(), await page.getByRole('main').innerText()).toBe(true);
}
