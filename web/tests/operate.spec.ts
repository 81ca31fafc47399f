// Operations on a replicated database with backups. The tests share the lab, and each leaves the cluster healthy.

import type { Page } from '@playwright/test';

import {
  button,
  expect,
  expectCluster,
  expectQuestion,
  expectRun,
  inspect,
  inspectDark,
  inspectPhone,
  labOperator,
  navigate,
  onHost,
  SLOW,
  test,
} from './support';

test.describe.configure({ mode: 'serial' });

test.beforeEach(async ({ page, startConsole }) => {
  await startConsole(labOperator()).signIn(page);
  await expectCluster(page, 'healthy');
});

async function openForm(page: Page, title: string, ...choices: string[]) {
  await navigate(page, '/operate');
  await button(page, title).click();
  const form = page.getByRole('dialog', { name: title });
  for (const name of choices) await form.getByRole('checkbox', { name, exact: true }).check();
  return form;
}

/** Submits the open form, once it shows the equivalent command. */
async function start(page: Page, command: string) {
  const form = page.getByRole('dialog');
  await expect(form.getByRole('group', { name: 'Equivalent command' }).locator('code')).toHaveText(command);
  await form.locator('button[type=submit]').click();
  await expect(page).toHaveURL(/\/runs\/\d+$/);
}

async function expectInTimeline(page: Page, ...commands: string[]) {
  await navigate(page, '/incidents');
  for (const command of commands) {
    await expect(page.locator('[data-kind=actionEnded]').filter({ hasText: command }).first()).toContainText(
      'succeeded',
    );
  }
}

async function primary(page: Page): Promise<string> {
  await navigate(page, '/topology');
  return page.locator('[data-role=primary] a').innerText();
}

async function confirmDrill(page: Page) {
  await expectQuestion(page, 'confirmDangerous');
  await expect(page).toHaveTitle(/^Waiting/);
  await expect(button(page, 'Confirm and proceed')).toBeDisabled();
  await page.getByRole('checkbox', { name: 'I understand' }).check();
  await button(page, 'Confirm and proceed').click();
}

test('the guard refuses maintenance of a second host', async ({ page }) => {
  await openForm(page, 'Enter maintenance', 'node3');
  await inspect(page, 'maintenance-form');
  await start(page, 'quorate maintenance enter node3');
  await expectRun(page, 'succeeded');
  await navigate(page, '/topology');
  await expect(page.locator('[data-host=node3]')).toHaveAttribute('data-state', 'maintenance');

  await openForm(page, 'Enter maintenance', 'node2');
  await start(page, 'quorate maintenance enter node2');
  await expectRun(page, 'failed');
  await expect(page.getByRole('main')).toContainText(/cannot stop these hosts.*node3 counts as stopped/);
  await expect(page.getByText('No changes were made.')).toBeVisible();
  await inspect(page, 'maintenance-refused');

  await openForm(page, 'Exit maintenance', 'node3');
  await start(page, 'quorate maintenance exit node3');
  await expectRun(page, 'succeeded');
  await navigate(page, '/topology');
  await expect(page.locator('[data-host][data-state=healthy]')).toHaveCount(3, SLOW);
  await expectInTimeline(page, 'quorate maintenance enter node3', 'quorate maintenance exit node3');
});

test('a backup is restored under a new name', async ({ page }) => {
  const host = await primary(page);
  const sql = (statement: string) => onHost(host, 'mariadb', '-NBe', statement);
  await sql("CREATE TABLE platform.notes (id SERIAL, text TEXT); INSERT INTO platform.notes (text) VALUES ('kept')");
  await openForm(page, 'Back up now');
  await start(page, 'quorate backup create db');
  await expectRun(page, 'succeeded');
  await sql('DELETE FROM platform.notes');

  await navigate(page, '/backups');
  const backup = page.locator('[data-backup]').filter({ hasText: 'Database' }).first();
  await expect(backup).toContainText('Verified');
  const id = await backup.getAttribute('data-backup');
  await button(page, `Restore ${id}`).click();
  await page.getByRole('radio', { name: 'Restore under a new name' }).check();
  const schema = page.getByRole('combobox', { name: 'Schema', exact: true });
  await schema.fill('platform');
  await schema.press('Enter');
  await page.getByLabel('New schema name').fill('copy');
  await inspect(page, 'restore-form');
  await start(page, `quorate backup restore db ${id} --schema platform --as copy`);
  await expectQuestion(page, 'confirm');
  await button(page, 'Confirm').click();
  await expectRun(page, 'succeeded');
  await inspect(page, 'restore-done');
  expect(await sql('SELECT text FROM copy.notes')).toBe('kept');
  await expectInTimeline(page, 'quorate backup create db', `quorate backup restore db ${id}`);
});

test('a switchover moves the primary', async ({ page }) => {
  const target = (await primary(page)) === 'node2' ? 'node1' : 'node2';
  const form = await openForm(page, 'Database switchover');
  await form.getByLabel('New primary').selectOption(target);
  await start(page, `quorate db switchover --to ${target}`);
  await expectRun(page, 'succeeded');
  await expect.poll(() => primary(page)).toBe(target);
  expect(await onHost(target, 'mariadb', '-NBe', 'SELECT @@read_only')).toMatch(/^(0|OFF)$/);
  await expectInTimeline(page, `quorate db switchover --to ${target}`);
});

test('a drill shows the predicted and the observed result', async ({ page }) => {
  const [fault, command] = ['stop etcd node3', "quorate drill --fault 'stop etcd node3'"];
  await openForm(page, 'Failover drill', fault);
  await start(page, command);
  const cells = page.getByRole('table', { name: fault }).getByRole('row', { name: 'etcd' }).getByRole('cell');
  await expectQuestion(page, 'confirmDangerous');
  await expect(cells).toHaveText(['available', '—', '—']);
  await inspect(page, 'drill-predicted');
  await confirmDrill(page);
  await expectRun(page, 'succeeded');
  await expect(cells).toHaveText(['available', 'available', /./]);
  await expect(page.getByText(/^Acknowledged writes: [1-9][\d,]*, lost: 0$/)).toBeVisible();
  await inspect(page, 'drill-observed');
  await inspectDark(page, 'drill-observed');
  await inspectPhone(page, 'drill-observed');
  await expectInTimeline(page, command);
});

test('Stop ends a drill early and clears its fault', async ({ page }) => {
  const faults = ['stop etcd node1', 'stop etcd node2', 'stop etcd node3'];
  await openForm(page, 'Failover drill', ...faults);
  await start(page, `quorate drill ${faults.map((fault) => `--fault '${fault}'`).join(' ')}`);
  await confirmDrill(page);
  const trials = page.getByRole('region', { name: 'Predicted and observed' });
  await expect(trials.locator('[data-state=running]')).toBeVisible(SLOW);
  await button(page, 'Stop').click();
  await button(page, 'Stop the run').click();
  await expectRun(page, 'cancelled');
  expect(await trials.locator('[data-state=done]').count()).toBeLessThan(faults.length);
  await inspect(page, 'drill-stopped');
  for (const host of ['node1', 'node2', 'node3']) {
    expect(await onHost(host, 'systemctl', 'is-active', 'etcd')).toBe('active');
  }
  await expectCluster(page, 'healthy');
});
