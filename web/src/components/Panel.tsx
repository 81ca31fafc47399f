import { Group, Title } from '@mantine/core';
import { useId, type ReactNode } from 'react';

import classes from './components.module.css';

interface PanelProps {
  title?: string;
  description?: ReactNode;
  actions?: ReactNode;
  /** No padding, for tables and lists. */
  flush?: boolean;
  children: ReactNode;
}

/** A card. With a title, it is a region with an `h2`. */
export function Panel({ title, description, actions, flush, children }: PanelProps) {
  const id = useId();
  return (
    <section className={classes.panel} aria-labelledby={title ? id : undefined}>
      {title && (
        <div className={classes.panelHeader}>
          <div>
            <Title order={2} id={id} fz="sm">
              {title}
            </Title>
            {description && <div className={classes.panelDescription}>{description}</div>}
          </div>
          {actions && <Group gap="xs">{actions}</Group>}
        </div>
      )}
      <div className={flush ? undefined : classes.panelBody}>{children}</div>
    </section>
  );
}
