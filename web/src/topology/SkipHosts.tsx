import { useRef, type ReactNode } from 'react';
import { useTranslation } from 'react-i18next';

/** Lets keyboard users pass a list of hundreds of hosts. */
export function SkipHosts({ children }: { children: ReactNode }) {
  const { t } = useTranslation('views');
  const end = useRef<HTMLDivElement>(null);
  return (
    <>
      <button type="button" className="skip-link" onClick={() => end.current?.focus()}>
        {t('topology.skip')}
      </button>
      {children}
      <div ref={end} tabIndex={-1} />
    </>
  );
}
