// The point in time that a restore returns to, and the backup that it starts from.

import { NativeSelect, Stack, Text, TextInput } from '@mantine/core';
import { useTranslation } from 'react-i18next';

import type { BackupView } from '../../api/types';
import { formatTime } from '../../format';
import { TARGETS, withStatement, type RestoreDraft } from './restoreDraft';
import { StatementSearch } from './StatementSearch';
import { TimeEcho, TimeField } from './TimeField';

interface Props {
  draft: RestoreDraft;
  backups: BackupView[];
  onChange: (draft: RestoreDraft) => void;
}

export function RestoreTarget({ draft, backups, onChange }: Props) {
  const { t } = useTranslation('operate');
  const { target, statement } = draft;
  const labels = new Map<string, string>([
    [draft.backup, draft.backup],
    ['latest', t(target === 'backup' ? 'form.latest' : 'form.latestBefore')],
    ...backups.map(({ id, takenMs }) => [id, `${formatTime(takenMs)} · ${id}`] as const),
  ]);
  const takenMs = backups.find(({ id }) => id === draft.backup)?.takenMs;
  return (
    <>
      <NativeSelect
        label={t('form.target')}
        data={TARGETS.map((value) => ({ value, label: t(`form.targets.${value}`) }))}
        value={target}
        onChange={(event) => onChange({ ...draft, target: event.currentTarget.value as typeof target })}
      />
      {/* It stays mounted, so that its result survives a look at another target. */}
      <div hidden={target !== 'statement'}>
        <StatementSearch
          chosen={statement}
          onChoose={(chosen) => onChange(chosen ? withStatement(draft, chosen) : { ...draft, statement: null })}
        />
      </div>
      {target === 'statement' && statement?.backup && (
        <div role="status">
          <TimeEcho ms={statement.atMs} />
          <Text size="xs" c="dimmed">
            {t('search.chosen', { backup: statement.backup })}
          </Text>
        </div>
      )}
      {target === 'time' && <TimeField value={draft.time} onChange={(time) => onChange({ ...draft, time })} />}
      {target === 'gtid' && (
        <TextInput
          label={t('form.gtid')}
          placeholder="0-1-1234"
          value={draft.gtid}
          onChange={(event) => onChange({ ...draft, gtid: event.currentTarget.value.trim() })}
        />
      )}
      {target !== 'statement' && (
        <Stack gap={6}>
          <NativeSelect
            label={t('form.backup')}
            data={[...labels].map(([value, label]) => ({ value, label }))}
            value={draft.backup}
            onChange={(event) => onChange({ ...draft, backup: event.currentTarget.value })}
          />
          {target === 'backup' && takenMs !== undefined && <TimeEcho ms={takenMs} />}
        </Stack>
      )}
    </>
  );
}
