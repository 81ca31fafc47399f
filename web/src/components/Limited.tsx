import { Button } from '@mantine/core';
import { useState, type ReactNode } from 'react';
import { useTranslation } from 'react-i18next';

interface LimitedProps<T> {
  items: T[];
  limit: number;
  children: (shown: T[]) => ReactNode;
}

/** Renders the first items of a long list, with a button for the rest. */
export function Limited<T>({ items, limit, children }: LimitedProps<T>) {
  const { t } = useTranslation();
  const [isExpanded, setExpanded] = useState(false);
  return (
    <>
      {children(isExpanded ? items : items.slice(0, limit))}
      {items.length > limit && (
        <Button
          variant="subtle"
          size="compact-xs"
          m={8}
          aria-expanded={isExpanded}
          onClick={() => setExpanded(!isExpanded)}
        >
          {isExpanded ? t('action.showFewer') : t('action.showAll', { total: items.length })}
        </Button>
      )}
    </>
  );
}
