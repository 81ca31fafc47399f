import { QueryClient } from '@tanstack/react-query';

import { i18next } from '../i18n';
import { ApiError } from './errors';

export const queryClient = new QueryClient({
  defaultOptions: {
    // Loopback and air-gapped networks work while the browser reports that it is offline.
    queries: {
      networkMode: 'always',
      retry: (failures, error) => error instanceof ApiError && error.status === 0 && failures < 2,
    },
    mutations: { networkMode: 'always' },
  },
});

// The server translates its texts, so query keys need not contain the language.
i18next.on('languageChanged', () => void queryClient.cancelQueries().then(() => queryClient.invalidateQueries()));
