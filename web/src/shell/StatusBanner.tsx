// Warns on every page that the data is not current.

import { useTranslation } from 'react-i18next';

import type { Condition } from '../api/types';
import { MessageList, Notice, RichText } from '../components';
import { formatDuration, formatList } from '../format';
import { useClock, useLive } from '../live/useLive';
import { OperationButton } from '../pages/operate/OperationButton';
import { useSession } from '../session/useSession';

/** A virtual IP has moved by then, so another address is worth trying. */
const FAILOVER_MS = 8000;

function Age({ state }: { state: Condition }) {
  const { t } = useTranslation(['shell', 'common']);
  const age = formatDuration(useClock().ageMs ?? 0);
  return <div>{t('banner.age', { age, state: t(`common:state.${state}`) })}</div>;
}

function ReconnectHint() {
  const { t } = useTranslation('shell');
  const { isOperator } = useSession();
  const { cluster, servedBy } = useLive();
  const { ageMs } = useClock();
  if (isOperator) return <RichText text={t('banner.operatorHint')} />;
  const others = cluster?.hosts.filter(({ name, roles }) => roles.includes('control') && name !== servedBy) ?? [];
  if (others.length === 0 || (ageMs ?? 0) < FAILOVER_MS) return null;
  const addresses = formatList(others.map(({ name, address }) => `\`${address}\` (${name})`));
  return <RichText text={`${t('banner.clusterHint')} ${addresses}`} />;
}

export function StatusBanner() {
  const { t } = useTranslation(['shell', 'views']);
  const { cluster, stale, stage, connection, errors } = useLive();
  const isLost = connection === 'lost' || connection === 'ended';
  if (!isLost && !stale) return null;
  const connect = !isLost && stage === 'notConnected' && (
    <OperationButton initial={{ type: 'connect' }} size="xs">
      {t('views:stage.notConnected.action')}
    </OperationButton>
  );
  // Only the title is announced: the age changes every second.
  const title = <span role="alert">{t(isLost ? 'banner.lost' : 'banner.stale')}</span>;
  return (
    <Notice tone="warning" title={title} actions={connect} data-state={isLost ? 'lost' : 'stale'}>
      {cluster && <Age state={cluster.state} />}
      {isLost && <ReconnectHint />}
      <MessageList messages={errors} />
    </Notice>
  );
}
