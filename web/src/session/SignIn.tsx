import { Button, Group, Paper, Stack, Text, TextInput, Title } from '@mantine/core';
import { useDocumentTitle } from '@mantine/hooks';
import { useMutation } from '@tanstack/react-query';
import { useState, type FormEvent, type ReactNode } from 'react';
import { useTranslation } from 'react-i18next';

import { Command, ErrorState, RichText } from '../components';
import { Logo } from '../shell/Logo';
import { Preferences } from '../shell/Preferences';
import { signIn } from './link';

export function SignInFrame({ children }: { children: ReactNode }) {
  const { t } = useTranslation('shell');
  useDocumentTitle(t('signIn.product'));
  return (
    <Stack component="main" maw={432} mx="auto" px="md" pt="16vh">
      <Group justify="space-between">
        <Group gap="xs">
          <Logo size={30} />
          <Title order={1} fz="lg">
            {t('signIn.product')}
          </Title>
        </Group>
        <Preferences />
      </Group>
      <Paper withBorder p="lg" radius={8}>
        {children}
      </Paper>
    </Stack>
  );
}

export function LinkInstructions({ error }: { error: unknown }) {
  const { t } = useTranslation('shell');
  return (
    <Stack gap="sm">
      <Title order={2}>{t('signIn.title')}</Title>
      {error ? <ErrorState error={error} title={t('signIn.failed')} /> : <RichText text={t('signIn.link')} />}
    </Stack>
  );
}

export function PasswordForm() {
  const { t } = useTranslation('shell');
  const [password, setPassword] = useState('');
  const { mutate, error, isPending } = useMutation({ mutationFn: () => signIn(password), gcTime: 0 });
  const submit = (event: FormEvent) => {
    event.preventDefault();
    mutate();
  };
  return (
    <form onSubmit={submit}>
      <Stack>
        <Title order={2}>{t('signIn.title')}</Title>
        {error && <ErrorState error={error} title={t('signIn.failed')} />}
        <TextInput
          type="password"
          name="password"
          autoComplete="current-password"
          // oxlint-disable-next-line jsx-a11y/no-autofocus -- It is the page's only field.
          autoFocus
          required
          withAsterisk={false}
          label={t('signIn.password')}
          value={password}
          onChange={(event) => setPassword(event.currentTarget.value)}
        />
        <Button type="submit" loading={isPending}>
          {t('signIn.title')}
        </Button>
        <div>
          <Text size="xs" c="dimmed">
            {t('signIn.passwordHint')}
          </Text>
          <Command command="quorate secret show console/password" />
        </div>
      </Stack>
    </form>
  );
}
