import { Button, Stack } from '@mantine/core';
import { Lock, MapPinOff } from 'lucide-react';
import { useTranslation } from 'react-i18next';
import { Link, Outlet, useRouteError } from 'react-router';

import { errorMessages } from '../api/errors';
import { EmptyState, MessageList, Notice, PageHeader, Panel, RichText } from '../components';
import { useSession } from '../session/useSession';

/** The error boundary. It uses no context, because a provider may be what failed. */
export function CrashPage() {
  const { t } = useTranslation('shell');
  const error = useRouteError();
  const reload = (
    <Button size="xs" variant="default" onClick={() => location.reload()}>
      {t('crash.reload')}
    </Button>
  );
  return (
    <Notice tone="bad" role="alert" title={t('crash.title')} actions={reload}>
      <Stack gap="xs">
        <RichText text={t('crash.text')} />
        <MessageList messages={errorMessages(error)} />
      </Stack>
    </Notice>
  );
}

export function NotFoundPage({ readOnly }: { readOnly?: boolean }) {
  const { t } = useTranslation('shell');
  const title = t(readOnly ? 'notFound.readOnlyTitle' : 'notFound.title');
  const back = (
    <Button component={Link} to="/" variant="default">
      {t('notFound.back')}
    </Button>
  );
  return (
    <>
      <PageHeader title={readOnly ? t('readOnly') : '404'} />
      <Panel>
        <EmptyState icon={readOnly ? Lock : MapPinOff} title={title} actions={back}>
          <RichText text={t(readOnly ? 'notFound.readOnly' : 'notFound.text')} />
        </EmptyState>
      </Panel>
    </>
  );
}

export function OperatorOnly() {
  return useSession().isOperator ? <Outlet /> : <NotFoundPage readOnly />;
}
