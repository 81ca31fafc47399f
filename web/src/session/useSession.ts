import { createContext, use } from 'react';

import type { SessionInfo } from '../api/types';

export interface Session extends SessionInfo {
  /** False in the cluster's read-only console. */
  isOperator: boolean;
  signOut: () => void;
}

export const SessionContext = createContext<Session | null>(null);

export function useSession(): Session {
  const session = use(SessionContext);
  if (!session) throw new Error('useSession requires a SessionGate');
  return session;
}
