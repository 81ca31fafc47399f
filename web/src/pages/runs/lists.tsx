// Building blocks that render only what the user can see, because a run may have thousands of steps.

import { Button } from '@mantine/core';
import { ChevronRight } from 'lucide-react';
import { useState, type ReactNode } from 'react';
import { useTranslation } from 'react-i18next';

import classes from './runs.module.css';

export function Paged<T>({
  items,
  size,
  render,
}: {
  items: T[];
  size: number;
  render: (item: T, index: number) => ReactNode;
}) {
  const { t } = useTranslation('operate');
  const [limit, setLimit] = useState(size);
  return (
    <>
      {items.slice(0, limit).map(render)}
      {items.length > limit && (
        <Button variant="subtle" size="xs" m="xs" onClick={() => setLimit(limit * 2)}>
          {t('more', { remaining: items.length - limit })}
        </Button>
      )}
    </>
  );
}

interface DisclosureProps {
  summary: ReactNode;
  startsOpen?: boolean;
  children: ReactNode;
}

export function Disclosure({ summary, startsOpen = false, children }: DisclosureProps) {
  const [isOpen, setOpen] = useState(startsOpen);
  return (
    <div className={classes.disclosure}>
      <button type="button" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
        <ChevronRight size={14} aria-hidden />
        {summary}
      </button>
      {isOpen && <div>{children}</div>}
    </div>
  );
}
