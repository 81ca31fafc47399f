// How far a deployment has come.

import { Check, Minus, X } from 'lucide-react';
import { useTranslation } from 'react-i18next';

import type { RunView } from '../../api/types';
import { useChoices } from '../operate/queries';
import { isActive } from './queries';
import classes from './runs.module.css';

const STAGES = ['hostKeys', 'preflight', 'plan', 'deploy', 'handover'] as const;
type Stage = (typeof STAGES)[number];
const ICONS = { done: Check, failed: X, skipped: Minus, running: undefined, pending: undefined };

function currentStage({ summary, blocks, phases, question }: RunView): Stage {
  if (summary.state === 'succeeded' || summary.state === 'degraded') return 'handover';
  const plans = blocks.filter((block) => block.type === 'plan');
  if (
    plans.some((plan) =>
      plan.steps.some((step) => step.state === 'running' || step.state === 'done' || step.state === 'failed'),
    )
  )
    return 'deploy';
  if (phases.some((phase) => phase.id === 'execute')) return 'deploy';
  if (plans.length > 0) return 'plan';
  if (question?.kind === 'hostKeys' || phases.some((phase) => phase.id === 'connect')) return 'hostKeys';
  return phases.length > 0 || blocks.length > 0 ? 'preflight' : 'hostKeys';
}

export function Stages({ run }: { run: RunView }) {
  const { t } = useTranslation('operate');
  const hasPlatform = useChoices().data?.hasPlatform;
  const current = STAGES.indexOf(currentStage(run));

  function stateOf(index: number) {
    if (index < current) return 'done';
    if (index > current || STAGES[index] === 'handover') return 'pending';
    if (isActive(run.summary)) return 'running';
    return run.summary.state === 'failed' ? 'failed' : 'skipped';
  }

  return (
    <ol className={classes.stages} aria-label={t('stages.label')}>
      {STAGES.filter((stage) => stage !== 'handover' || hasPlatform).map((stage, index) => {
        const state = stateOf(index);
        const Icon = ICONS[state];
        return (
          <li key={stage} data-state={state} aria-current={index === current ? 'step' : undefined}>
            <span className={classes.marker} role="img" aria-label={t(`step.${state}`)}>
              {Icon ? <Icon size={15} strokeWidth={3} /> : index + 1}
            </span>
            {t(`stages.${stage}`)}
          </li>
        );
      })}
    </ol>
  );
}
