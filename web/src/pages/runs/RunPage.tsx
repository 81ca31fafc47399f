// One run. The server sends its complete state with every event, so the page can be reopened at any time.

import { Button, Group, Loader, Stack, Text } from '@mantine/core';
import { useDisclosure } from '@mantine/hooks';
import { useMutation, useQueryClient } from '@tanstack/react-query';
import { Square } from 'lucide-react';
import { useState } from 'react';
import { useTranslation } from 'react-i18next';
import { useParams } from 'react-router';

import { api, unwrap } from '../../api/client';
import type { RunView } from '../../api/types';
import { useEventStream } from '../../api/useEventStream';
import { Command, EmptyState, ErrorState, LoadingState, Notice, PageHeader } from '../../components';
import { ConfirmDialog } from '../operate/Dialog';
import { RunBadge, RunDuration } from './badges';
import { Blocks } from './Blocks';
import { Outcome } from './Outcome';
import { isActive, useIsWaiting } from './queries';
import { Question } from './Question';
import classes from './runs.module.css';
import { Stages } from './Stages';

export function RunPage() {
  const { id = '' } = useParams();
  return <Run key={id} id={/^\d{1,15}$/.test(id) ? Number(id) : null} />;
}

function Run({ id }: { id: number | null }) {
  const { t } = useTranslation('operate');
  const client = useQueryClient();
  const [run, setRun] = useState<RunView>();
  const attention = useIsWaiting(id) ? t('run.waiting') : undefined;
  const [isAsking, asking] = useDisclosure();
  const stop = useMutation({
    mutationFn: (target: number) => unwrap(api.POST('/api/runs/{id}/stop', { params: { path: { id: target } } })),
  });
  const stream = useEventStream<RunView>(
    id === null ? null : `/api/runs/${id}/events`,
    (event) => {
      setRun(event);
      // A run may have changed the file, the backups or anything else.
      if (run && isActive(run.summary) && !isActive(event.summary)) void client.invalidateQueries();
    },
    (event) => !isActive(event.summary),
  );

  const parent = { to: '/operate', title: t('run.back') };
  const isMissing = id === null || stream.error?.status === 404;
  const interruption = stream.connection === 'lost' && (
    <Notice tone="warning" role="alert" title={t('run.disconnected')}>
      {t('run.disconnectedText')}
    </Notice>
  );
  if (isMissing || !run) {
    return (
      <>
        <PageHeader title={t('run.title')} parent={parent} />
        {isMissing && <EmptyState title={t('run.missing')}>{t('run.missingText')}</EmptyState>}
        {!isMissing && (interruption || <LoadingState />)}
      </>
    );
  }

  const { summary, question, stopping, phases } = run;
  const activity = stopping ? t('run.stopping') : phases.map((phase) => phase.title).join(' › ') || t('run.working');
  // The footer stays in view, unless it is the page's content or would only cover the result.
  const isPinned = question
    ? question.kind !== 'hostKeys'
    : summary.state !== 'succeeded' || summary.operation.type === 'apply' || summary.operation.type === 'addHost';
  // The footer may cover the page, so the messages that explain it move into it.
  const reasons = <Blocks blocks={run.blocks.filter((_, index) => run.reasons.includes(index))} />;
  const badge = (
    <span role="status" data-run-state={summary.state}>
      <RunBadge state={summary.state} />
    </span>
  );
  const actions = (
    <>
      <Text c="dimmed" role="timer">
        {t('run.elapsed')} <RunDuration run={summary} />
      </Text>
      {isActive(summary) && (
        <Button variant="default" leftSection={<Square size={14} />} disabled={stopping} onClick={asking.open}>
          {t('run.stop')}
        </Button>
      )}
    </>
  );
  return (
    <div className={classes.page}>
      <PageHeader
        title={t(`${summary.operation.type}.title`)}
        description={<Command command={summary.command} />}
        {...{ parent, badge, actions, attention }}
      />
      <Stack>
        {interruption}
        {stop.error && <ErrorState error={stop.error} />}
        {summary.operation.type === 'apply' && <Stages run={run} />}
        <Blocks blocks={run.blocks} omitted={run.reasons} />
        <div className={classes.footer} data-pinned={isPinned || undefined}>
          {question && <Question key={question.id} run={summary.id} question={question} reasons={reasons} />}
          {!question && isActive(summary) && (
            <Group gap="xs" className={classes.activity}>
              <Loader size="xs" aria-hidden />
              <Text role="status" fw={600} flex="1 1 12rem">
                {activity}
              </Text>
              <Text c="dimmed" size="xs">
                {t('run.detached')}
              </Text>
            </Group>
          )}
          {!isActive(summary) && <Outcome run={run} reasons={reasons} />}
        </div>
      </Stack>
      <ConfirmDialog
        opened={isAsking && isActive(summary)}
        title={t('run.stopTitle')}
        confirmLabel={t('run.stopConfirm')}
        cancelLabel={t('run.keepRunning')}
        onConfirm={() => stop.mutate(summary.id)}
        onClose={asking.close}
      >
        {t('run.stopText')}
      </ConfirmDialog>
    </div>
  );
}
