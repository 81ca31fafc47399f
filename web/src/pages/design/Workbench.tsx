// The form and the editor over one text, beside its analysis.

import { Button, Stack, Tabs } from '@mantine/core';
import { useHotkeys, useWindowEvent } from '@mantine/hooks';
import { Code, Download, LayoutTemplate, ListChecks, Pencil, Rocket, Undo2 } from 'lucide-react';
import { useCallback, useState } from 'react';
import { useTranslation } from 'react-i18next';

import { ErrorState, Notice, PageHeader, ToneBadge } from '../../components';
import { ConfirmDialog } from '../operate/Dialog';
import { useStartRun } from '../runs/queries';
import { ConflictDialog } from './ConflictDialog';
import classes from './design.module.css';
import { download } from './download';
import { YamlEditor } from './editor/YamlEditor';
import { ClusterForm } from './form/ClusterForm';
import type { Flush } from './form/context';
import { Results } from './Results';
import { useAnalysis, type Problem } from './useAnalysis';
import type { ClusterDocument } from './useDocument';

interface Props {
  source: ClusterDocument;
  path: string;
  text: string;
  onBrowse: () => void;
}

export function Workbench({ source, path, text, onBrowse }: Props) {
  const { t } = useTranslation('design');
  const analysis = useAnalysis(text);
  const deployment = useStartRun();
  const [tab, setTab] = useState<string | null>('form');
  const [target, setTarget] = useState<Problem>();
  const [isDiscarding, setDiscarding] = useState(false);
  const [pending] = useState(() => new Set<Flush>());
  const clearTarget = useCallback(() => setTarget(undefined), []);
  const openYaml = useCallback(() => setTab('yaml'), []);
  const { saving, isDirty } = source;
  // A refusal describes the text that was sent.
  const refusal = saving.variables?.text === text && saving.error;

  const flush = () => [...pending].map((each) => each()).every(Boolean);

  function save(then?: () => void) {
    if (saving.isPending || source.conflict || !flush()) return;
    deployment.reset();
    saving.mutate(source.current(), { onSuccess: (isSaved) => isSaved && then?.() });
  }

  useHotkeys([['mod+S', () => save()]], [], true);
  useWindowEvent('pagehide', flush);

  const badge = (
    <span role="status">
      <ToneBadge tone={isDirty ? 'warning' : 'good'} icon={isDirty ? Pencil : undefined}>
        {t(isDirty ? 'state.unsaved' : 'state.saved')}
      </ToneBadge>
    </span>
  );
  const quiet = { variant: 'subtle', color: 'gray', px: 'xs' };
  const actions = (
    <>
      <Button {...quiet} leftSection={<LayoutTemplate size={16} />} onClick={onBrowse}>
        {t('gallery.open')}
      </Button>
      <Button {...quiet} leftSection={<Download size={16} />} onClick={() => download(path, source.current().text)}>
        {t('download')}
      </Button>
      <Button
        {...quiet}
        leftSection={<Undo2 size={16} />}
        bg={isDirty ? undefined : 'transparent'}
        disabled={!isDirty}
        onClick={() => setDiscarding(true)}
      >
        {t('discard.button')}
      </Button>
      <Button variant="default" aria-keyshortcuts="Control+S" onClick={() => save()}>
        {t('save')}
      </Button>
      <Button
        leftSection={<Rocket size={16} />}
        loading={deployment.isPending}
        onClick={() => save(() => deployment.mutate({ type: 'apply' }))}
      >
        {t('saveAndDeploy')}
      </Button>
    </>
  );
  const compare = (
    <Button variant="default" size="xs" onClick={source.compare}>
      {t('conflict.compare')}
    </Button>
  );

  return (
    <>
      <PageHeader title={t('title')} description={<span className="mono">{path}</span>} {...{ badge, actions }} />
      <Stack>
        {source.isBehind && (
          <Notice tone="warning" role="status" title={t('conflict.title')} actions={compare}>
            {t('conflict.notice')}
          </Notice>
        )}
        {refusal && <ErrorState title={t('saveFailed')} error={refusal} />}
        {deployment.error && <ErrorState title={t('deployFailed')} error={deployment.error} />}
        <div className={classes.workbench}>
          <Tabs value={tab} onChange={setTab} keepMounted={false} className={classes.editors}>
            <Tabs.List aria-label={t('tabs.label')} mb="md">
              <Tabs.Tab value="form" leftSection={<ListChecks size={16} />}>
                {t('tabs.form')}
              </Tabs.Tab>
              <Tabs.Tab value="yaml" leftSection={<Code size={16} />}>
                {t('tabs.yaml')}
              </Tabs.Tab>
            </Tabs.List>
            <Tabs.Panel value="form">
              <ClusterForm
                {...{ text, pending, target }}
                problems={analysis.problems}
                onChange={source.change}
                onReached={clearTarget}
                onOpenYaml={openYaml}
              />
            </Tabs.Panel>
            <Tabs.Panel value="yaml">
              <YamlEditor
                {...{ text, target }}
                problems={analysis.isCurrent ? analysis.problems : undefined}
                onChange={(edited) => source.change(() => edited)}
                onReached={clearTarget}
              />
            </Tabs.Panel>
          </Tabs>
          <Results analysis={analysis} onJump={setTarget} />
        </div>
      </Stack>
      <ConflictDialog source={source} />
      <ConfirmDialog
        opened={isDiscarding}
        title={t('discard.title')}
        confirmLabel={t('discard.confirm')}
        onConfirm={source.discard}
        onClose={() => setDiscarding(false)}
      >
        {t('discard.text')}
      </ConfirmDialog>
    </>
  );
}
