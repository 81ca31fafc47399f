import { lazy } from 'react';
import { createBrowserRouter } from 'react-router';

import { LiveProvider } from './live/LiveProvider';
import { SessionGate } from './session/SessionGate';
import { Shell } from './shell/Shell';

const DesignPage = lazy(async () => ({ default: (await import('./pages/design/DesignPage')).DesignPage }));
const OperatePage = lazy(async () => ({ default: (await import('./pages/operate/OperatePage')).OperatePage }));
const RunPage = lazy(async () => ({ default: (await import('./pages/runs/RunPage')).RunPage }));

export function createRouter() {
  return createBrowserRouter([
    {
      path: '/',
      element: (
        <SessionGate>
          <LiveProvider>
            <Shell />
          </LiveProvider>
        </SessionGate>
      ),
      children: [
        { path: 'design', element: <DesignPage /> },
        { path: 'operate', element: <OperatePage /> },
        { path: 'runs/:id', element: <RunPage /> },
      ],
    },
  ]);
}
