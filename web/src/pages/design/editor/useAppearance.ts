import { useComputedColorScheme } from '@mantine/core';
import { useMemo } from 'react';
import { useTranslation } from 'react-i18next';

import { appearance } from './setup';

/** CodeMirror's phrases, and our keys for them. */
const PHRASES = {
  Find: 'find',
  Replace: 'replaceWith',
  next: 'next',
  previous: 'previous',
  all: 'all',
  'match case': 'matchCase',
  regexp: 'regexp',
  'by word': 'byWord',
  replace: 'replace',
  'replace all': 'replaceAll',
  close: 'close',
  Completions: 'completions',
  '$ unchanged lines': 'unchanged',
} as const;

/** The editor's extensions that depend on the language and the colour scheme. */
export function useAppearance(label: string) {
  const { t } = useTranslation('design');
  const isDark = useComputedColorScheme('light', { getInitialValueInEffect: false }) === 'dark';
  return useMemo(() => {
    const phrases = Object.entries(PHRASES).map(([phrase, key]) => [phrase, t(`editor.phrases.${key}`)]);
    return appearance({ label, isDark, phrases: Object.fromEntries(phrases) });
  }, [label, isDark, t]);
}
