import { useDocumentTitle } from '@mantine/hooks';

import { useLive } from '../live/useLive';
import { useHeadline } from './useHeadline';

/** The state comes first, because a narrow tab shows only the start of the title. */
export function usePageTitle(page: string): void {
  const { cluster } = useLive();
  const { text } = useHeadline();
  useDocumentTitle([...(cluster ? [text, cluster.name] : []), page, 'Quorate'].join(' · '));
}
