import { expect, test } from 'vitest';

import type { Block, RunState, RunView, StepState } from '../../api/types';
import { currentStage } from './stage';

const named = (id: string) => ({ id, title: id });
const message = (code: string) => ({ code, text: code, commands: [] });
const plan = (state: StepState): Block => ({
  type: 'plan',
  remarks: [],
  steps: [{ id: 'a', name: 'a', component: named('etcd'), host: 'node1', disruptive: false, state, changes: [] }],
});

test.each<[string, RunState, Partial<RunView>]>([
  ['hostKeys', 'running', { blocks: [{ type: 'message', tone: 'warning', message: message('file-warning') }] }],
  ['hostKeys', 'failed', { errors: [message('ssh-host-key-changed')] }],
  ['preflight', 'running', { phases: [named('run')] }],
  ['preflight', 'failed', { errors: [message('hosts-not-ready')] }],
  ['plan', 'waiting', { phases: [named('run')], blocks: [plan('pending')] }],
  ['plan', 'cancelled', { blocks: [plan('pending')] }],
  ['deploy', 'running', { phases: [named('execute')], blocks: [plan('pending')] }],
  ['deploy', 'failed', { blocks: [plan('failed')] }],
  ['handover', 'succeeded', { blocks: [plan('done')] }],
])('the stage is %s in a %s run', (stage, state, parts) => {
  const summary = { id: 1, operation: { type: 'apply' as const }, command: 'quorate apply', state, startedMs: 0 };
  expect(currentStage({ summary, stopping: false, phases: [], blocks: [], reasons: [], errors: [], ...parts })).toBe(
    stage,
  );
});
