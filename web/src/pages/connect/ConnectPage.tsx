// How applications connect to the applied cluster. Only the operator's console has this page.

import { Button, SegmentedControl, Stack, Text } from '@mantine/core';
import { useMutation, useQuery } from '@tanstack/react-query';
import { Download } from 'lucide-react';
import { useState } from 'react';
import { useTranslation } from 'react-i18next';

import { api, unwrap } from '../../api/client';
import type { components } from '../../api/schema';
import { ErrorState, Facts, Notice, PageHeader, Panel, RichText } from '../../components';
import { Loaded } from '../common/Loaded';
import { WithCluster } from '../common/StageState';
import { download } from '../design/download';
import classes from './connect.module.css';
import { PasswordRows, ValuesRow } from './rows';

type Schemas = components['schemas'];

const ENDPOINTS = ['write', 'read'] as const;
const FORMATS = ['command', 'url', 'jdbc'] as const;

function SchemaPanel({ schema }: { schema: Schemas['SchemaConnection'] }) {
  const { t } = useTranslation('design');
  const { name, user, password, write, read } = schema;
  const [endpoint, setEndpoint] = useState('write');
  const access = endpoint === 'read' && read ? read : write;
  const mono = (value: string | number | null | undefined) => value && <span className="mono">{value}</span>;
  const choice = read && (
    <SegmentedControl
      size="xs"
      aria-label={t('connect.endpoint', { name })}
      value={endpoint}
      onChange={setEndpoint}
      data={ENDPOINTS.map((value) => ({ value: value as string, label: t(`connect.endpoints.${value}`) }))}
    />
  );
  return (
    <Panel title={t('connect.schema', { name })} actions={choice}>
      <Stack gap="sm" data-schema={name}>
        {!write && (
          <Notice tone="warning">
            <RichText text={t('connect.noEndpoint')} />
          </Notice>
        )}
        <Facts
          facts={[
            [t('connect.host'), mono(write?.host)],
            [t('connect.port'), mono(write?.port)],
            [t('connect.user'), mono(user)],
            [t('connect.read'), mono(read && `${read.host.includes(':') ? `[${read.host}]` : read.host}:${read.port}`)],
          ]}
        />
        <dl className={classes.values}>
          {access &&
            FORMATS.map((format) => (
              <ValuesRow key={format} label={t(`connect.${format}`)} values={[access[format]]} />
            ))}
          {password && <PasswordRows password={password} />}
        </dl>
        {access && (
          <Text size="xs" c="dimmed">
            <RichText text={t('connect.placeholder')} />
          </Text>
        )}
      </Stack>
    </Panel>
  );
}

function RootCaPanel() {
  const { t } = useTranslation('design');
  const request = useMutation({
    mutationFn: () => unwrap(api.GET('/api/connection/root-ca')),
    onSuccess: ({ pem }) => download('root-ca.crt', pem),
  });
  const button = (
    <Button
      variant="default"
      size="xs"
      leftSection={<Download size={14} />}
      loading={request.isPending}
      onClick={() => request.mutate()}
    >
      {t('connect.download')}
    </Button>
  );
  return (
    <Panel title={t('connect.rootCa')} description={<RichText text={t('connect.rootCaAbout')} />} actions={button}>
      <Stack gap="sm">
        <Notice tone="warning">{t('connect.rootCaWarning')}</Notice>
        {request.error && <ErrorState error={request.error} />}
      </Stack>
    </Panel>
  );
}

function Details() {
  const { t } = useTranslation('design');
  const query = useQuery({
    queryKey: ['connection'],
    queryFn: ({ signal }) => unwrap(api.GET('/api/connection', { signal })),
    refetchInterval: 10_000,
  });
  return (
    <Loaded query={query}>
      {({ schemas, services, consoleUrls, consolePassword }) => (
        <Stack>
          {schemas.length + services.length + consoleUrls.length === 0 && (
            <Notice tone="info">{t('connect.empty')}</Notice>
          )}
          {schemas.map((schema) => (
            <SchemaPanel key={schema.name} schema={schema} />
          ))}
          {services.length > 0 && (
            <Panel title={t('connect.services')}>
              <dl className={classes.values}>
                {services.map(({ name, urls }) => (
                  <ValuesRow key={name} label={name} values={urls} />
                ))}
              </dl>
            </Panel>
          )}
          {consolePassword && (
            <Panel title={t('connect.console')}>
              <dl className={classes.values}>
                <ValuesRow label={t('connect.url')} values={consoleUrls} />
                <PasswordRows password={consolePassword} />
              </dl>
            </Panel>
          )}
          <RootCaPanel />
        </Stack>
      )}
    </Loaded>
  );
}

export function ConnectPage() {
  const { t } = useTranslation(['design', 'shell']);
  const title = t('shell:nav.connect');
  return (
    <WithCluster title={title}>
      {() => (
        <>
          <PageHeader title={title} description={t('connect.about')} />
          <Details />
        </>
      )}
    </WithCluster>
  );
}
