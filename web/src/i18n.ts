import i18next from 'i18next';
import { initReactI18next, useTranslation } from 'react-i18next';

import { resources } from './locales';
import { readStored, writeStored } from './storage';

export type Language = keyof typeof resources;

declare module 'i18next' {
  interface CustomTypeOptions {
    defaultNS: 'common';
    resources: (typeof resources)['en'];
  }
}

const KEY = 'quorate.language';

function toLanguage(tag: string | undefined): Language {
  return tag?.toLowerCase().startsWith('zh') ? 'zh-CN' : 'en';
}

i18next.on('languageChanged', (language) => globalThis.document?.documentElement.setAttribute('lang', language));

void i18next.use(initReactI18next).init({
  resources,
  lng: toLanguage(readStored(KEY) ?? globalThis.navigator?.language),
  fallbackLng: 'en',
  defaultNS: 'common',
  initAsync: false,
  // React escapes all text.
  interpolation: { escapeValue: false },
});

export function currentLanguage(): Language {
  return toLanguage(i18next.language);
}

export function useLanguage(): Language {
  return toLanguage(useTranslation().i18n.language);
}

export function setLanguage(language: Language): void {
  writeStored(KEY, language);
  void i18next.changeLanguage(language);
}

export { i18next };
