import { Stack, Switch, Text } from '@mantine/core';
import { useTranslation } from 'react-i18next';
import type { Node } from 'yaml';

import { Panel, RichText } from '../../../components';
import classes from '../design.module.css';
import { setOptional } from '../source/cluster';
import { textAt, type HostValues } from '../source/read';
import { BACKUP, choiceAt, DATABASE, isSet, MODES, setBackupTarget, TARGETS } from '../source/settings';
import { fieldId, useFormContext } from './context';
import { Choice, SecretSetting, Setting } from './settings';

const TO = [...BACKUP, 'to'];
const DIRECTORY = [...TO, 'directory'];
const S3 = [...TO, 's3'];

interface Props {
  root: Node;
  hosts: HostValues[];
}

function Hint({ text }: { text: string }) {
  return (
    <Text size="xs" c="dimmed" className={classes.fullRow}>
      <RichText text={text} />
    </Text>
  );
}

function DirectoryFields({ root, hosts }: Props) {
  const { t } = useTranslation('design');
  const path = [...DIRECTORY, 'host'];
  const members = hosts.filter(({ roles }) => roles.includes('database')).map(({ name }) => [name, name] as const);
  return (
    <>
      <Setting root={root} label={t('backup.path')} path={[...DIRECTORY, 'path']} placeholder="/mnt/backup" />
      <Choice
        label={t('backup.host')}
        path={path}
        value={textAt(root, ...path)}
        options={[['', t('backup.defaultHost')], ...members]}
        write={(text, value) => setOptional(text, path, value)}
      />
      <Hint text={t('backup.pathAbout')} />
    </>
  );
}

function S3Fields({ root }: { root: Node }) {
  const { t } = useTranslation('design');
  const field = (key: 'endpoint' | 'bucket' | 'prefix' | 'region') => ({
    root,
    label: t(`backup.${key}`),
    path: [...S3, key],
  });
  return (
    <>
      <Setting {...field('endpoint')} placeholder="https://s3.example.com" />
      <Setting {...field('bucket')} />
      <Setting {...field('region')} kind="optional" placeholder="us-east-1" />
      <Setting {...field('prefix')} kind="optional" placeholder={t('form.optional')} />
      <SecretSetting root={root} name={t('backup.accessKey')} path={[...S3, 'accessKeyFrom']} />
      <SecretSetting root={root} name={t('backup.secretKey')} path={[...S3, 'secretKeyFrom']} />
      <Hint text={t('secret.about')} />
    </>
  );
}

export function BackupSection({ root, hosts }: Props) {
  const { t } = useTranslation('design');
  const { apply } = useFormContext();
  const isEnabled = isSet(root, BACKUP);
  const target = choiceAt(root, TO, TARGETS) ?? 'directory';
  const mode = choiceAt(root, DATABASE, MODES);
  // Backups that the mode does not allow stay visible, so that they can be switched off.
  if (!isEnabled && (!mode || mode === 'external')) return null;
  return (
    <Panel title={t('backup.title')} description={t('backup.about')}>
      <Stack gap="sm">
        <Switch
          id={fieldId(BACKUP)}
          label={t('backup.enable')}
          checked={isEnabled}
          onChange={({ currentTarget: { checked } }) =>
            apply((text) => setBackupTarget(text, checked ? target : undefined))
          }
        />
        {isEnabled && (
          <div className={classes.pairs}>
            <div className={classes.fullRow}>
              <Choice
                label={t('backup.target')}
                path={[...TO, 'target']}
                value={target}
                options={TARGETS.map((each) => [each, t(`backup.targets.${each}`)] as const)}
                write={setBackupTarget}
              />
            </div>
            {target === 's3' ? <S3Fields root={root} /> : <DirectoryFields root={root} hosts={hosts} />}
            <Setting
              root={root}
              className={classes.fullRow}
              label={t('backup.schedule')}
              description={<RichText text={t('backup.scheduleAbout')} />}
              path={[...BACKUP, 'schedule']}
              kind="optional"
              halfWidth
              placeholder="daily 02:30"
            />
            <Setting
              root={root}
              label={t('backup.daily')}
              path={[...BACKUP, 'keep', 'daily']}
              kind="count"
              placeholder="7"
            />
            <Setting
              root={root}
              label={t('backup.weekly')}
              path={[...BACKUP, 'keep', 'weekly']}
              kind="count"
              placeholder="4"
            />
          </div>
        )}
      </Stack>
    </Panel>
  );
}
