// Controls that the lists of hosts, networks and schemas share.

import { ActionIcon, Button, type TextInputProps } from '@mantine/core';
import { Plus, Trash2 } from 'lucide-react';
import type { ComponentProps } from 'react';
import { useTranslation } from 'react-i18next';

import classes from '../design.module.css';
import type { Path } from '../source/tree';
import { Field } from './Field';

interface NameFieldProps extends Pick<TextInputProps, 'label'> {
  path: Path;
  value: string;
  siblings: { name: string }[];
  write: (text: string, name: string) => string;
}

/** A name that others refer to. An empty or duplicate one would lose track of those references. */
export function NameField({ siblings, ...field }: NameFieldProps) {
  const { t } = useTranslation('design');
  function refuse(name: string) {
    if (name === '') return t('form.nameEmpty');
    return siblings.some((sibling) => sibling.name === name) ? t('form.nameTaken') : undefined;
  }
  return <Field {...field} whenComplete refuse={refuse} />;
}

export function AddButton(props: Pick<ComponentProps<'button'>, 'ref' | 'onClick' | 'children'>) {
  return <Button variant="default" size="xs" leftSection={<Plus size={14} />} {...props} />;
}

export function RemoveButton({ label, ...button }: { label: string; disabled?: boolean; onClick: () => void }) {
  return (
    <ActionIcon
      {...button}
      className={classes.remove}
      variant="subtle"
      color="gray"
      size={36}
      aria-label={label}
      title={label}
    >
      <Trash2 size={16} />
    </ActionIcon>
  );
}
