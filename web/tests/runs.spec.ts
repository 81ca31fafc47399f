// The page of a run that fails. The cluster file has a backup directory that does not exist, and is not applied yet.

import { appendFileSync } from 'node:fs';

import { button, cli, expect, expectQuestion, expectRun, inspect, labOperator, navigate, test } from './support';

const SERVICE = `  services:
    - name: broken
      hosts: [node1]
      run:
        command: [/bin/sh, -c, 'echo starting; echo git not found | tr a-z A-Z; exit 1']
        env: { DB_PASSWORD: planted-password }
      health: { port: 8080 }
`;

test('the plan starts with the diff of the file, and the result shows the log of a service once', async ({
  page,
  startConsole,
}) => {
  appendFileSync(labOperator().file, SERVICE);
  await startConsole(labOperator()).signIn(page);
  await navigate(page, '/operate');
  await button(page, 'Deploy or apply changes').click();
  await page.getByRole('dialog').locator('button[type=submit]').click();

  await expectQuestion(page, 'confirm');
  await expect(page).toHaveTitle(/^Waiting/);
  const diff = page.getByRole('region', { name: 'Diff of the cluster file' });
  await expect(diff).toContainText('- name: broken');
  await expect(diff).not.toContainText('planted-password');
  await expect(page.locator('[data-code=plan-backup-missing]').getByLabel('Warning')).toBeVisible();
  await page.getByRole('searchbox', { name: 'Filter steps' }).fill('broken');
  await page.getByRole('button', { name: /^services/ }).click();
  await expect(page.getByRole('button', { name: /^node1 · Start quorate-service-broken/ })).toBeVisible();
  await inspect(page, 'run-plan');
  const confirmedMs = Date.now();
  await button(page, 'Confirm').click();

  await expectRun(page, 'failed');
  await expect(page).not.toHaveTitle(/^Waiting/);
  await inspect(page, 'run-failed');
  await expect(page.getByText(/GIT NOT FOUND/)).toHaveCount(1);
  await expect(page.locator('[data-pinned] pre')).toContainText('GIT NOT FOUND');

  const revision = async () => JSON.parse(await cli('config', 'revisions', '--json')).revisions[0];
  await expect.poll(revision).toMatchObject({ outcome: 'failed' });
  // The margin is for the estimate of the hosts' clocks.
  expect((await revision()).author.atMs).toBeGreaterThan(confirmedMs - 1000);
});
