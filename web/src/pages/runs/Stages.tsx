// How far a deployment has come.

import { Check, Minus, X } from 'lucide-react';
import { useTranslation } from 'react-i18next';

import type { RunView } from '../../api/types';
import { useChoices } from '../operate/queries';
import { isActive } from './queries';
import classes from './runs.module.css';
import { currentStage, STAGES } from './stage';

const ICONS = { done: Check, failed: X, skipped: Minus, running: undefined, pending: undefined };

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
