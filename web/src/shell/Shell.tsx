import { Drawer, Text } from '@mantine/core';
import { useDidUpdate, useDisclosure } from '@mantine/hooks';
import { Suspense, useRef } from 'react';
import { useTranslation } from 'react-i18next';
import { Outlet, useLocation } from 'react-router';

import { LoadingState } from '../components';
import { ActiveRunBanner } from '../pages/runs/ActiveRunBanner';
import { useSession } from '../session/useSession';
import { Header, ServedBy } from './Header';
import { Logo } from './Logo';
import { Navigation } from './Navigation';
import classes from './shell.module.css';
import { StatusBanner } from './StatusBanner';

export function Shell() {
  const { t } = useTranslation(['shell', 'common']);
  const { isOperator, version } = useSession();
  const { pathname } = useLocation();
  const [isDrawerOpen, drawer] = useDisclosure();
  const main = useRef<HTMLElement>(null);

  // As after loading a page, reading and tabbing start at the top of the new content.
  useDidUpdate(() => {
    window.scrollTo(0, 0);
    main.current?.focus({ preventScroll: true });
  }, [pathname]);

  const edition = isOperator ? version : `${version} · ${t('readOnly')}`;
  return (
    <div className={classes.shell}>
      <a
        href="#content"
        className="skip-link"
        onClick={(event) => {
          event.preventDefault();
          main.current?.focus();
        }}
      >
        {t('skip')}
      </a>
      <aside className={classes.sidebar}>
        <div className={classes.brand}>
          <Logo />
          Quorate
        </div>
        <Navigation />
        <div className={classes.version}>{edition}</div>
      </aside>
      <Drawer
        opened={isDrawerOpen}
        onClose={drawer.close}
        size={260}
        title="Quorate"
        closeButtonProps={{ 'aria-label': t('common:action.close') }}
      >
        <Navigation onNavigate={drawer.close} />
        <Text size="xs" c="dimmed" mt="lg" px="xs">
          <ServedBy />
          <br />
          {edition}
        </Text>
      </Drawer>
      <div className={classes.column}>
        <Header onOpenNavigation={drawer.open} />
        <main id="content" ref={main} tabIndex={-1} className={classes.main}>
          <div className={classes.banners}>
            <StatusBanner />
            {isOperator && <ActiveRunBanner />}
          </div>
          <Suspense fallback={<LoadingState />}>
            <Outlet />
          </Suspense>
        </main>
      </div>
    </div>
  );
}
