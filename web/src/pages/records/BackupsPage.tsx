import { Button, Stack } from '@mantine/core';
import { Archive } from 'lucide-react';
import { useTranslation } from 'react-i18next';
import { Link } from 'react-router';

import { useBackups } from '../../api/records';
import type { BackupsView, BackupView } from '../../api/types';
import {
  DataTable,
  EmptyState,
  Facts,
  Limited,
  Notice,
  PageHeader,
  Panel,
  RelativeTime,
  RichText,
  Time,
  ToneBadge,
} from '../../components';
import { formatBytes, formatList } from '../../format';
import { useSession } from '../../session/useSession';
import { OperationButton } from '../operate/OperationButton';
import { Loaded, Warnings } from '../common/Loaded';
import { WithCluster } from '../common/StageState';

function When({ ms }: { ms: number }) {
  return (
    <>
      <b>
        <RelativeTime ms={ms} />
      </b>
      <div className="muted">
        <Time ms={ms} />
      </div>
    </>
  );
}

function BackupRow({ backup: { id, kind, takenMs, host, bytes, verified, schemas } }: { backup: BackupView }) {
  const { t } = useTranslation('views');
  const { isOperator } = useSession();
  return (
    <tr data-backup={id}>
      <td>
        <span className="mono">{id}</span>
        {schemas.length > 0 && <div className="muted">{formatList(schemas)}</div>}
      </td>
      <td>{kind.title}</td>
      <td>
        <Time ms={takenMs} />
      </td>
      <td>{host}</td>
      <td className="nowrap">{bytes != null && formatBytes(bytes)}</td>
      <td>
        {verified != null && (
          <ToneBadge tone={verified ? 'good' : 'bad'}>{t(verified ? 'backups.verified' : 'backups.failed')}</ToneBadge>
        )}
      </td>
      {isOperator && (
        <td>
          {kind.id === 'database' && (
            <OperationButton
              initial={{ type: 'restore', backup: id }}
              variant="default"
              size="compact-xs"
              aria-label={t('backups.restoreNamed', { id })}
            >
              {t('backups.restore')}
            </OperationButton>
          )}
        </td>
      )}
    </tr>
  );
}

function Backups({ view: { configured, backups, complete, recoverableUntilMs, warnings } }: { view: BackupsView }) {
  const { t } = useTranslation(['views', 'shell']);
  const { isOperator } = useSession();
  if (!configured) {
    const edit = isOperator && (
      <Button component={Link} to="/design" variant="default">
        {t('stage.edit')}
      </Button>
    );
    return (
      <Panel>
        <EmptyState icon={Archive} title={t('backups.notConfigured')} actions={edit}>
          <RichText text={t('backups.notConfiguredText')} />
        </EmptyState>
      </Panel>
    );
  }
  const kinds = [...new Set(backups.map(({ kind }) => kind.id))];
  const latest = kinds.flatMap((id) => backups.find(({ kind }) => kind.id === id) ?? []);
  const facts = latest.map(({ kind, takenMs }): [string, number] => [
    t('backups.latest', { kind: kind.title }),
    takenMs,
  ]);
  if (recoverableUntilMs != null) facts.push([t('backups.recoverable'), recoverableUntilMs]);
  const columns = [
    t('backups.id'),
    t('column.kind'),
    t('backups.taken'),
    t('column.host'),
    t('backups.size'),
    t('backups.verification'),
    ...(isOperator ? [t('column.actions')] : []),
  ];
  return (
    <Stack>
      <Warnings messages={warnings} />
      {facts.length > 0 && (
        <Panel>
          <Facts facts={facts.map(([label, ms]) => [label, <When key={label} ms={ms} />])} />
        </Panel>
      )}
      <Panel flush>
        {backups.length === 0 ? (
          <EmptyState icon={Archive} title={t(complete ? 'backups.none' : 'backups.noneReported')} />
        ) : (
          <Limited items={backups} limit={50}>
            {(shown) => (
              <DataTable label={t('shell:nav.backups')} columns={columns}>
                {shown.map((backup) => (
                  <BackupRow key={`${backup.kind.id} ${backup.id} ${backup.host}`} backup={backup} />
                ))}
              </DataTable>
            )}
          </Limited>
        )}
      </Panel>
      {!complete && warnings.length === 0 && (
        <Notice tone="info">
          <RichText text={t('backups.incomplete')} />
        </Notice>
      )}
    </Stack>
  );
}

export function BackupsPage() {
  const { t } = useTranslation(['views', 'shell']);
  const query = useBackups();
  const title = t('shell:nav.backups');
  const create = query.data?.configured && (
    <>
      <OperationButton initial={{ type: 'restore' }} variant="default" size="xs">
        {t('backups.restore')}
      </OperationButton>
      <OperationButton initial={{ type: 'backup' }} size="xs">
        {t('backups.create')}
      </OperationButton>
    </>
  );
  return (
    <WithCluster title={title}>
      {() => (
        <>
          <PageHeader title={title} description={t('backups.description')} actions={create} />
          <Loaded query={query}>{(view) => <Backups view={view} />}</Loaded>
        </>
      )}
    </WithCluster>
  );
}
