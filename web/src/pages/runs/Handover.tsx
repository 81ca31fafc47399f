import { Button, Group, Stack, Text } from '@mantine/core';
import { useDisclosure } from '@mantine/hooks';
import { Download } from 'lucide-react';
import { useTranslation } from 'react-i18next';

import type { HandoverFile, Message } from '../../api/types';
import { MessageList, Notice, Panel } from '../../components';
import { download } from '../design/download';
import classes from './runs.module.css';

function FileItem({ file: { name, content } }: { file: HandoverFile }) {
  const { t } = useTranslation('operate');
  const [isShown, { toggle }] = useDisclosure();
  return (
    <div role="group" aria-label={name}>
      <Group gap="xs">
        <Text ff="monospace" flex="1 1 12rem">
          {name}
        </Text>
        <Button variant="subtle" size="xs" aria-expanded={isShown} onClick={toggle}>
          {t(isShown ? 'files.hide' : 'files.show')}
        </Button>
        <Button
          variant="default"
          size="xs"
          leftSection={<Download size={14} />}
          onClick={() => download(name, content)}
        >
          {t('files.download')}
        </Button>
      </Group>
      {isShown && (
        <pre className={classes.text} role="region" tabIndex={0} aria-label={name}>
          {content}
        </pre>
      )}
    </div>
  );
}

export function Handover({ steps, files }: { steps: Message[]; files: HandoverFile[] }) {
  const { t } = useTranslation('operate');
  return (
    <>
      {files.length > 0 && (
        <Panel title={t('files.title')}>
          <Stack gap="sm">
            <Notice tone="warning">{t('files.warning')}</Notice>
            {files.map((file) => (
              <FileItem key={file.name} file={file} />
            ))}
          </Stack>
        </Panel>
      )}
      {steps.length > 0 && (
        <Panel title={t('files.steps')}>
          <MessageList messages={steps} />
        </Panel>
      )}
    </>
  );
}
