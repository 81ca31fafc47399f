import { Button, Group, Stack, Text } from '@mantine/core';
import { useTranslation } from 'react-i18next';

import { Notice } from '../../components';
import { Dialog } from '../operate/Dialog';
import { Comparison } from './editor/Comparison';
import type { ClusterDocument } from './useDocument';

export function ConflictDialog({ source: { conflict, text, resolve } }: { source: ClusterDocument }) {
  const { t } = useTranslation(['design', 'common']);
  return (
    <Dialog opened={conflict !== undefined} onClose={() => resolve('later')} title={t('conflict.title')} size="60rem">
      {conflict && (
        <Stack gap="sm">
          <Text>{t('conflict.text')}</Text>
          {typeof conflict.text !== 'string' && <Notice tone="warning">{t('conflict.deleted')}</Notice>}
          <Group fz="xs" fw={600}>
            <Text inherit c="red">
              {t('conflict.onDisk')}
            </Text>
            <Text inherit c="green">
              {t('conflict.inDraft')}
            </Text>
          </Group>
          <Comparison disk={conflict.text ?? ''} draft={text ?? ''} />
          <Group justify="flex-end" gap="xs">
            <Button variant="subtle" color="gray" onClick={() => resolve('later')} data-autofocus>
              {t('common:action.cancel')}
            </Button>
            <Button variant="default" onClick={() => resolve('disk')}>
              {t('conflict.load')}
            </Button>
            <Button variant="default" onClick={() => resolve('draft')}>
              {t('conflict.keep')}
            </Button>
          </Group>
        </Stack>
      )}
    </Dialog>
  );
}
