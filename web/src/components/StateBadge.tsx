import { CircleCheck, CircleDashed, Info, OctagonX, TriangleAlert, Wrench, type LucideIcon } from 'lucide-react';
import type { ReactNode } from 'react';
import { useTranslation } from 'react-i18next';

import type { Tone } from '../api/types';
import { shownState, STATE_TONES, type State } from '../live/state';
import classes from './components.module.css';

export type DisplayTone = Tone | 'neutral';

/** Each tone has its own outline, so that none depends on colour. */
const ICONS = { good: CircleCheck, warning: TriangleAlert, bad: OctagonX, info: Info, neutral: CircleDashed };

/** `labelled` names the tone for screen readers; use it if no adjacent word does. */
export function ToneIcon({ tone, size = 16, labelled }: { tone: DisplayTone; size?: number; labelled?: boolean }) {
  const { t } = useTranslation();
  const Icon = ICONS[tone];
  const label = labelled ? { role: 'img', 'aria-label': t(`tone.${tone}`) } : { 'aria-hidden': true };
  return <Icon size={size} className={classes.toneIcon} data-tone={tone} {...label} />;
}

interface ToneBadgeProps {
  tone: DisplayTone;
  icon?: LucideIcon;
  /** The value of `data-state`. */
  state?: string;
  children: ReactNode;
}

export function ToneBadge({ tone, icon: Icon, state, children }: ToneBadgeProps) {
  return (
    <span className={Icon ? classes.badge : `${classes.badge} tone-mark`} data-tone={tone} data-state={state}>
      {Icon && <Icon size={13} strokeWidth={2.4} aria-hidden />}
      {children}
    </span>
  );
}

/** Pass `stale` from `useLive()`: a stale healthy state is shown as unknown. */
export function StateBadge({ state, stale = false }: { state: State; stale?: boolean }) {
  const { t } = useTranslation();
  const shown = shownState(state, stale);
  return (
    <ToneBadge tone={STATE_TONES[shown]} state={shown} icon={shown === 'maintenance' ? Wrench : undefined}>
      {t(`state.${shown}`)}
    </ToneBadge>
  );
}
