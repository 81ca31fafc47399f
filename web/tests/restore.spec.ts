// Recovery from a DROP TABLE in the console alone, east and west of UTC. The service `shop` uses the schema `platform`.

import { setTimeout as sleep } from 'node:timers/promises';

import type { Page } from '@playwright/test';

import {
  button,
  cli,
  expect,
  expectCluster,
  expectQuestion,
  expectRun,
  inspect,
  inspectPhone,
  labOperator,
  navigate,
  onHost,
  screenshot,
  setLanguage,
  SLOW,
  test,
} from './support';

test.describe.configure({ mode: 'serial' });

const HOUR_MS = 3_600_000;
/** The dialog scrolls inside a smaller window, and a picture would show only a part of it. */
const TALL = 1500;

const dialog = (page: Page) => page.getByRole('dialog');
const command = (page: Page) => dialog(page).getByRole('group', { name: 'Equivalent command' }).locator('code');
const submit = (page: Page) => dialog(page).locator('button[type=submit]');
const wallClock = (ms: number, hours: number) => new Date(ms + hours * HOUR_MS).toJSON().slice(0, 19).replace('T', ' ');

async function primary(page: Page): Promise<string> {
  await navigate(page, '/topology');
  return page.locator('[data-role=primary] a').innerText();
}

const sql = (host: string, statements: string) => onHost(host, 'mariadb', 'platform', '-NBe', statements);
const rows = async (page: Page, table: string) => sql(await primary(page), `SELECT GROUP_CONCAT(text) FROM ${table}`);
const insert = (table: string, text: string) => `INSERT INTO ${table} (text) VALUES ('${text}');`;
const create = (table: string) => `CREATE TABLE ${table} (id SERIAL, text TEXT); ${insert(table, 'old')}`;

async function expectService(state: string) {
  for (const host of ['node2', 'node3']) {
    expect(await onHost(host, 'systemctl', 'show', '-P', 'ActiveState', 'quorate-service-shop')).toBe(state);
  }
}

async function openRestore(page: Page, target: string) {
  await navigate(page, '/operate');
  await page.locator('[data-operation=restore] button').click();
  await dialog(page).locator('select').first().selectOption(target);
}

async function replaceTable(page: Page, table: string) {
  await page.getByRole('radio', { name: 'Replace the live data' }).check();
  await page.getByRole('radio', { name: 'Single tables' }).check();
  await page.getByRole('combobox', { name: 'Tables' }).fill(table);
  await page.keyboard.press('Enter');
}

/** Confirms the question that contains `text`. */
async function confirm(page: Page, text: string | RegExp) {
  const question = page.locator('[data-question]').filter({ hasText: text });
  const end = page.locator('[data-run-state]:not([data-run-state=running], [data-run-state=waiting])');
  await expect(question.or(end)).toBeVisible(SLOW);
  expect(await question.isVisible(), await page.getByRole('main').innerText()).toBe(true);
  for (const understood of await question.getByRole('checkbox').all()) await understood.check();
  await question.locator('button[type=submit]').click();
}

async function pictures(page: Page, name: string) {
  const size = page.viewportSize()!;
  for (const [suffix, width] of [['', size.width] as const, ['.phone', 375] as const]) {
    await page.setViewportSize({ width, height: TALL });
    await screenshot(page, name + suffix, false);
    expect(await dialog(page).evaluate((it) => it.scrollWidth - it.clientWidth)).toBe(0);
  }
  await page.setViewportSize(size);
}

test.beforeEach(async ({ page, startConsole }) => {
  await startConsole(labOperator()).signIn(page);
  await expectCluster(page, 'healthy');
});

test.describe('in UTC+8', () => {
  test.use({ timezoneId: 'Asia/Shanghai' });

  test('a dropped table is found, and restored to just before the DROP', async ({ page }) => {
    const host = await primary(page);
    await sql(host, create('orders') + create('invoices') + create('visits'));
    await cli('db', 'backup');
    // No time can separate the last row from the DROP, because both are in the same second.
    await sql(host, `SET timestamp = UNIX_TIMESTAMP(); ${insert('orders', 'last')} DROP TABLE orders`);
    await sql(host, insert('visits', 'later'));
    // The latest backup lacks the table.
    await cli('db', 'backup');

    await setLanguage(page, 'zh-CN');
    await openRestore(page, 'statement');
    await button(page, '查找').click();
    await page.getByRole('radio', { name: 'DROP TABLE' }).check(SLOW);
    await page.getByRole('radio', { name: '替换线上数据' }).check();
    await expect(dialog(page).locator('code')).toContainText('--replace');
    await pictures(page, 'restore-search.zh-CN');
    await button(page, '取消').click();
    await setLanguage(page, 'en');

    await openRestore(page, 'statement');
    await expect(submit(page)).toBeDisabled();
    await page.getByLabel('In table').fill('orders');
    await page.keyboard.press('Enter');
    await page.getByRole('radio', { name: 'DROP TABLE `platform`.`orders`' }).check(SLOW);
    await expect(page.locator('[data-echo]')).toHaveText(/ UTC\+8 = .* UTC · .* ago$/);
    await page.getByRole('radio', { name: 'Replace the live data' }).check();
    await expect(page.locator('[data-service=shop]')).toContainText('Healthy');
    await expect(command(page)).toHaveText(
      /^quorate service stop shop && quorate backup restore db (?!latest)\S+ --until [\d,-]+ --table platform.orders --replace && quorate service start shop$/,
    );
    await inspect(page, 'restore-search');
    await pictures(page, 'restore-search');
    await submit(page).click();

    await expectQuestion(page, 'confirmDangerous');
    await expectService('active');
    await inspectPhone(page, 'restore-question');
    await confirm(page, /discards the last (minute|\d minutes) of writes to platform.orders/);
    await confirm(page, /Stop.*shop/);
    await expect(page.locator('[data-question]')).toContainText(/Start.*shop/, SLOW);
    await expectService('inactive');
    await confirm(page, /Start.*shop/);
    await expectRun(page, 'succeeded');
    await screenshot(page, 'restore-finished');
    await expectService('active');
    expect([await rows(page, 'orders'), await rows(page, 'visits')]).toEqual(['old,last', 'old,later']);
  });
});

test.describe('in UTC-5', () => {
  // It has no daylight saving time, so the offset does not depend on the date of the test.
  test.use({ timezoneId: 'America/Bogota' });

  test('a dropped table is restored to a typed local time', async ({ page }) => {
    const host = await primary(page);
    await sql(host, insert('invoices', 'last'));
    await sleep(2000);
    await sql(host, `DROP TABLE invoices; ${insert('visits', 'latest')}`);

    await openRestore(page, 'statement');
    await page.getByLabel('In table').fill('invoices');
    await button(page, 'Search').click();
    const found = page.getByRole('radiogroup', { name: 'Statements' }).locator('time').first();
    const ms = Date.parse((await found.getAttribute('datetime', SLOW))!);
    await expect(found).toHaveText(`${wallClock(ms, -5)} UTC-5`);

    await page.getByLabel('Recover to').selectOption('time');
    await replaceTable(page, 'platform.invoices');
    const time = page.getByLabel('Local time (America/Bogota, UTC-5)');
    await time.fill(wallClock(ms, 0));
    await expect(dialog(page)).toContainText('This time is in the future');
    await expect(submit(page)).toBeDisabled();
    await time.fill(wallClock(ms, -5));
    await expect(page.locator('[data-echo]')).toContainText(`${wallClock(ms, -5)} UTC-5 = ${wallClock(ms, 0)} UTC`);
    await expect(command(page)).toContainText(`latest --until ${wallClock(ms, 0).replace(' ', 'T')}Z --table`);
    await pictures(page, 'restore-time');
    await submit(page).click();
    await confirm(page, `every change since ${wallClock(ms, 0)} UTC`);
    await confirm(page, /Stop.*shop/);
    await confirm(page, /Start.*shop/);
    await expectRun(page, 'succeeded');
    await expectService('active');
    expect([await rows(page, 'invoices'), await rows(page, 'visits')]).toEqual(['old,last', 'old,later,latest']);
  });
});

test.describe('with daylight saving time', () => {
  test.use({ timezoneId: 'America/New_York' });

  test('the forms explain a time or a name that cannot be used', async ({ page }) => {
    await openRestore(page, 'time');
    await page.getByLabel('Local time').fill('2025-03-09 02:30');
    await expect(dialog(page)).toContainText('does not exist');
    await page.getByLabel('Local time').fill('2025-11-02 01:30');
    await expect(submit(page)).toBeDisabled();
    await screenshot(page, 'restore-ambiguous');
    await button(page, '2025-11-02 01:30:00 UTC-5').click();
    await expect(command(page)).toHaveText('quorate backup verify db latest --until 2025-11-02T06:30:00Z');
    await button(page, 'Cancel').click();

    await button(page, 'Replace a host').click();
    const name = page.getByLabel('Name of the new host');
    await name.fill('Node_4');
    await expect(name).toHaveAccessibleDescription(/lower-case letters, digits and hyphens/);
  });
});

test('after a failed restore, the service stays stopped until it is started on its page', async ({ page }) => {
  // Only the replay finds that a table does not exist at the recovery target.
  await openRestore(page, 'latest');
  await replaceTable(page, 'platform.missing');
  await submit(page).click();
  await confirm(page, 'discards the last');
  await confirm(page, /Stop.*shop/);
  await expectRun(page, 'failed');
  await expect(page.locator('[data-code=restore-services-stay-stopped]')).toBeVisible();
  await expect(button(page, 'Start services')).toBeVisible();
  await screenshot(page, 'restore-failed');
  await expectService('inactive');

  for (const [action, question] of [['Start', /Start.*shop/] as const, ['Restart', /Restart.*shop/] as const]) {
    await navigate(page, '/components');
    await page.locator('[data-component="service/shop"] a').first().click();
    await expect(button(page, action)).toBeVisible();
    await screenshot(page, `service-${action.toLowerCase()}`);
    await button(page, action).click();
    await expect(command(page)).toHaveText(`quorate service ${action.toLowerCase()} shop`);
    await submit(page).click();
    await confirm(page, question);
    await expectRun(page, 'succeeded');
    await expectService('active');
  }
});
