// Every page, first on a healthy cluster and then with a dead host. The tests share the lab and run in this order.

import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';

import type { Page } from '@playwright/test';

import {
  cli,
  clusterConsole,
  consolePassword,
  expect,
  expectCluster,
  expectNoInjectedElement,
  inspect,
  inspectDark,
  inspectPhone,
  killHost,
  labOperator,
  LANGUAGES,
  MARKUP,
  navigate,
  onHost,
  rootCaFile,
  screenshot,
  setLanguage,
  submitPassword,
  clusterTest as test,
  waitUntilSettled,
} from './support';

const VICTIM = 'node3';

/** Each path, with an element that appears once the page has its data. */
const PAGES = {
  '/': '[data-capability=database]',
  '/topology': '[data-endpoint=platform]',
  '/hosts': `a[href="/hosts/${VICTIM}"]`,
  [`/hosts/${VICTIM}`]: 'a[href="/components/etcd"]',
  '/components': 'a[href="/components/etcd"]',
  '/components/etcd': `a[href="/hosts/${VICTIM}"]`,
  '/alerts': '[data-alert]',
  '/what-if': '[data-capability=database]',
  '/incidents': '[data-kind]',
  '/backups': '[data-backup]',
  '/certificates': 'tbody tr',
  '/logs': '[role=log]',
  '/design': '[data-capability=database]',
  '/operate': '[data-operation=apply]',
  '/connect': '[data-schema=platform]',
};

// A trace of a hundred runs of axe is too large to be of use.
test.use({ trace: 'off' });

async function inspectEveryPage(page: Page, state: string) {
  for (const language of LANGUAGES) {
    await setLanguage(page, language);
    for (const [path, content] of Object.entries(PAGES)) {
      const name = `${path.slice(1).replace('/', '-') || 'overview'}.${state}.${language}`;
      await test.step(name, async () => {
        await page.locator(`a[href="${path}"]`).first().click();
        await expect(page).toHaveURL((url) => url.pathname === path);
        await expect(page.getByRole('main').locator(content).first()).toBeVisible();
        await inspect(page, name);
        // A failing cluster has the most colours, and English has the longest words.
        if (state === 'healthy' || language !== 'en') return;
        await inspectDark(page, name);
        await inspectPhone(page, name);
      });
    }
  }
}

async function inspectClusterConsole(page: Page, state: string) {
  await page.goto(clusterConsole());
  const inspectAll = async (name: string) => {
    for (const language of LANGUAGES.toReversed()) {
      await setLanguage(page, language);
      await inspect(page, `${name}.${state}.${language}`);
    }
    if (state === 'healthy') return;
    await inspectDark(page, `${name}.${state}.en`);
    await inspectPhone(page, `${name}.${state}.en`);
  };
  await expect(page.getByLabel('Password')).toBeVisible();
  await expect(page.getByText('quorate secret show console/password')).toBeVisible();
  await inspectAll('cluster-sign-in');
  await submitPassword(page, await consolePassword());
  await expectCluster(page, state);
  await inspectAll('cluster-overview');
}

test('a healthy cluster', async ({ page, context, startConsole }) => {
  await cli('db', 'backup');
  await startConsole(labOperator()).signIn(page);
  await expectCluster(page, 'healthy');
  await inspectEveryPage(page, 'healthy');
  await page.close();
  await inspectClusterConsole(await context.newPage(), 'healthy');
});

test('markup in a log line stays text', async ({ page, startConsole }) => {
  // The journal attributes root's messages with this field to the unit.
  await onHost(
    'node1',
    'sh',
    '-c',
    'printf "OBJECT_SYSTEMD_UNIT=etcd.service\\nMESSAGE=%s\\n" "$0" | logger --journald',
    MARKUP,
  );
  await startConsole(labOperator()).signIn(page);
  await navigate(page, '/logs');
  await page.getByRole('combobox', { name: 'Hosts' }).fill('node1');
  await page.getByRole('option', { name: 'node1' }).click();
  await page.keyboard.press('Escape');
  await page.getByLabel('Component', { exact: true }).selectOption('etcd');
  await expect(page.getByRole('log')).toContainText(MARKUP);
  await expectNoInjectedElement(page);
});

// It comes after the other sign-ins at this host, because it exhausts their rate limit.
test('schemathesis finds no fault in the in-cluster console', async ({ page }) => {
  const origin = clusterConsole(VICTIM);
  await page.goto(origin);
  const signedIn = page.waitForResponse((response) => response.request().method() === 'POST');
  await submitPassword(page, await consolePassword());
  const { token } = await (await signedIn).json();
  await page.close();
  const script = fileURLToPath(new URL('../../scripts/fuzz-console', import.meta.url));
  const env = { ...process.env, CONSOLE_TOKEN: token };
  const {
    code = 0,
    stdout,
    stderr,
  } = await promisify(execFile)(script, [origin, rootCaFile()], { env }).catch((error) => error);
  expect(code, stdout + stderr).toBe(0);
});

test('a cluster with a dead host', async ({ page, context, startConsole }) => {
  await startConsole(labOperator()).signIn(page);
  await expectCluster(page, 'healthy');
  await killHost(VICTIM);
  await expect(page.locator(`[data-host=${VICTIM}]`)).toHaveAttribute('data-state', 'unreachable');
  await expect(page.locator('[data-incident][data-state=ongoing]')).toBeVisible();
  await expectCluster(page, 'degraded');
  for (const language of LANGUAGES) {
    await setLanguage(page, language);
    await expect(page.locator('[data-capability=database] h3')).toHaveText(language === 'en' ? /database/i : '数据库');
    await waitUntilSettled(page);
    await page.mouse.move(0, 0);
    await screenshot(page, `readme.${language}`, false);
  }

  await inspectEveryPage(page, 'degraded');
  await page.close();
  await inspectClusterConsole(await context.newPage(), 'degraded');
});
