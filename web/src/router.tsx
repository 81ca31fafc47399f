import { lazy } from 'react';
import { createBrowserRouter } from 'react-router';

import { LiveProvider } from './live/LiveProvider';
import { ComponentPage } from './pages/components/ComponentPage';
import { ComponentsPage } from './pages/components/ComponentsPage';
import { HostPage } from './pages/hosts/HostPage';
import { HostsPage } from './pages/hosts/HostsPage';
import { IncidentsPage } from './pages/incidents/IncidentsPage';
import { OverviewPage } from './pages/overview/OverviewPage';
import { AlertsPage } from './pages/records/AlertsPage';
import { BackupsPage } from './pages/records/BackupsPage';
import { CertificatesPage } from './pages/records/CertificatesPage';
import { LogsPage } from './pages/records/LogsPage';
import { TopologyPage } from './pages/topology/TopologyPage';
import { WhatIfPage } from './pages/what-if/WhatIfPage';
import { SessionGate } from './session/SessionGate';
import { CrashPage, NotFoundPage, OperatorOnly } from './shell/errorPages';
import { Shell } from './shell/Shell';

// Only the operator's pages are loaded on demand. The views must open while the serving host fails over.
const ConnectPage = lazy(async () => ({ default: (await import('./pages/connect/ConnectPage')).ConnectPage }));
const DesignPage = lazy(async () => ({ default: (await import('./pages/design/DesignPage')).DesignPage }));
const OperatePage = lazy(async () => ({ default: (await import('./pages/operate/OperatePage')).OperatePage }));
const RunPage = lazy(async () => ({ default: (await import('./pages/runs/RunPage')).RunPage }));

const pages = [
  { index: true, element: <OverviewPage /> },
  { path: 'topology', element: <TopologyPage /> },
  { path: 'what-if', element: <WhatIfPage /> },
  { path: 'hosts', element: <HostsPage /> },
  { path: 'hosts/:name', element: <HostPage /> },
  { path: 'components', element: <ComponentsPage /> },
  { path: 'components/:id', element: <ComponentPage /> },
  { path: 'incidents', element: <IncidentsPage /> },
  { path: 'alerts', element: <AlertsPage /> },
  { path: 'backups', element: <BackupsPage /> },
  { path: 'certificates', element: <CertificatesPage /> },
  { path: 'logs', element: <LogsPage /> },
  {
    element: <OperatorOnly />,
    children: [
      { path: 'design', element: <DesignPage /> },
      { path: 'operate', element: <OperatePage /> },
      { path: 'connect', element: <ConnectPage /> },
      { path: 'runs/:id', element: <RunPage /> },
    ],
  },
  { path: '*', element: <NotFoundPage /> },
];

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
      errorElement: <CrashPage />,
      // An error in a page leaves the navigation and the cluster's state visible.
      children: [{ errorElement: <CrashPage />, children: pages }],
    },
  ]);
}
