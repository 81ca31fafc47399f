// The console without hosts.

import { appendFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs';

import type { Page } from '@playwright/test';
import { parse } from 'yaml';

import {
  button,
  capability,
  clusterState,
  expect,
  expectNoInjectedElement,
  inspect,
  inspectDark,
  inspectPhone,
  MARKUP,
  navigate,
  screenshot,
  setLanguage,
  test,
} from './support';

const EXAMPLE = readFileSync(new URL('../../examples/three-node.yaml', import.meta.url), 'utf8');

const hostField = (page: Page, host: string, label: string) =>
  page.getByRole('group', { name: `Host ${host}` }).getByLabel(label, { exact: true });

async function save(page: Page) {
  await button(page, 'Save').click();
  await expect(page.getByText('Saved', { exact: true })).toBeVisible();
}

test('a link signs in once and leaves no trace in the URL', async ({ page, context, startConsole }) => {
  const operator = startConsole();
  const link = await operator.link();
  await page.goto(link);
  await expect(page.getByText('Start by designing a cluster')).toBeVisible();
  await expect(page).toHaveURL(`${operator.origin}/`);

  await button(page, 'Sign out').click();
  await expect(page.getByText('This console uses one-time sign-in links')).toBeVisible();
  const second = await context.newPage();
  await second.goto(link);
  await expect(second.getByRole('alert')).toContainText('Sign-in failed');
  await expect(second).toHaveURL(`${operator.origin}/`);
  await inspect(second, 'used-link');
  await operator.signIn(second);
});

test('a template is edited with live results, and saved with its comments', async ({ page, startConsole }) => {
  const operator = startConsole();
  await operator.signIn(page);
  await page.getByRole('link', { name: 'Design a cluster' }).click();
  const template = page.locator('[data-template=three-node]');
  await expect(template).toBeVisible();
  await inspect(page, 'templates');
  await template.getByRole('button').click();

  const analysis = page.getByRole('region', { name: 'Analysis' });
  const singlePoints = analysis.getByRole('region', { name: 'Single points of failure' });
  await expect(capability(page, 'database')).toHaveAttribute('data-tolerance', '1');
  await expect(singlePoints).toContainText('None.');
  await expect(analysis.locator('[data-host]')).toHaveCount(3);
  await expect(clusterState(page)).toHaveText('Not saved yet');

  const address = hostField(page, 'node2', 'Address');
  await address.fill(MARKUP);
  await expect(analysis.getByRole('list', { name: '1 problem' })).toContainText(MARKUP);
  await expect(address).toHaveAttribute('aria-invalid', 'true');
  await expect(analysis.getByText('Outdated', { exact: true })).toBeVisible();
  await expectNoInjectedElement(page);
  await inspect(page, 'design-error');

  await address.fill('10.88.0.22');
  await hostField(page, 'node2', 'Rack').fill('a');
  await expect(singlePoints).toContainText('rack a');
  await expect(singlePoints).toContainText(/Its failure takes down:.*database/);

  expect(existsSync(operator.file)).toBe(false);
  await save(page);
  expect(readFileSync(operator.file, 'utf8')).toBe(
    EXAMPLE.replace('10.88.0.12', '10.88.0.22').replace('rack: b', 'rack: a'),
  );

  await inspectDark(page, 'design-draft');
  await inspectPhone(page, 'design-draft');
  await page.getByRole('tab', { name: 'YAML' }).click();
  await expect(page.getByRole('textbox', { name: 'Cluster file' })).toContainText(
    '# Three hosts that each have all roles',
  );
  await setLanguage(page, 'zh-CN');
  await expect(capability(page, 'database')).toContainText('数据库');
  await inspect(page, 'design-yaml.zh-CN');
});

test('the database, backups and notifications are set up in the form', async ({ page, startConsole }) => {
  const operator = startConsole();
  const anchored = EXAMPLE.replace('roles: [', 'roles: &all [').replaceAll(/roles: \[.*?]/g, 'roles: *all');
  writeFileSync(operator.file, anchored.replaceAll('\n', '\r\n'));
  await operator.signIn(page);
  await navigate(page, '/design');
  const analysis = page.getByRole('region', { name: 'Analysis' });
  await expect(analysis).toContainText('the database is not backed up');
  await expect(hostField(page, 'node2', 'gateway')).toBeChecked();

  await page.getByLabel('Database mode').selectOption('replication');
  await button(page, 'Add schema').click();
  await page.keyboard.type('shop\n');
  await page.getByRole('switch', { name: 'Back up the database' }).press('Space');
  await expect(page.getByLabel('Backup directory')).toHaveAttribute('aria-invalid', 'true');
  await page.getByLabel('Backup target').selectOption('s3');
  await page.getByLabel('S3 URL').fill('https://s3.example.com');
  await page.getByLabel('Bucket').fill('backups');
  await page.getByLabel('Secret key: read from').selectOption('file');
  await page.getByLabel('Secret key: file path').fill('~/s3-secret');
  await page.getByLabel('Schedule (UTC)').fill('every 6h');
  await page.getByLabel('Daily backups to keep').fill('14');

  await page.getByRole('switch', { name: 'DingTalk' }).press('Space');
  const variable = page.getByLabel('URL: variable name');
  await variable.fill('https://example.com/send?token=hunter2');
  await button(page, 'Save').click();
  await expect(page.getByText('not the secret itself')).toBeVisible();
  expect(await page.evaluate(() => JSON.stringify([{ ...localStorage }, { ...sessionStorage }]))).not.toContain(
    'hunter2',
  );
  await variable.fill('BOT_URL');
  await page.getByRole('switch', { name: 'Email' }).press('Space');
  await page.getByLabel('SMTP server').fill('smtp.example.com');
  await page.getByLabel('Sender').fill('cluster@example.com');
  await page.getByLabel('Recipients').fill('a@example.com, b@example.com');
  await save(page);
  await expect(analysis).toContainText('The file is valid');
  await expect(analysis).not.toContainText('not backed up');

  const saved = readFileSync(operator.file, 'utf8');
  const { database, notify } = parse(saved).spec;
  const keys = { accessKeyFrom: { env: 'S3_ACCESS_KEY' }, secretKeyFrom: { file: '~/s3-secret' } };
  const s3 = { endpoint: 'https://s3.example.com', bucket: 'backups', ...keys };
  expect(database).toEqual({
    replication: {},
    schemas: [{ name: 'platform' }, { name: 'shop' }],
    backup: { to: { s3 }, schedule: 'every 6h', keep: { daily: 14 } },
  });
  expect(notify).toEqual({
    dingtalk: { urlFrom: { env: 'BOT_URL' } },
    email: { server: 'smtp.example.com', from: 'cluster@example.com', to: ['a@example.com', 'b@example.com'] },
  });
  expect(saved).not.toMatch(/[^\r]\n/);
  expect(saved.match(/#.*/g)).toEqual(EXAMPLE.match(/#.*/g));
  for (const language of ['en', 'zh-CN'] as const) {
    await setLanguage(page, language);
    await inspect(page, `design-forms.${language}`);
    await inspectPhone(page, `design-forms.${language}`);
  }
});

test('the editor completes keys and values, and cuts off no line', async ({ page, startConsole }) => {
  const operator = startConsole();
  writeFileSync(
    operator.file,
    `${EXAMPLE}  services: [{ name: web, role: control, capability: control }, { name: cron, hosts: [node1], capability: control }]\n`,
  );
  await page.setViewportSize({ width: 1366, height: 768 });
  await operator.signIn(page);
  await navigate(page, '/design');
  await expect(capability(page, '"control/web"')).toHaveAttribute('data-tolerance', '2');
  await expect(capability(page, '"control/cron"')).toHaveAttribute('data-tolerance', '0');
  await Promise.all([page.waitForResponse(/\/api\/schema$/), page.getByRole('tab', { name: 'YAML' }).click()]);
  expect(await page.locator('.cm-scroller').evaluate((it) => it.scrollWidth - it.clientWidth)).toBe(0);
  await screenshot(page, 'design-yaml.en', false);

  const editor = page.getByRole('textbox', { name: 'Cluster file' });
  const description = page.locator('.cm-completionInfo');
  await editor.press('Control+End');
  await page.keyboard.type('  firew');
  await expect(description).toContainText('Default:');
  await screenshot(page, 'design-completion.en', false);
  await page.getByRole('option', { name: 'firewall' }).click();
  await page.keyboard.type('m');
  await page.getByRole('option', { name: 'managed' }).click();
  await save(page);
  expect(readFileSync(operator.file, 'utf8')).toMatch(/\n {2}firewall: managed$/);

  await Promise.all([page.waitForResponse(/\/api\/schema$/), setLanguage(page, 'zh-CN')]);
  await page.getByRole('textbox', { name: '集群文件' }).press('Control+End');
  await page.keyboard.type('\nnoti');
  await expect(description).toContainText('通知');
  await screenshot(page, 'design-completion.zh-CN', false);
});

test('saving does not overwrite an edit made elsewhere', async ({ page, startConsole }) => {
  const operator = startConsole();
  writeFileSync(operator.file, EXAMPLE);
  await operator.signIn(page);
  await navigate(page, '/design');
  await page.getByLabel('Cluster name').fill('mine');
  await expect(page.getByText('Unsaved changes')).toBeVisible();

  const comment = `# ${MARKUP}\n`;
  appendFileSync(operator.file, comment);
  await button(page, 'Save').click();
  const conflict = page.getByRole('dialog', { name: 'The file has changed on disk' });
  await expect(conflict).toContainText(MARKUP);
  await expectNoInjectedElement(page);
  expect(readFileSync(operator.file, 'utf8')).toBe(EXAMPLE + comment);
  await inspect(page, 'design-conflict');

  await button(page, 'Load the disk version').click();
  await expect(page.getByLabel('Cluster name')).toHaveValue('demo');
  await page.getByLabel('Cluster name').fill('mine');
  await expect(page.getByText('Unsaved changes')).toBeVisible();
  await save(page);
  expect(readFileSync(operator.file, 'utf8')).toBe(EXAMPLE.replace('name: demo', 'name: mine') + comment);
});

test('what-if is operated by keyboard, and the page notices that the console has stopped', async ({
  page,
  startConsole,
}) => {
  const operator = startConsole();
  writeFileSync(operator.file, EXAMPLE.replace('rack: b', 'rack: a'));
  await operator.signIn(page);
  await navigate(page, '/what-if');
  const database = capability(page, 'database');
  await expect(database).toHaveAttribute('data-tolerance', '1');

  const toggle = (name: string) => page.getByRole('button', { name: new RegExp(`^${name} `) });
  const press = async (...keys: string[]) => {
    for (const key of keys) await page.keyboard.press(key);
  };
  await press('Tab');
  await expect(toggle('rack a')).toBeFocused();
  await press('Tab', 'Space');
  await expect(toggle('node1')).toHaveAttribute('aria-pressed', 'true');
  await expect(page.getByText('Without node1, all capabilities would still work')).toBeVisible();
  await expect(database).toHaveAttribute('data-tolerance', '0');

  await press('Shift+Tab', 'Enter');
  await expect(toggle('node2')).toHaveAttribute('aria-pressed', 'true');
  await expect(database).toHaveAttribute('data-state', 'down');
  await expect(capability(page, 'ingress')).toHaveAttribute('data-state', 'works');
  await expect(page.getByText('quorate survive --without node1,node2')).toBeVisible();
  await inspect(page, 'what-if-outage');

  await operator.stop();
  await expect(clusterState(page)).toHaveText('Disconnected');
  await expect(page.locator('main [data-state=lost]')).toContainText('Check that quorate console is still running');
});
