import { spawn, type ChildProcessByStdio } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join, resolve } from 'node:path';
import { createInterface } from 'node:readline';
import type { Readable, Writable } from 'node:stream';

import { expect, type Page } from '@playwright/test';

import { setting } from './environment';
import { clusterState } from './page';

export interface OperatorOptions {
  /** Defaults to a file that does not exist yet. */
  file?: string;
  stateHome?: string;
}

/** A running `quorate console`. Without `stateHome` it has no pinned host keys, and so contacts no host by itself. */
export class OperatorConsole {
  readonly file: string;
  origin = '';
  private readonly home = mkdtempSync(join(tmpdir(), 'quorate-console-'));
  private readonly child: ChildProcessByStdio<Writable, Readable, Readable>;
  private readonly closed: Promise<unknown>;
  private readonly links: AsyncIterator<string>;
  private stderr = '';

  constructor({ file, stateHome }: OperatorOptions) {
    this.file = file ?? join(this.home, 'cluster.yaml');
    const env = { PATH: process.env.PATH, HOME: this.home, XDG_STATE_HOME: stateHome };
    this.child = spawn(resolve(setting('QUORATE_PROGRAM')), ['console', basename(this.file)], {
      cwd: dirname(this.file),
      env,
    });
    this.closed = once(this.child, 'close');
    this.child.stderr.on('data', (text) => (this.stderr += text));
    this.links = createInterface(this.child.stdout)[Symbol.asyncIterator]();
  }

  /** The first call returns the link that is printed at the start. Later calls press Enter for a new one. */
  async link(): Promise<string> {
    if (this.origin) this.child.stdin.write('\n');
    const { value, done } = await this.links.next();
    if (done) throw new Error(`quorate console has ended: ${this.stderr}`);
    this.origin = new URL(value).origin;
    return value;
  }

  async signIn(page: Page): Promise<void> {
    await page.goto(await this.link());
    await expect(clusterState(page)).toBeVisible();
  }

  async stop(): Promise<void> {
    this.child.kill('SIGTERM');
    await this.closed;
  }

  /** Does not wait for a run that a failed test has left behind. */
  async dispose(): Promise<void> {
    this.child.kill('SIGKILL');
    await this.closed;
    rmSync(this.home, { recursive: true, force: true });
  }
}
