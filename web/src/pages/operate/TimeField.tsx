// A past time, typed in the browser's zone.

import { Button, Group, Text, TextInput } from '@mantine/core';
import { useFocusWithin } from '@mantine/hooks';
import { useState } from 'react';
import { useTranslation } from 'react-i18next';

import { RelativeTime, Time } from '../../components';
import { formatTime, formatUtc, formatZone } from '../../format';
import { useLive } from '../../live/useLive';
import { parseTime } from '../../localTime';

/** One instant in three forms, so that a wrong zone or day stands out. */
export function TimeEcho({ ms }: { ms: number }) {
  return (
    <Text data-echo>
      <b>
        <Time ms={ms} />
      </b>
      {formatZone(ms) !== 'UTC' && (
        <>
          {' = '}
          <span className="nowrap">{formatUtc(ms)}</span>
        </>
      )}
      {' · '}
      <RelativeTime ms={ms} />
    </Text>
  );
}

export function TimeField({ value, onChange }: { value: string; onChange: (value: string) => void }) {
  const { t } = useTranslation('operate');
  const { readClock } = useLive();
  const { ref, focused } = useFocusWithin();
  // The operation is derived when the text changes, so the text is judged at that time too.
  const [typedMs, setTypedMs] = useState(readClock);
  const instants = parseTime(value);
  const [ms, other] = instants ?? [];

  function findError() {
    if (!instants) return value && !focused ? t('time.invalid') : null;
    if (ms === undefined) return t('time.skipped');
    if (other !== undefined) return t('time.ambiguous');
    return ms > typedMs ? t('time.future') : null;
  }

  function change(text: string) {
    setTypedMs(readClock());
    onChange(text);
  }

  return (
    <div>
      <TextInput
        ref={ref}
        label={t('time.label', {
          zone: `${new Intl.DateTimeFormat().resolvedOptions().timeZone}, ${formatZone(typedMs)}`,
        })}
        description={t('time.about')}
        placeholder="YYYY-MM-DD HH:MM:SS"
        autoComplete="off"
        value={value}
        error={findError()}
        onChange={(event) => change(event.currentTarget.value)}
      />
      <Group gap="xs" mt={6} role="status">
        {ms !== undefined && other === undefined && <TimeEcho ms={ms} />}
        {other !== undefined &&
          instants?.map(formatTime).map((text) => (
            <Button key={text} variant="default" size="compact-sm" onClick={() => change(text)}>
              {text}
            </Button>
          ))}
      </Group>
    </div>
  );
}
