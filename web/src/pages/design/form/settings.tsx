// Fields that read their own value from the file.

import { NativeSelect, type NativeSelectProps } from '@mantine/core';
import { useState, type ComponentProps } from 'react';
import { useTranslation } from 'react-i18next';
import type { Node } from 'yaml';

import { RichText } from '../../../components';
import classes from '../design.module.css';
import { asNumber, setOptional, setPruned } from '../source/cluster';
import { textAt } from '../source/read';
import { choiceAt, isReference, setSecret, SOURCES, type Source } from '../source/settings';
import type { Path } from '../source/tree';
import { fieldId, useFormContext, useProblemAt } from './context';
import { Field } from './Field';

interface SettingProps extends Omit<ComponentProps<typeof Field>, 'value' | 'write'> {
  root: Node;
  /** An empty optional value removes its key. A `count` is an optional number. */
  kind?: 'required' | 'optional' | 'count';
}

export function Setting({ root, kind = 'required', ...field }: SettingProps) {
  const { path } = field;
  const write = {
    required: undefined,
    optional: (text: string, value: string) => setOptional(text, path, value),
    count: (text: string, value: string) => setPruned(text, path, asNumber(value)),
  }[kind];
  return (
    <Field
      {...field}
      inputMode={kind === 'count' ? 'numeric' : undefined}
      value={textAt(root, ...path)}
      write={write}
    />
  );
}

interface ChoiceProps<Key> extends Pick<NativeSelectProps, 'label' | 'description'> {
  path: Path;
  value: Key;
  options: (readonly [value: Key, label: string])[];
  write: (text: string, value: Key) => string;
}

/** A value that is not among the options is shown too, so that it can be corrected. */
export function Choice<Key extends string>({ path, value, options, write, ...select }: ChoiceProps<Key>) {
  const { apply } = useFormContext();
  const problem = useProblemAt(path);
  const data = new Map<string, string>(options);
  if (!data.has(value)) data.set(value, value);
  return (
    <NativeSelect
      {...select}
      id={fieldId(path)}
      value={value}
      data={[...data].map(([key, label]) => ({ value: key, label }))}
      error={problem && <RichText text={problem} />}
      onChange={({ currentTarget: { value: chosen } }) => apply((text) => write(text, chosen as Key))}
    />
  );
}

interface SecretProps {
  root: Node;
  path: Path;
  name: string;
  /** Makes the secret optional, and describes its absence. */
  placeholder?: string;
}

/** Where a secret is read from. There is no field for its value. */
export function SecretSetting({ root, path, name, placeholder }: SecretProps) {
  const { t } = useTranslation('design');
  const { apply } = useFormContext();
  const written = choiceAt(root, path, SOURCES);
  // An absent secret has no key that could hold the choice.
  const [chosen, setChosen] = useState<Source>('env');
  const source = written ?? chosen;
  const reference = textAt(root, ...path, source);

  function choose(other: Source) {
    setChosen(other);
    if (written) apply((text) => setSecret(text, path, other, reference));
  }

  return (
    <div className={`${classes.pairs} ${classes.fullRow}`}>
      <NativeSelect
        label={t('secret.source', { name })}
        value={source}
        data={SOURCES.filter((each) => each !== 'prompt' || source === each).map((value) => ({
          value,
          label: t(`secret.kind.${value}`),
        }))}
        onChange={(event) => choose(event.currentTarget.value as Source)}
      />
      <Field
        label={t(`secret.reference.${source}`, { name })}
        placeholder={placeholder}
        path={path}
        value={reference}
        whenComplete
        refuse={(value) => (isReference(source, value) ? undefined : t('secret.notReference'))}
        write={(text, value) => setSecret(text, path, source, value, placeholder !== undefined)}
      />
    </div>
  );
}
