import { Button } from '@mantine/core';
import { useState } from 'react';
import { useTranslation } from 'react-i18next';

import type { Template } from '../../api/types';
import { ErrorState, LoadingState, PageHeader } from '../../components';
import { ConfirmDialog } from '../operate/Dialog';
import { TemplateGallery } from './TemplateGallery';
import { useDocument } from './useDocument';
import { Workbench } from './Workbench';

export function DesignPage() {
  const { t } = useTranslation('design');
  const source = useDocument();
  const { file, text } = source;
  const [isBrowsing, setBrowsing] = useState(false);
  const [replacement, setReplacement] = useState<Template>();

  function start(template: Template) {
    source.change(() => template.text);
    setBrowsing(false);
    window.scrollTo(0, 0);
  }

  if (!file.data) {
    return (
      <>
        <PageHeader title={t('title')} />
        {file.error ? <ErrorState error={file.error} onRetry={file.refetch} /> : <LoadingState />}
      </>
    );
  }
  if (text !== null && !isBrowsing) {
    return <Workbench source={source} path={file.data.path} text={text} onBrowse={() => setBrowsing(true)} />;
  }
  const back = text !== null && (
    <Button variant="default" onClick={() => setBrowsing(false)}>
      {t('gallery.back')}
    </Button>
  );
  return (
    <>
      <PageHeader title={t('title')} description={t('gallery.intro')} actions={back} />
      <TemplateGallery onChoose={text === null ? start : setReplacement} />
      <ConfirmDialog
        opened={replacement !== undefined}
        title={t('gallery.replaceTitle')}
        confirmLabel={t('gallery.replace')}
        onConfirm={() => replacement && start(replacement)}
        onClose={() => setReplacement(undefined)}
      >
        {t('gallery.replaceText')}
      </ConfirmDialog>
    </>
  );
}
