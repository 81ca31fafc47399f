// The form's sections for the cluster, its networks and its addresses.

import { Stack, Switch, Text } from '@mantine/core';
import { useRef } from 'react';
import { useTranslation } from 'react-i18next';

import { Panel } from '../../../components';
import { useLive } from '../../../live/useLive';
import classes from '../design.module.css';
import {
  addNetwork,
  removeNetwork,
  renameNetwork,
  setConsole,
  setOptional,
  setPort,
  setWords,
  splitWords,
} from '../source/cluster';
import { CONSOLE, ENDPOINTS, NETWORKS, SSH, type FormValues } from '../source/read';
import { fieldId, useFormContext, useProblemAt } from './context';
import { AddButton, NameField, RemoveButton } from './controls';
import { Field } from './Field';

interface Props {
  values: FormValues;
}

export function ClusterSection({ values }: Props) {
  const { t } = useTranslation('design');
  const { apply } = useFormContext();
  const deployedName = useLive().cluster?.name;
  const ssh = (key: keyof FormValues['ssh']) => ({
    path: [...SSH, key],
    value: values.ssh[key],
    write: (text: string, value: string) => setOptional(text, [...SSH, key], value),
  });
  return (
    <Panel title={t('form.cluster')}>
      <Stack gap="sm">
        <Field
          label={t('form.name')}
          description={deployedName ? t('form.nameDeployed', { name: deployedName }) : t('form.nameAbout')}
          path={['metadata', 'name']}
          value={values.name}
        />
        <div className={classes.sshFields}>
          <Field label={t('form.sshUser')} placeholder="root" {...ssh('user')} />
          <Field label={t('form.sshPort')} placeholder="22" inputMode="numeric" {...ssh('port')} write={setPort} />
          <Field label={t('form.sshKey')} placeholder="~/.ssh/id_ed25519" {...ssh('keyFile')} />
        </div>
        <Text size="xs" c="dimmed" mt={-6}>
          {t('form.sshAbout')}
        </Text>
        <Switch
          id={fieldId(CONSOLE)}
          label={t('form.console')}
          description={t('form.consoleAbout')}
          error={useProblemAt(CONSOLE)}
          checked={values.hasConsole}
          onChange={({ currentTarget: { checked } }) => apply((text) => setConsole(text, checked))}
        />
      </Stack>
    </Panel>
  );
}

export function NetworksSection({ values: { networks } }: Props) {
  const { t } = useTranslation('design');
  const { apply } = useFormContext();
  const addButton = useRef<HTMLButtonElement>(null);
  const add = (
    <AddButton ref={addButton} onClick={() => apply(addNetwork)}>
      {t('form.addNetwork')}
    </AddButton>
  );
  return (
    <Panel title={t('form.networks')} description={t('form.networksAbout')} actions={add}>
      <Stack gap="sm">
        {networks.map(({ name, cidr }, index) => (
          <div key={index} className={classes.networkFields}>
            <NameField
              label={t('form.networkName')}
              path={[...NETWORKS, index, 'name']}
              value={name}
              siblings={networks}
              write={(text, value) => renameNetwork(text, index, value)}
            />
            <Field label={t('form.networkRange')} path={[...NETWORKS, index, 'cidr']} value={cidr} halfWidth />
            <RemoveButton
              label={t('form.removeNetwork', { name })}
              disabled={networks.length === 1}
              onClick={() => apply((text) => removeNetwork(text, index)) && addButton.current?.focus()}
            />
          </div>
        ))}
      </Stack>
    </Panel>
  );
}

export function EndpointsSection({ values: { endpoints } }: Props) {
  const { t } = useTranslation('design');
  return (
    <Panel title={t('form.endpoints')} description={t('form.endpointsAbout')}>
      <Stack gap="sm">
        {endpoints.map(({ name, kind, path, address, names }, index) => (
          <div key={index} className={classes.pairs}>
            <Field label={t(`form.endpoint.${kind}`, { name })} path={path} value={address} halfWidth />
            <Field
              label={t('form.endpointNames', { name })}
              placeholder={t('form.endpointNamesHint')}
              path={[...ENDPOINTS, index, 'names']}
              value={names.join(', ')}
              whenComplete
              write={(text, value) => setWords(text, [...ENDPOINTS, index, 'names'], splitWords(value))}
            />
          </div>
        ))}
      </Stack>
    </Panel>
  );
}

export function ExternalsSection({ values: { externals } }: Props) {
  const { t } = useTranslation('design');
  return (
    <Panel title={t('form.externals')} description={t('form.externalsAbout')}>
      <div className={classes.pairs}>
        {externals.map(({ kind, name, path, value }) => (
          <Field key={fieldId(path)} label={t(`form.external.${kind}`, { name })} path={path} value={value} halfWidth />
        ))}
      </div>
    </Panel>
  );
}
