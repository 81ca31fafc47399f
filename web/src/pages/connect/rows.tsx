// The rows of the Connect page's lists.

import { Anchor, Button, Group, Text } from '@mantine/core';
import { useClipboard } from '@mantine/hooks';
import { useMutation } from '@tanstack/react-query';
import { useEffect, useState, type ReactNode } from 'react';
import { useTranslation } from 'react-i18next';

import { api, unwrap } from '../../api/client';
import type { components } from '../../api/schema';
import { CopyButton, ErrorState } from '../../components';
import classes from './connect.module.css';

/** An unattended screen must not keep showing a password. */
const REVEAL_MS = 30_000;

function Row({ label, children }: { label: string; children: ReactNode }) {
  return (
    <>
      <dt>{label}</dt>
      <dd>{children}</dd>
    </>
  );
}

export function ValuesRow({ label, values }: { label: string; values: string[] }) {
  const { t } = useTranslation('design');
  return (
    <Row label={label}>
      {values.map((value, index) => (
        <div key={index} className={classes.value}>
          {/^https?:\/\/[^*]+$/.test(value) ? (
            <Anchor href={value} target="_blank" rel="noreferrer" inherit>
              {value}
            </Anchor>
          ) : (
            <span>{value}</span>
          )}
          <CopyButton value={value} label={t('connect.copy', { name: label })} />
        </div>
      ))}
    </Row>
  );
}

/** Fetches the password for each use, and keeps it only while it is shown. */
export function PasswordRows({
  password: { name, command },
}: {
  password: components['schemas']['PasswordReference'];
}) {
  const { t } = useTranslation('design');
  const clipboard = useClipboard({ timeout: 1500 });
  const [shown, setShown] = useState<string>();
  // The password is not the mutation's result, because that would be cached.
  const request = useMutation({
    async mutationFn(use: 'show' | 'copy') {
      const { password } = await unwrap(api.POST('/api/connection/password', { body: { name } }));
      if (use === 'show') setShown(password);
      else clipboard.copy(password);
    },
  });

  useEffect(() => {
    if (shown === undefined) return;
    const timer = setTimeout(() => setShown(undefined), REVEAL_MS);
    return () => clearTimeout(timer);
  }, [shown]);

  const button = (use: 'show' | 'copy') => ({
    variant: 'default',
    size: 'xs',
    loading: request.isPending && request.variables === use,
  });
  return (
    <>
      <Row label={t('connect.password')}>
        <Group gap="xs">
          <Text
            span
            className="mono"
            style={{ overflowWrap: 'anywhere' }}
            data-password={shown === undefined ? 'hidden' : 'shown'}
          >
            {shown ?? '••••••••'}
          </Text>
          <Button
            {...button('show')}
            onClick={() => (shown === undefined ? request.mutate('show') : setShown(undefined))}
          >
            {t(shown === undefined ? 'connect.reveal' : 'connect.hide')}
          </Button>
          <Button {...button('copy')} onClick={() => request.mutate('copy')}>
            {t(clipboard.copied ? 'connect.copied' : 'connect.copyPassword')}
          </Button>
        </Group>
        {request.error && <ErrorState error={request.error} />}
        {clipboard.error && !clipboard.copied && (
          <Text c="red" size="xs" role="alert">
            {t('connect.copyFailed')}
          </Text>
        )}
      </Row>
      <ValuesRow label={t('connect.passwordCommand')} values={[command]} />
    </>
  );
}
