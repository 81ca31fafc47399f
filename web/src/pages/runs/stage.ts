import type { RunView } from '../../api/types';

export const STAGES = ['hostKeys', 'preflight', 'plan', 'deploy', 'handover'] as const;

const CONNECTION_ERROR = /ssh|host-key|unreachable/;

/** The stage that a deployment is in, or ended in. It connects before its first phase starts. */
export function currentStage({
  summary: { state },
  blocks,
  phases,
  question,
  errors,
}: RunView): (typeof STAGES)[number] {
  if (state === 'succeeded' || state === 'degraded') return 'handover';
  const plans = blocks.filter((block) => block.type === 'plan');
  const hasStarted = plans.some(({ steps }) =>
    steps.some((step) => step.state !== 'pending' && step.state !== 'skipped'),
  );
  if (hasStarted || phases.some((phase) => phase.id === 'execute')) return 'deploy';
  if (plans.length > 0) return 'plan';
  if (state === 'failed') return errors.some(({ code }) => CONNECTION_ERROR.test(code)) ? 'hostKeys' : 'preflight';
  return phases.length > 0 && question?.kind !== 'hostKeys' ? 'preflight' : 'hostKeys';
}
