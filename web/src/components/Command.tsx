import { ActionIcon } from '@mantine/core';
import { useClipboard } from '@mantine/hooks';
import { Check, Copy } from 'lucide-react';
import { useTranslation } from 'react-i18next';

import classes from './components.module.css';

export function CopyButton({ value, label }: { value: string; label?: string }) {
  const { t } = useTranslation();
  const { copy, copied } = useClipboard({ timeout: 1500 });
  const name = copied ? t('action.copied') : (label ?? t('action.copy'));
  return (
    <ActionIcon variant="subtle" color="gray" size={26} aria-label={name} title={name} onClick={() => copy(value)}>
      {copied ? <Check size={14} aria-hidden /> : <Copy size={14} aria-hidden />}
    </ActionIcon>
  );
}

/** A shell command with a copy button. */
export function Command({ command }: { command: string }) {
  const { t } = useTranslation();
  return (
    <div className={classes.command}>
      <code>{command}</code>
      <CopyButton value={command} label={t('action.copyCommand')} />
    </div>
  );
}
