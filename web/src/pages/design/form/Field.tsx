// A text field that edits one value of the draft.

import { TextInput } from '@mantine/core';
import type { TextInputProps } from '@mantine/core';
import { useEffect, useEffectEvent, useRef, useState } from 'react';

import { RichText } from '../../../components';
import { setText, toHalfWidth } from '../source/cluster';
import type { Path } from '../source/tree';
import { fieldId, useFormContext, useProblemAt } from './context';

/** Parsing a large file on every key would make typing slow. */
const TYPING_PAUSE_MS = 250;

interface Props extends Omit<TextInputProps, 'value' | 'onChange'> {
  path: Path;
  value: string;
  write?: (text: string, value: string) => string;
  /** Writes only when the user leaves the field or presses Enter, because a partial value would do harm. */
  whenComplete?: boolean;
  /** Converts full-width input, for values such as addresses that cannot contain it. */
  halfWidth?: boolean;
  /** The reason why a value must not be written. */
  refuse?: (value: string) => string | undefined;
}

export function Field({ path, value, write, whenComplete, halfWidth, refuse, ...input }: Props) {
  const { apply, pending } = useFormContext();
  const problem = useProblemAt(path);
  const element = useRef<HTMLInputElement>(null);
  const [typed, setTyped] = useState<{ text: string; over: string }>();
  // Input is dropped if the value changes by other means, for example when the row moves to another host.
  if (typed && typed.over !== value) setTyped(undefined);
  const text = typed?.text ?? value;
  const refusal = text === value ? undefined : refuse?.(text);

  function commit(): boolean {
    if (refusal) return false;
    const entered = halfWidth ? toHalfWidth(text) : text;
    const isWritten =
      text === value || apply((source) => (write ? write(source, entered) : setText(source, path, entered)));
    setTyped(undefined);
    return isWritten;
  }

  const flush = useEffectEvent(() => {
    if (refusal) element.current?.focus();
    return commit();
  });

  useEffect(() => {
    if (!typed) return;
    const flushNow = () => flush();
    pending.add(flushNow);
    // An empty value may remove its key, which should not happen halfway through retyping it.
    const timer = whenComplete || typed.text === '' ? undefined : setTimeout(flushNow, TYPING_PAUSE_MS);
    return () => {
      pending.delete(flushNow);
      clearTimeout(timer);
    };
  }, [typed, whenComplete, pending]);

  return (
    <TextInput
      {...input}
      ref={element}
      id={fieldId(path)}
      value={text}
      error={refusal ?? (problem && <RichText text={problem} />)}
      autoComplete="off"
      autoCapitalize="off"
      spellCheck={false}
      onChange={(event) => setTyped({ text: event.currentTarget.value, over: value })}
      onBlur={commit}
      onKeyDown={(event) => {
        if (event.key === 'Enter' && !event.nativeEvent.isComposing) commit();
        if (event.key === 'Escape') setTyped(undefined);
      }}
    />
  );
}
