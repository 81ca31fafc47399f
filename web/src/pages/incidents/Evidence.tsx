import { Button, Group, Stack } from '@mantine/core';
import { useMutation } from '@tanstack/react-query';
import { useTranslation } from 'react-i18next';
import { Link } from 'react-router';

import { fetchSupportBundle } from '../../api/records';
import type { IncidentView } from '../../api/types';
import { Command, ErrorState, MessageList, Notice } from '../../components';
import { useLive } from '../../live/useLive';
import { useSession } from '../../session/useSession';
import { download } from '../design/download';
import { logsCommand, logsPath } from '../records/logQuery';

/** The cause of a failure is logged before it is detected, and the recovery continues after the last event. */
const BEFORE_MS = 120_000;
const AFTER_MS = 60_000;

const BUTTON = { variant: 'default', size: 'compact-xs' } as const;

/** The way from an incident to the logs of its period and its hosts, and to a support bundle. */
export function Evidence({ incident: { startedMs, endedMs, hosts: names } }: { incident: IncidentView }) {
  const { t } = useTranslation('views');
  const { isOperator } = useSession();
  const hosts = useLive().cluster?.hosts.filter(({ name }) => names.includes(name)) ?? [];
  const period = { sinceMs: startedMs - BEFORE_MS, untilMs: endedMs == null ? undefined : endedMs + AFTER_MS };
  // If all of them are down or removed, only the other hosts' logs can show what happened.
  const logs = { ...period, hosts: hosts.some(({ reachable }) => reachable) ? hosts.map(({ name }) => name) : [] };
  const bundle = useMutation({
    async mutationFn() {
      const { name, base64, warnings } = await fetchSupportBundle(period);
      download(
        name,
        Uint8Array.from(atob(base64), (byte) => byte.charCodeAt(0)),
      );
      return warnings;
    },
  });
  if (!isOperator) return <Command command={logsCommand(logs)} />;
  return (
    <Stack gap="xs" mt={4}>
      <Group gap="xs">
        <Button component={Link} to={logsPath(logs)} {...BUTTON}>
          {t('logs.view')}
        </Button>
        <Button loading={bundle.isPending} onClick={() => bundle.mutate()} {...BUTTON}>
          {t('incidents.bundle')}
        </Button>
      </Group>
      {bundle.error && <ErrorState error={bundle.error} />}
      {bundle.data && (
        <Notice tone={bundle.data.length > 0 ? 'warning' : 'info'} role="status">
          {t('incidents.bundleReview')}
          <MessageList messages={bundle.data} />
        </Notice>
      )}
    </Stack>
  );
}
