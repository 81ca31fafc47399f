// One step of a plan, with its changes and their diffs.

import { GitCompare, Zap } from 'lucide-react';
import { useTranslation } from 'react-i18next';

import type { ChangeView, StepView } from '../../api/types';
import { Duration, RichText, ToneBadge } from '../../components';
import { StepBadge } from './badges';
import { Disclosure, Paged } from './lists';
import classes from './runs.module.css';

export const hasDrift = (step: StepView) => step.changes.some((change) => change.drift);

export function Marks({ disruptive, drift }: { disruptive?: boolean; drift?: boolean }) {
  const { t } = useTranslation('operate');
  return (
    <>
      {disruptive && (
        <ToneBadge tone="warning" icon={Zap}>
          {t('plan.disruptive')}
        </ToneBadge>
      )}
      {drift && (
        <ToneBadge tone="info" icon={GitCompare}>
          {t('plan.drift')}
        </ToneBadge>
      )}
    </>
  );
}

export function Diff({ resource, diff }: { resource: string; diff: string }) {
  const { t } = useTranslation('operate');
  return (
    <pre className={classes.text} role="region" tabIndex={0} aria-label={t('plan.diffOf', { resource })}>
      {diff
        .replace(/\n$/, '')
        .split('\n')
        .map((line, index) => (
          <span key={index} data-sign={line[0]}>
            {line}
            {'\n'}
          </span>
        ))}
    </pre>
  );
}

function Change({ change: { kind, resource, drift, details, diff } }: { change: ChangeView }) {
  const { t } = useTranslation('operate');
  return (
    <div className={classes.change}>
      <b>{kind.title}</b>
      <div>
        <span className="mono">{resource}</span> <Marks drift={drift} />
        {details.map((detail, index) => (
          <div key={index} className="muted">
            {detail}
          </div>
        ))}
        {diff && (
          <Disclosure summary={t('plan.diff')}>
            <Diff resource={resource} diff={diff} />
          </Disclosure>
        )}
      </div>
    </div>
  );
}

interface StepProps {
  step: StepView;
  title: string;
  hasStarted: boolean;
  startsOpen: boolean;
}

export function Step({ step, title, hasStarted, startsOpen }: StepProps) {
  const { t } = useTranslation('operate');
  const summary = (
    <>
      <span>
        {title} · {step.name}
      </span>
      <span className="muted">{t('plan.changes', { count: step.changes.length })}</span>
      <Marks disruptive={step.disruptive} drift={hasDrift(step)} />
      <span className={classes.trailing}>
        {typeof step.tookMs === 'number' && <Duration ms={step.tookMs} />}
        {hasStarted && <StepBadge state={step.state} />}
      </span>
    </>
  );
  return (
    <Disclosure summary={summary} startsOpen={startsOpen}>
      {step.detail && (
        <div className={classes.detail}>
          <RichText text={step.detail} />
        </div>
      )}
      <Paged items={step.changes} size={50} render={(change, index) => <Change key={index} change={change} />} />
    </Disclosure>
  );
}
