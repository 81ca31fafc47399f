import { useTranslation } from 'react-i18next';

import { Elapsed, Time } from '../../components';
import { formatDate } from '../../format';
import { useClock } from '../../live/useLive';

/** Such as "since 03:12:09 (4 min 2 s)". The date is omitted for today. */
export function Since({ ms }: { ms: number }) {
  const { t } = useTranslation('views');
  const isToday = formatDate(ms) === formatDate(useClock().nowMs);
  return (
    <span>
      {t('since')} <Time ms={ms} clockOnly={isToday} />{' '}
      <span className="nowrap">
        (<Elapsed sinceMs={ms} />)
      </span>
    </span>
  );
}
