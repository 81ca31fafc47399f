import { Group, Title } from '@mantine/core';
import { ChevronLeft } from 'lucide-react';
import type { ReactNode } from 'react';
import { Link } from 'react-router';

import { usePageTitle } from '../shell/usePageTitle';
import classes from './components.module.css';

interface PageHeaderProps {
  title: string;
  description?: ReactNode;
  badge?: ReactNode;
  actions?: ReactNode;
  /** A word that starts the document's title. */
  attention?: string;
  parent?: { to: string; title: string };
}

/** The page's `h1`. It also sets the document's title. */
export function PageHeader({ title, description, badge, actions, attention, parent }: PageHeaderProps) {
  usePageTitle(title, attention);
  return (
    <div className={classes.pageHeader}>
      <div>
        {parent && (
          <Link to={parent.to} className={classes.parent}>
            <ChevronLeft size={14} aria-hidden />
            {parent.title}
          </Link>
        )}
        <Group gap="xs">
          <Title order={1}>{title}</Title>
          {badge}
        </Group>
        {description && <div className={classes.description}>{description}</div>}
      </div>
      {actions && <Group gap="xs">{actions}</Group>}
    </div>
  );
}
