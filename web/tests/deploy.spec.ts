import { readFileSync } from 'node:fs';

import {
  button,
  capability,
  clusterConsole,
  clusterFile,
  consolePassword,
  expect,
  expectCluster,
  expectQuestion,
  expectRun,
  inspect,
  inspectPhone,
  navigate,
  onHost,
  rootCaFile,
  screenshot,
  setLanguage,
  setting,
  test,
} from './support';

test('from an empty directory to a healthy cluster', async ({ page, context, playwright, startConsole }) => {
  const { ssh, networks, hosts, endpoints } = clusterFile().spec;
  const operator = startConsole({ stateHome: setting('CONSOLE_STATE_HOME') });
  await operator.signIn(page);

  await test.step('design', async () => {
    await page.getByRole('link', { name: 'Design a cluster' }).click();
    await page.locator('[data-template=three-node]').getByRole('button').click();
    await page.getByLabel('SSH key file').fill(ssh.keyFile);
    await page.getByLabel('Address range (CIDR)').fill(networks[0]!.cidr);
    for (const { name, address } of hosts) {
      await page
        .getByRole('group', { name: `Host ${name}` })
        .getByLabel('Address')
        .fill(address);
    }
    for (const { name, vip } of endpoints) await page.getByLabel(`Virtual IP of ${name}`).fill(vip);
    await page.getByRole('switch', { name: 'Serve a read-only console' }).press('Space');
    await button(page, 'Save and deploy').click();
  });

  await test.step('confirm the host keys', async () => {
    await expectQuestion(page, 'hostKeys');
    expect(readFileSync(operator.file, 'utf8')).toContain('console: {}');
    for (const { name } of hosts) {
      const actual = await onHost(name, 'ssh-keygen', '-lf', '/etc/ssh/ssh_host_ed25519_key.pub');
      await expect(page.getByRole('row', { name })).toContainText(actual.split(' ')[1]!);
    }
    await screenshot(page, 'deploy-host-keys');
    await button(page, 'Trust these keys').click();
  });

  await expectQuestion(page, 'confirm');
  await page.close();
  await test.step('resume in a new tab, confirm the plan, and close that tab too', async () => {
    const tab = await context.newPage();
    await tab.goto(operator.origin);
    await tab.getByRole('link', { name: 'Open the run' }).click();
    const plan = tab.getByRole('region', { name: 'Plan' });
    await plan.getByRole('button', { name: /^names in \/etc\/hosts/ }).click();
    await plan.getByRole('button', { name: /^node1/ }).click();
    await plan.getByRole('button', { name: 'Show the diff' }).click();
    await expect(plan.getByRole('region', { name: /^Diff of/ })).toContainText(`+${hosts[1]!.address}`);
    await expect(plan.getByRole('button', { name: /^node1/ })).toContainText('Configure');
    await expect(tab).toHaveTitle(/^Waiting/);
    await screenshot(tab, 'deploy-plan');
    await Promise.all([tab.waitForResponse(/\/answer$/), button(tab, 'Confirm').click()]);
    await tab.close();
  });

  const tab = await context.newPage();
  await test.step('follow the run in a new tab', async () => {
    // The list has the run even if it ends before a slow browser has opened the tab.
    await tab.goto(`${operator.origin}/operate`);
    await tab.getByRole('table', { name: 'Runs' }).getByRole('link', { name: 'Deploy or apply changes' }).click();
    await expect(tab.getByRole('progressbar', { name: 'Progress' })).toBeVisible();
    await screenshot(tab, 'deploy-running');
    await expectRun(tab, 'succeeded');
    await expect(tab.getByText(/^(\d+) of \1 steps done$/)).toBeVisible();
    await expect(tab.getByRole('link', { name: clusterConsole() })).toHaveAttribute('href', clusterConsole());
    await expect(tab.getByRole('link', { name: 'Connect an application' })).toHaveAttribute('href', '/connect');
    await expect(tab).not.toHaveTitle(/^Waiting/);
    await screenshot(tab, 'deploy-done');
  });

  await tab.getByRole('link', { name: 'Open the overview' }).click();
  await expectCluster(tab, 'healthy');
  await expect(tab.getByText('Any one host can fail without an outage.')).toBeVisible();
  await expect(capability(tab, 'database')).toHaveAttribute('data-tolerance', '1');
  await expect(tab.locator('[data-host][data-state=healthy]')).toHaveCount(3);

  const password = await test.step('connect an application', async () => {
    await navigate(tab, '/connect');
    const schema = tab.locator('[data-schema=platform]');
    const { vip } = endpoints.find(({ name }) => name === 'database')!;
    await expect(schema).toContainText(`mysql://platform:PASSWORD@${vip}:3306/platform`);
    await inspect(tab, 'connect.en');

    const revealed = tab.waitForResponse(/\/api\/connection\/password$/);
    await schema.getByRole('button', { name: 'Show' }).click();
    expect((await revealed).headers()['cache-control']).toBe('no-store');
    const shown = await schema.locator('[data-password=shown]').innerText();
    const command = await schema.getByText(/^mysql -h/).innerText();
    expect(await onHost('node1', 'sh', '-c', `${command}"$0" -Ne 'SELECT DATABASE()'`, shown)).toContain('platform');
    await schema.getByRole('button', { name: 'Hide' }).click();
    await expect(tab.getByRole('main')).not.toContainText(shown);

    const [file] = await Promise.all([tab.waitForEvent('download'), button(tab, 'Download root-ca.crt').click()]);
    expect(readFileSync(await file.path(), 'utf8')).toBe(readFileSync(rootCaFile(), 'utf8'));
    await setLanguage(tab, 'zh-CN');
    await inspectPhone(tab, 'connect.zh-CN');
    await tab.close();
    return shown;
  });

  await test.step('the read-only console reveals no password', async () => {
    // pages.spec verifies this console's certificate.
    const hosted = await playwright.request.newContext({ baseURL: clusterConsole(), ignoreHTTPSErrors: true });
    const signedIn = await hosted.post('/api/session', { data: { secret: await consolePassword() } });
    const headers = { Authorization: `Bearer ${(await signedIn.json()).token}` };
    expect((await hosted.get('/api/session', { headers })).status()).toBe(200);
    const response = await hosted.post('/api/connection/password', { headers, data: { name: 'platform' } });
    expect(response.status()).toBe(404);
    expect(await response.text()).not.toContain(password);
  });
});
