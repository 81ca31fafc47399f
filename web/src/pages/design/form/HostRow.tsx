import { Text } from '@mantine/core';
import { useTranslation } from 'react-i18next';

import { RichText } from '../../../components';
import classes from '../design.module.css';
import { RolePicker } from '../RolePicker';
import { renameHost, setRack, setWords } from '../source/cluster';
import { HOSTS, type HostValues } from '../source/read';
import { useTemplates } from '../templates';
import { fieldId, isWithin, useFormContext } from './context';
import { NameField, RemoveButton } from './controls';
import { Field } from './Field';

interface Props {
  host: HostValues;
  hosts: HostValues[];
  onRemove: () => void;
}

export function HostRow({ host: { index, name, address, rack, roles }, hosts, onRemove }: Props) {
  const { t } = useTranslation('design');
  const { apply, problems } = useFormContext();
  const known = useTemplates().data?.roles ?? [];
  const path = [...HOSTS, index];
  // Problems of the roles, and of keys that have no field.
  const others = problems.filter(
    (problem) => isWithin(problem.path, path) && !['name', 'address', 'rack'].some((key) => problem.path.includes(key)),
  );
  return (
    <div role="group" aria-label={t('form.host', { name })} className={classes.row}>
      <div className={classes.hostFields}>
        <NameField
          label={t('form.hostName')}
          path={[...path, 'name']}
          value={name}
          siblings={hosts}
          write={(text, value) => renameHost(text, index, value)}
        />
        <Field label={t('form.hostAddress')} path={[...path, 'address']} value={address} halfWidth />
        <Field
          label={t('form.hostRack')}
          placeholder={t('form.optional')}
          path={[...path, 'failureDomain', 'rack']}
          value={rack}
          write={(text, value) => setRack(text, index, value)}
        />
        <RemoveButton label={t('form.removeHost', { name })} disabled={hosts.length === 1} onClick={onRemove} />
      </div>
      <RolePicker
        id={fieldId([...path, 'roles'])}
        known={known}
        value={roles}
        onChange={(chosen) => apply((text) => setWords(text, [...path, 'roles'], chosen))}
      />
      {others.map((problem, position) => (
        <Text key={position} c="red" size="xs" mt={6}>
          <RichText text={problem.message} />
        </Text>
      ))}
    </div>
  );
}
