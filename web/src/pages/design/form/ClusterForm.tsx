// The settings that a user must change in a template, as a view of the YAML text.

import { Button, Stack, Text } from '@mantine/core';
import { useEffect, useMemo, useState } from 'react';
import { useTranslation } from 'react-i18next';

import { Notice } from '../../../components';
import classes from '../design.module.css';
import { readForm } from '../source/read';
import { UnsafeEditError, type Obstacle, type Path } from '../source/tree';
import type { Problem } from '../useAnalysis';
import { BackupSection } from './BackupSection';
import { fieldId, FormContext, type Flush } from './context';
import { DatabaseSection } from './DatabaseSection';
import { HostsSection } from './HostsSection';
import { NotifySection } from './NotifySection';
import { ClusterSection, EndpointsSection, ExternalsSection, NetworksSection } from './sections';

interface Props {
  text: string;
  onChange: (change: (text: string) => string) => void;
  problems: Problem[];
  pending: Set<Flush>;
  /** The problem whose field is to be focused. If it has none, the YAML tab opens. */
  target: Problem | undefined;
  onReached: () => void;
  onOpenYaml: () => void;
}

function findField(path: Path): HTMLElement | null {
  return path.length === 0 ? null : (document.getElementById(fieldId(path)) ?? findField(path.slice(0, -1)));
}

export function ClusterForm({ text, onChange, problems, pending, target, onReached, onOpenYaml }: Props) {
  const { t } = useTranslation('design');
  const values = useMemo(() => readForm(text), [text]);
  const [refusal, setRefusal] = useState<Obstacle>();

  const context = useMemo(() => {
    function apply(change: (text: string) => string) {
      try {
        onChange(change);
        setRefusal(undefined);
        return true;
      } catch (error) {
        if (!(error instanceof UnsafeEditError)) throw error;
        setRefusal(error.obstacle);
        return false;
      }
    }
    return { apply, problems, pending };
  }, [onChange, problems, pending]);

  useEffect(() => {
    if (!target) return;
    const field = findField(target.path);
    if (!field) return onOpenYaml();
    field.focus();
    field.scrollIntoView({ block: 'center' });
    onReached();
  }, [target, onReached, onOpenYaml]);

  const openYaml = (
    <Button variant="default" size="xs" onClick={onOpenYaml}>
      {t('obstacle.open')}
    </Button>
  );
  if (typeof values === 'string') {
    return (
      <Notice tone="warning" title={t('obstacle.title')} actions={openYaml}>
        {t(`obstacle.${values}`)}
      </Notice>
    );
  }
  return (
    <FormContext value={context}>
      <Stack>
        <ClusterSection values={values} />
        <NetworksSection values={values} />
        <HostsSection hosts={values.hosts} target={target?.path} />
        {values.endpoints.length > 0 && <EndpointsSection values={values} />}
        <DatabaseSection root={values.root} />
        <BackupSection root={values.root} hosts={values.hosts} />
        <NotifySection root={values.root} />
        {values.externals.length > 0 && <ExternalsSection values={values} />}
        <Text c="dimmed">{t('form.more')}</Text>
        {refusal && (
          <div className={classes.refusal}>
            <Notice tone="warning" role="alert" title={t('obstacle.notChanged')} actions={openYaml}>
              {t(`obstacle.${refusal}`)}
            </Notice>
          </div>
        )}
      </Stack>
    </FormContext>
  );
}
