import { NativeSelect, Radio, Stack, TagsInput, TextInput } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { useTranslation } from 'react-i18next';

import { api, unwrap } from '../../api/client';
import { formatTime } from '../../format';
import type { OperationOf } from './catalogue';

type Restore = OperationOf<'restore'>;
const MODES = ['test', 'copy', 'empty', 'replace'] as const;
type Mode = (typeof MODES)[number];

function modeOf({ replace, newName, schemas }: Restore): Mode {
  if (replace) return 'replace';
  if (newName) return 'copy';
  return schemas.length > 0 ? 'empty' : 'test';
}

/** Without a schema the request would be a test restore. An empty new name keeps it incomplete until one is chosen. */
function withSchemas(operation: Restore, mode: Mode, schemas: string[]): Restore {
  if (mode !== 'empty') return { ...operation, schemas };
  return { ...operation, schemas, newName: schemas.length === 0 ? '' : null };
}

export function RestoreFields({ operation, onChange }: { operation: Restore; onChange: (operation: Restore) => void }) {
  const { t } = useTranslation('operate');
  const [mode, setMode] = useState(() => modeOf(operation));
  const { data } = useQuery({
    queryKey: ['operations', 'backups'],
    queryFn: ({ signal }) => unwrap(api.GET('/api/backups', { signal })),
  });
  const backups = data?.backups.filter((backup) => backup.kind.id === 'database') ?? [];
  const labels = new Map<string, string>([
    [operation.backup, operation.backup],
    ['latest', t('form.latest')],
    ...backups.map(({ id, takenMs }) => [id, `${formatTime(takenMs)} · ${id}`] as const),
  ]);
  const schemas = (backups.find(({ id }) => id === operation.backup) ?? backups[0])?.schemas ?? [];
  const archived =
    data?.recoverableUntilMs && new Date(data.recoverableUntilMs).toJSON().slice(0, 19).replace('T', ' ');

  function choose(next: Mode) {
    setMode(next);
    // Only a sole schema is preselected, so that a replacement never covers more than the user has named.
    const chosen = operation.schemas.length === 0 && schemas.length === 1 ? schemas : operation.schemas;
    const changed = { ...operation, newName: next === 'copy' ? '' : null, replace: next === 'replace' };
    onChange(withSchemas(changed, next, next === 'test' ? [] : chosen.slice(0, next === 'copy' ? 1 : undefined)));
  }

  return (
    <>
      <NativeSelect
        label={t('form.backup')}
        data={[...labels].map(([value, label]) => ({ value, label }))}
        value={operation.backup}
        onChange={(event) => onChange({ ...operation, backup: event.currentTarget.value })}
      />
      <TextInput
        label={t('form.until')}
        description={`${t('form.untilAbout')} ${archived ? t('form.recoverable', { time: archived }) : ''}`}
        placeholder="YYYY-MM-DD HH:MM:SS"
        value={operation.until ?? ''}
        onChange={(event) => onChange({ ...operation, until: event.currentTarget.value || null })}
      />
      <Radio.Group label={t('form.mode')} value={mode} onChange={(next) => choose(next as Mode)}>
        <Stack gap="xs" mt={6}>
          {MODES.map((each) => (
            <Radio key={each} value={each} label={t(`form.modes.${each}`)} description={t(`form.modes.${each}About`)} />
          ))}
        </Stack>
      </Radio.Group>
      {mode !== 'test' && (
        <TagsInput
          label={t(mode === 'copy' ? 'form.schema' : 'form.schemas')}
          data={schemas}
          maxTags={mode === 'copy' ? 1 : undefined}
          comboboxProps={{ withinPortal: false }}
          value={operation.schemas}
          onChange={(chosen) => onChange(withSchemas(operation, mode, chosen))}
        />
      )}
      {mode === 'copy' && (
        <TextInput
          label={t('form.newName')}
          value={operation.newName ?? ''}
          onChange={(event) => onChange({ ...operation, newName: event.currentTarget.value.trim() })}
        />
      )}
    </>
  );
}
