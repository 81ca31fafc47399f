import {
  Archive,
  BellRing,
  Boxes,
  FileBadge,
  FlaskConical,
  Gauge,
  History,
  Network,
  PencilRuler,
  Plug,
  ScrollText,
  Server,
  Wrench,
  type LucideIcon,
} from 'lucide-react';
import type { ReactNode } from 'react';
import { useTranslation } from 'react-i18next';
import { NavLink } from 'react-router';

import { useAlerts } from '../api/records';
import { useLive } from '../live/useLive';
import type en from '../locales/en/shell';
import { useSession } from '../session/useSession';
import classes from './shell.module.css';

function Count({ count, label }: { count: number; label: string }) {
  if (count === 0) return null;
  return (
    <span className={classes.count} title={label}>
      <span aria-hidden>{count}</span>
      <span className="visually-hidden">, {label}</span>
    </span>
  );
}

function Section({ title, children }: { title: string; children: ReactNode }) {
  return (
    <div>
      <div className={classes.navTitle} aria-hidden>
        {title}
      </div>
      <ul aria-label={title}>{children}</ul>
    </div>
  );
}

export function Navigation({ onNavigate }: { onNavigate?: () => void }) {
  const { t } = useTranslation('shell');
  const { isOperator } = useSession();
  const { cluster } = useLive();
  const alerts = useAlerts().data?.alerts;
  const firing =
    (cluster && alerts?.filter(({ state, inhibitedBy }) => state === 'firing' && !inhibitedBy).length) ?? 0;

  const item = (to: string, name: keyof typeof en.nav, Icon: LucideIcon, count?: ReactNode) => (
    <li>
      <NavLink to={to} end={to === '/'} onClick={onNavigate}>
        <Icon size={16} aria-hidden />
        {t(`nav.${name}`)}
        {count}
      </NavLink>
    </li>
  );
  const problems = (items: { state: string }[] = []) => {
    const count = items.filter(({ state }) => state !== 'healthy').length;
    return <Count count={count} label={t('nav.problems', { count })} />;
  };

  return (
    <nav className={classes.nav} aria-label={t('nav.label')}>
      <Section title={t('nav.status')}>
        {item('/', 'overview', Gauge)}
        {item('/topology', 'topology', Network)}
        {item('/hosts', 'hosts', Server, problems(cluster?.hosts))}
        {item('/components', 'components', Boxes, problems(cluster?.components))}
        {item('/alerts', 'alerts', BellRing, <Count count={firing} label={t('nav.firing', { count: firing })} />)}
        {item('/what-if', 'whatIf', FlaskConical)}
      </Section>
      <Section title={t('nav.records')}>
        {item('/incidents', 'incidents', History)}
        {item('/backups', 'backups', Archive)}
        {item('/certificates', 'certificates', FileBadge)}
        {isOperator && item('/logs', 'logs', ScrollText)}
      </Section>
      {isOperator && (
        <Section title={t('nav.manage')}>
          {item('/design', 'design', PencilRuler)}
          {item('/operate', 'operate', Wrench)}
          {item('/connect', 'connect', Plug)}
        </Section>
      )}
    </nav>
  );
}
