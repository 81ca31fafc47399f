import { Suspense } from 'react';
import { Outlet } from 'react-router';

import { LoadingState } from '../components';
import { ActiveRunBanner } from '../pages/runs/ActiveRunBanner';
import { useSession } from '../session/useSession';

export function Shell() {
  return (
    <main style={{ padding: 24 }}>
      {useSession().isOperator && <ActiveRunBanner />}
      <Suspense fallback={<LoadingState />}>
        <Outlet />
      </Suspense>
    </main>
  );
}
