import { useDocumentTitle } from '@mantine/hooks';

import { useLive } from '../live/useLive';
import { useHeadline } from './useHeadline';

/** `attention` and the state come first, because a narrow tab shows only the start of the title. */
export function usePageTitle(page: string, attention?: string): void {
  const { cluster } = useLive();
  const { text } = useHeadline();
  useDocumentTitle([attention, ...(cluster ? [text, cluster.name] : []), page, 'Quorate'].filter(Boolean).join(' · '));
}
