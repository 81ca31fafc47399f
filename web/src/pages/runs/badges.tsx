import { Ban, CircleQuestionMark, LoaderCircle } from 'lucide-react';
import { useTranslation } from 'react-i18next';

import type { RunState, RunSummary, StepState } from '../../api/types';
import { Duration, Elapsed, ToneBadge } from '../../components';

export const RUN_LOOKS = {
  running: { tone: 'info', icon: LoaderCircle },
  waiting: { tone: 'warning', icon: CircleQuestionMark },
  succeeded: { tone: 'good' },
  degraded: { tone: 'warning' },
  failed: { tone: 'bad' },
  cancelled: { tone: 'neutral', icon: Ban },
} as const;

const STEP_LOOKS = {
  pending: { tone: 'neutral' },
  running: RUN_LOOKS.running,
  done: RUN_LOOKS.succeeded,
  failed: RUN_LOOKS.failed,
  skipped: RUN_LOOKS.cancelled,
} as const;

export function RunBadge({ state }: { state: RunState }) {
  const { t } = useTranslation('operate');
  return (
    <ToneBadge {...RUN_LOOKS[state]} state={state}>
      {t(`state.${state}`)}
    </ToneBadge>
  );
}

export function StepBadge({ state }: { state: StepState }) {
  const { t } = useTranslation('operate');
  return (
    <ToneBadge {...STEP_LOOKS[state]} state={state}>
      {t(`step.${state}`)}
    </ToneBadge>
  );
}

export function RunDuration({ run: { startedMs, endedMs } }: { run: RunSummary }) {
  return typeof endedMs === 'number' ? <Duration ms={endedMs - startedMs} /> : <Elapsed sinceMs={startedMs} />;
}
