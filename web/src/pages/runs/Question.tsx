// A question of a run. No button gets the focus, so that a stray key press confirms nothing.

import { Button, Checkbox, Group, Stack, Text, TextInput, Title } from '@mantine/core';
import { useMutation } from '@tanstack/react-query';
import { useEffect, useRef, useState, type FormEvent, type ReactNode } from 'react';
import { useTranslation } from 'react-i18next';

import { api, unwrap } from '../../api/client';
import type { HostKeyView, QuestionView } from '../../api/types';
import { Command, DataTable, ErrorState, RichText, ToneIcon } from '../../components';
import classes from './runs.module.css';

const VERIFY = 'for key in /etc/ssh/ssh_host_*_key.pub; do ssh-keygen -lf "$key"; done';

function HostKeys({ keys }: { keys: HostKeyView[] }) {
  const { t } = useTranslation('operate');
  const columns = [t('question.host'), t('question.algorithm'), t('question.fingerprint')];
  return (
    <>
      <div className={classes.keys}>
        <DataTable label={t('stages.hostKeys')} columns={columns}>
          {keys.map(({ host, algorithm, fingerprint }, index) => (
            <tr key={index}>
              <th scope="row">{host}</th>
              <td>{algorithm}</td>
              <td className="mono">{fingerprint}</td>
            </tr>
          ))}
        </DataTable>
      </div>
      <div>
        <Text>{t('question.verify')}</Text>
        <Command command={VERIFY} />
      </div>
    </>
  );
}

interface QuestionProps {
  run: number;
  question: QuestionView;
  reasons: ReactNode;
}

export function Question({ run, question: { id, kind, text, hostKeys }, reasons }: QuestionProps) {
  const { t } = useTranslation('operate');
  const form = useRef<HTMLFormElement>(null);
  const [secret, setSecret] = useState('');
  const [isUnderstood, setUnderstood] = useState(false);
  const answer = useMutation({
    mutationFn(confirmed: boolean) {
      const body = { question: id, confirmed, secret: kind === 'secret' && confirmed ? secret : null };
      return unwrap(api.POST('/api/runs/{id}/answer', { params: { path: { id: run } }, body }));
    },
    onSuccess: () => setSecret(''),
    gcTime: 0,
  });
  const isDangerous = kind === 'confirmDangerous';
  const isAnswered = answer.isPending || answer.isSuccess;
  const canConfirm = !isAnswered && (!isDangerous || isUnderstood);
  const tone = isDangerous ? 'bad' : 'info';

  useEffect(() => {
    const target = form.current?.querySelector<HTMLElement>('input[type=password]') ?? form.current;
    target?.focus({ preventScroll: kind !== 'hostKeys' });
  }, [kind]);

  function submit(event: FormEvent) {
    event.preventDefault();
    if (canConfirm) answer.mutate(true);
  }

  return (
    <form
      ref={form}
      tabIndex={-1}
      className={classes.question}
      data-tone={tone}
      data-question={kind}
      aria-labelledby="question-title"
      aria-describedby="question-text"
      onSubmit={submit}
    >
      <Stack gap="xs" flex="1 1 26rem" miw={0}>
        <Group gap={8}>
          <ToneIcon tone={tone} size={18} />
          <Title order={2} id="question-title">
            {t(`question.${kind}`)}
          </Title>
        </Group>
        <Stack gap="xs" id="question-text">
          {reasons}
          <RichText text={text} />
        </Stack>
        {kind === 'hostKeys' && <HostKeys keys={hostKeys} />}
        {kind === 'secret' && (
          <TextInput
            type="password"
            autoComplete="off"
            label={t('question.secretLabel')}
            description={t('question.secretAbout')}
            value={secret}
            onChange={(event) => setSecret(event.currentTarget.value)}
          />
        )}
        {isDangerous && (
          <Checkbox
            color="red"
            label={t('question.understood')}
            checked={isUnderstood}
            onChange={(event) => setUnderstood(event.currentTarget.checked)}
          />
        )}
        {answer.error && <ErrorState error={answer.error} />}
      </Stack>
      <Group gap="xs" ml="auto">
        <Button variant="default" disabled={isAnswered} onClick={() => answer.mutate(false)}>
          {t('question.no')}
        </Button>
        <Button type="submit" color={isDangerous ? 'red' : undefined} disabled={!canConfirm}>
          {t(`question.yes.${kind}`)}
        </Button>
      </Group>
    </form>
  );
}
