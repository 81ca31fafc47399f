import { useTranslation } from 'react-i18next';

import type { DisplayTone } from '../components';
import { STATE_TONES } from '../live/state';
import { useLive } from '../live/useLive';

/** The cluster's state in one word, for the header and the document's title. */
export function useHeadline(): { state: string; tone: DisplayTone; text: string } {
  const { t } = useTranslation(['common', 'shell']);
  const { cluster, stale, stage, connection, errors } = useLive();
  if (cluster) {
    const state = stale ? 'stale' : cluster.state;
    return { state, tone: STATE_TONES[state], text: t(`state.${state}`) };
  }
  const state = connection === 'lost' ? 'lost' : stage;
  const label = state === 'noFile' && errors.length > 0 ? 'invalidFile' : state;
  return { state, tone: 'neutral', text: t(`shell:stage.${label}`) };
}
