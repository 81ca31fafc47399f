// What a view shows instead of its data.

import { Button, Group, Loader } from '@mantine/core';
import { Inbox, type LucideIcon } from 'lucide-react';
import type { ReactNode } from 'react';
import { useTranslation } from 'react-i18next';

import { errorMessages } from '../api/errors';
import classes from './components.module.css';
import { MessageList } from './MessageList';
import { Notice } from './Notice';

interface EmptyStateProps {
  icon?: LucideIcon;
  title: string;
  actions?: ReactNode;
  children?: ReactNode;
}

export function EmptyState({ icon: Icon = Inbox, title, actions, children }: EmptyStateProps) {
  return (
    <div className={classes.empty}>
      <span className={classes.emptyIcon}>
        <Icon size={22} aria-hidden />
      </span>
      <strong>{title}</strong>
      {children && <div className={classes.emptyText}>{children}</div>}
      {actions && (
        <Group gap="xs" justify="center" mt="xs">
          {actions}
        </Group>
      )}
    </div>
  );
}

export function ErrorState({ error, title, onRetry }: { error: unknown; title?: string; onRetry?: () => void }) {
  const { t } = useTranslation();
  const retry = onRetry && (
    <Button variant="default" size="xs" onClick={() => onRetry()}>
      {t('action.retry')}
    </Button>
  );
  return (
    <Notice tone="bad" role="alert" title={title ?? t('error.title')} actions={retry}>
      <MessageList messages={errorMessages(error)} />
    </Notice>
  );
}

export function LoadingState({ label }: { label?: string }) {
  const { t } = useTranslation();
  return (
    <div className={classes.empty} role="status">
      <Loader size="sm" aria-hidden />
      <span className="muted">{label ?? t('loading')}</span>
    </div>
  );
}
