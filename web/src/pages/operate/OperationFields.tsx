// The fields of each operation.

import { Checkbox, Input, NativeSelect, SimpleGrid, TextInput } from '@mantine/core';
import { useTranslation } from 'react-i18next';

import type { Operation } from '../../api/types';
import { useLive } from '../../live/useLive';
import { RolePicker } from '../design/RolePicker';
import { isHostName, type OperationOf } from './catalogue';
import { CheckList } from './CheckList';
import { useChoices, useHostChoices } from './queries';
import { RestoreFields } from './RestoreFields';

interface Props<T = Operation> {
  operation: T;
  onChange: (operation: Operation) => void;
}

function MaintenanceFields({ operation, onChange }: Props<OperationOf<'enterMaintenance' | 'exitMaintenance'>>) {
  const { t } = useTranslation('operate');
  const isEntering = operation.type === 'enterMaintenance';
  const options = useHostChoices()
    .filter((host) => host.maintenance !== isEntering)
    .map((host) => host.name);
  return (
    <CheckList
      label={t('form.hosts')}
      options={options}
      value={operation.hosts}
      onChange={(hosts) => onChange({ ...operation, hosts })}
    />
  );
}

function SwitchoverFields({ operation, onChange }: Props<OperationOf<'switchover'>>) {
  const { t } = useTranslation('operate');
  const primary = useLive().cluster?.database?.primary;
  const targets = useChoices().data?.switchoverTargets.filter((host) => host !== primary) ?? [];
  return (
    <NativeSelect
      label={t('form.newPrimary')}
      description={primary && t('form.currentPrimary', { host: primary })}
      data={[
        { value: '', label: t('form.automatic') },
        ...new Set([...targets, ...(operation.to ? [operation.to] : [])]),
      ]}
      value={operation.to ?? ''}
      onChange={(event) => onChange({ ...operation, to: event.currentTarget.value || null })}
    />
  );
}

function NewHostFields({ operation, onChange }: Props<OperationOf<'addHost' | 'replaceHost'>>) {
  const { t } = useTranslation('operate');
  return (
    <SimpleGrid cols={{ base: 1, xs: 2 }}>
      {(['name', 'address'] as const).map((key) => (
        <TextInput
          key={key}
          label={t(`form.${key}`)}
          autoComplete="off"
          autoCapitalize="off"
          spellCheck={false}
          value={operation[key]}
          error={key === 'name' && operation.name !== '' && !isHostName(operation.name) && t('form.nameRule')}
          onChange={(event) => onChange({ ...operation, [key]: event.currentTarget.value.trim() })}
        />
      ))}
    </SimpleGrid>
  );
}

function AddHostFields({ operation, onChange }: Props<OperationOf<'addHost'>>) {
  const { t } = useTranslation('operate');
  const known = useChoices().data?.roles ?? [];
  return (
    <>
      <NewHostFields operation={operation} onChange={onChange} />
      <div>
        <Input.Label labelElement="div">{t('form.roles')}</Input.Label>
        <RolePicker known={known} value={operation.roles} onChange={(roles) => onChange({ ...operation, roles })} />
      </div>
    </>
  );
}

function ReplaceHostFields({ operation, onChange }: Props<OperationOf<'replaceHost'>>) {
  const { t } = useTranslation('operate');
  const hosts = useHostChoices().map(({ name, reachable }) => ({
    value: name,
    label: reachable === false ? t('form.unreachable', { host: name }) : name,
  }));
  return (
    <>
      <NativeSelect
        label={t('form.old')}
        data={[{ value: '', label: t('form.choose') }, ...hosts]}
        value={operation.old}
        onChange={(event) => onChange({ ...operation, old: event.currentTarget.value, lost: false })}
      />
      <Checkbox
        label={t('form.lost')}
        description={t('form.lostAbout')}
        checked={operation.lost}
        onChange={(event) => onChange({ ...operation, lost: event.currentTarget.checked })}
      />
      <NewHostFields operation={operation} onChange={onChange} />
    </>
  );
}

const useServiceNames = () => useChoices().data?.services.map(({ name }) => name) ?? [];

function ServicesFields({ operation, onChange }: Props<OperationOf<'stopServices' | 'startServices'>>) {
  const { t } = useTranslation('operate');
  return (
    <CheckList
      label={t('groups.services')}
      options={useServiceNames()}
      value={operation.services}
      onChange={(services) => onChange({ ...operation, services })}
    />
  );
}

function RestartFields({ operation, onChange }: Props<OperationOf<'restartService'>>) {
  const { t } = useTranslation('operate');
  return (
    <NativeSelect
      label={t('form.service')}
      data={[{ value: '', label: t('form.choose') }, ...useServiceNames()]}
      value={operation.service}
      onChange={(event) => onChange({ ...operation, service: event.currentTarget.value })}
    />
  );
}

function DrillFields({ operation, onChange }: Props<OperationOf<'drill'>>) {
  const { t } = useTranslation('operate');
  return (
    <>
      <CheckList
        label={t('form.faults')}
        description={t('form.faultsAbout')}
        options={useChoices().data?.faults ?? []}
        value={operation.faults}
        onChange={(faults) => onChange({ ...operation, faults })}
      />
      <Checkbox
        label={t('form.expectLoss')}
        checked={operation.expectLoss}
        onChange={(event) => onChange({ ...operation, expectLoss: event.currentTarget.checked })}
      />
    </>
  );
}

export function OperationFields({ operation, onChange }: Props) {
  switch (operation.type) {
    case 'enterMaintenance':
    case 'exitMaintenance':
      return <MaintenanceFields operation={operation} onChange={onChange} />;
    case 'switchover':
      return <SwitchoverFields operation={operation} onChange={onChange} />;
    case 'addHost':
      return <AddHostFields operation={operation} onChange={onChange} />;
    case 'replaceHost':
      return <ReplaceHostFields operation={operation} onChange={onChange} />;
    case 'restore':
      return <RestoreFields operation={operation} onChange={onChange} />;
    case 'stopServices':
    case 'startServices':
      return <ServicesFields operation={operation} onChange={onChange} />;
    case 'restartService':
      return <RestartFields operation={operation} onChange={onChange} />;
    case 'drill':
      return <DrillFields operation={operation} onChange={onChange} />;
    default:
      return null;
  }
}
