// The console without hosts.

import { appendFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs';

import type { Page } from '@playwright/test';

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
