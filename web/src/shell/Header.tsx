import { ActionIcon } from '@mantine/core';
import { LogOut, Menu } from 'lucide-react';
import { useTranslation } from 'react-i18next';

import { ToneBadge } from '../components';
import { formatDuration } from '../format';
import { useClock, useLive } from '../live/useLive';
import { useSession } from '../session/useSession';
import { Preferences } from './Preferences';
import classes from './shell.module.css';
import { useHeadline } from './useHeadline';

function Age() {
  const { t } = useTranslation('shell');
  return t('age', { age: formatDuration(useClock().ageMs ?? 0) });
}

export function ServedBy() {
  const { t } = useTranslation('shell');
  const session = useSession();
  return t('servedBy', { host: useLive().servedBy ?? session.servedBy });
}

export function Header({ onOpenNavigation }: { onOpenNavigation: () => void }) {
  const { t } = useTranslation('shell');
  const { file, signOut } = useSession();
  const { cluster, stale } = useLive();
  const { state, tone, text } = useHeadline();
  return (
    <header className={classes.header}>
      <ActionIcon
        variant="subtle"
        color="gray"
        size={32}
        hiddenFrom="md"
        aria-label={t('nav.open')}
        onClick={onOpenNavigation}
      >
        <Menu size={19} aria-hidden />
      </ActionIcon>
      <span className={classes.cluster} title={file ?? undefined}>
        {cluster?.name ?? file?.split('/').at(-1) ?? 'Quorate'}
      </span>
      <span className={classes.state} role="status" aria-label={t('clusterState')} data-state={state}>
        <ToneBadge tone={tone}>{text}</ToneBadge>
      </span>
      {cluster && <span className={classes.detail}>{stale ? <Age /> : t('live')}</span>}
      <span className={classes.spacer} />
      <span className={classes.detail}>
        <ServedBy />
      </span>
      <Preferences />
      <ActionIcon
        variant="subtle"
        color="gray"
        size={30}
        aria-label={t('signOut')}
        title={t('signOut')}
        onClick={signOut}
      >
        <LogOut size={16} aria-hidden />
      </ActionIcon>
    </header>
  );
}
