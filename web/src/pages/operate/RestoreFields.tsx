import { Group, Radio, Stack, TagsInput, TextInput } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { useTranslation } from 'react-i18next';

import { api, unwrap } from '../../api/client';
import { useLive } from '../../live/useLive';
import { affectedSchemas, MODES, scopeOf, SCOPES, selectionOf, toDraft, toOperation } from './restoreDraft';
import type { Restore, RestoreDraft } from './restoreDraft';
import { RestoreServices } from './RestoreServices';
import { RestoreTarget } from './RestoreTarget';
import { useServices } from './services';

function Selection({ draft, onChange }: { draft: RestoreDraft; onChange: (draft: RestoreDraft) => void }) {
  const { t } = useTranslation('operate');
  const [scope, selection, isCopy] = [scopeOf(draft), selectionOf(draft), draft.mode === 'copy'];
  const isSingle = isCopy && scope === 'schemas';
  return (
    <>
      {draft.mode !== 'empty' && (
        <Radio.Group
          label={t('form.scope')}
          value={scope}
          onChange={(next) => onChange({ ...draft, scope: next as typeof scope })}
        >
          <Group mt={6}>
            {SCOPES.map((each) => (
              <Radio key={each} value={each} label={t(`form.scopes.${each}`)} />
            ))}
          </Group>
        </Radio.Group>
      )}
      <TagsInput
        key={scope}
        label={t(isSingle ? 'form.schema' : `form.${scope}`)}
        description={scope === 'tables' && t(isCopy ? 'form.tablesCopyAbout' : 'form.tablesAbout')}
        maxTags={isSingle ? 1 : undefined}
        comboboxProps={{ withinPortal: false }}
        value={selection}
        onChange={(chosen) => onChange({ ...draft, [scope]: chosen })}
      />
      {isCopy && (isSingle || selection.length === 1) && (
        <TextInput
          label={t(isSingle ? 'form.newName' : 'form.newTableName')}
          value={draft.newName}
          onChange={(event) => onChange({ ...draft, newName: event.currentTarget.value.trim() })}
        />
      )}
    </>
  );
}

export function RestoreFields({ operation, onChange }: { operation: Restore; onChange: (operation: Restore) => void }) {
  const { t } = useTranslation('operate');
  const { readClock } = useLive();
  const [draft, setDraft] = useState(() => toDraft(operation));
  const services = useServices();
  const { data } = useQuery({
    queryKey: ['operations', 'backups'],
    queryFn: ({ signal }) => unwrap(api.GET('/api/backups', { signal })),
  });
  const backups = data?.backups.filter((backup) => backup.kind.id === 'database') ?? [];
  const affected = (by: RestoreDraft) =>
    services.filter(({ schemas }) => schemas.some((schema) => affectedSchemas(by).includes(schema)));

  function change(next: RestoreDraft) {
    // A listed service keeps the operator's choice. One that is already stopped must not be started unasked.
    const listed = affected(draft);
    const stopServices = affected(next)
      .filter((it) => (listed.includes(it) ? operation.stopServices?.includes(it.name) : !it.hasStoppedInstance))
      .map(({ name }) => name);
    setDraft(next);
    onChange({ ...toOperation(next, readClock()), stopServices, startServices: operation.startServices });
  }

  return (
    <>
      <RestoreTarget draft={draft} backups={backups} onChange={change} />
      <Radio.Group
        label={t('form.mode')}
        value={draft.mode}
        onChange={(mode) => change({ ...draft, mode: mode as typeof draft.mode })}
      >
        <Stack gap="xs" mt={6}>
          {MODES.map((each) => (
            <Radio key={each} value={each} label={t(`form.modes.${each}`)} description={t(`form.modes.${each}About`)} />
          ))}
        </Stack>
      </Radio.Group>
      {draft.mode !== 'test' && <Selection draft={draft} onChange={change} />}
      {affectedSchemas(draft).length > 0 && (
        <RestoreServices services={affected(draft)} operation={operation} onChange={onChange} />
      )}
    </>
  );
}
