import { Button, Stack, Switch, Text } from '@mantine/core';
import { useTranslation } from 'react-i18next';
import type { Node } from 'yaml';

import { Panel, RichText } from '../../../components';
import classes from '../design.module.css';
import { setOptional, setWords, splitWords } from '../source/cluster';
import { listAt, textAt } from '../source/read';
import { CHANNELS, isSet, NOTIFY, setChannel, type Channel } from '../source/settings';
import { fieldId, useFormContext } from './context';
import { Field } from './Field';
import { Choice, SecretSetting, Setting } from './settings';

const EMAIL = [...NOTIFY, 'email'];
const LANGUAGE = [...NOTIFY, 'language'];

function EmailFields({ root }: { root: Node }) {
  const { t } = useTranslation('design');
  const field = (key: 'server' | 'port' | 'from' | 'to' | 'user') => ({
    label: t(`notify.${key}`),
    path: [...EMAIL, key],
  });
  return (
    <div className={classes.pairs}>
      <Setting root={root} {...field('server')} halfWidth />
      <Setting root={root} {...field('port')} kind="count" placeholder="587" />
      <Setting root={root} {...field('from')} halfWidth />
      <Field
        {...field('to')}
        placeholder={t('notify.toHint')}
        value={listAt(root, ...EMAIL, 'to').join(', ')}
        whenComplete
        write={(text, value) => setWords(text, [...EMAIL, 'to'], splitWords(value))}
      />
      <Setting root={root} {...field('user')} kind="optional" placeholder={t('notify.userHint')} />
      <SecretSetting
        root={root}
        name={t('notify.password')}
        path={[...EMAIL, 'passwordFrom']}
        placeholder={t('form.optional')}
      />
    </div>
  );
}

function ChannelRow({ root, channel }: { root: Node; channel: Channel }) {
  const { t } = useTranslation('design');
  const { apply } = useFormContext();
  const path = [...NOTIFY, channel];
  const [title, isEnabled] = [t(`notify.channels.${channel}`), isSet(root, path)];
  return (
    <Stack role="group" aria-label={title} gap="xs" className={classes.row}>
      <Switch
        id={fieldId(path)}
        label={title}
        checked={isEnabled}
        onChange={({ currentTarget: { checked } }) => apply((text) => setChannel(text, channel, checked))}
      />
      {isEnabled && channel === 'email' && <EmailFields root={root} />}
      {isEnabled && channel !== 'email' && (
        <SecretSetting root={root} name={t('notify.url')} path={[...path, 'urlFrom']} />
      )}
      {isEnabled && (channel === 'dingtalk' || channel === 'feishu') && (
        <SecretSetting
          root={root}
          name={t('notify.signingSecret')}
          path={[...path, 'secretFrom']}
          placeholder={t('form.optional')}
        />
      )}
    </Stack>
  );
}

export function NotifySection({ root }: { root: Node }) {
  const { t } = useTranslation('design');
  const { apply } = useFormContext();
  // `notify` is invalid without a channel.
  const actions = isSet(root, NOTIFY) && !CHANNELS.some((channel) => isSet(root, [...NOTIFY, channel])) && (
    <Button variant="default" size="xs" onClick={() => apply((text) => setOptional(text, NOTIFY, ''))}>
      {t('notify.remove')}
    </Button>
  );
  return (
    <Panel title={t('notify.title')} description={t('notify.about')} actions={actions} flush>
      {CHANNELS.map((channel) => (
        <ChannelRow key={channel} root={root} channel={channel} />
      ))}
      {isSet(root, NOTIFY) && (
        <Stack gap="xs" className={classes.row}>
          <Choice
            label={t('notify.language')}
            path={LANGUAGE}
            value={textAt(root, ...LANGUAGE) || 'en'}
            options={[
              ['en', 'English'],
              ['zh-CN', '简体中文'],
            ]}
            write={(text, value) => setOptional(text, LANGUAGE, value)}
          />
          <Text size="xs" c="dimmed">
            <RichText text={t('secret.about')} />
          </Text>
        </Stack>
      )}
    </Panel>
  );
}
