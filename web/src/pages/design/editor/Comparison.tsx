import { unifiedMergeView } from '@codemirror/merge';
import { EditorState } from '@codemirror/state';
import { EditorView } from '@codemirror/view';
import { useEffect, useRef } from 'react';
import { useTranslation } from 'react-i18next';

import classes from '../design.module.css';
import { yamlSource } from './setup';
import { useAppearance } from './useAppearance';

/** A read-only unified diff from the file on disk to the draft. */
export function Comparison({ disk, draft }: { disk: string; draft: string }) {
  const { t } = useTranslation('design');
  const parent = useRef<HTMLDivElement>(null);
  const appearance = useAppearance(t('conflict.difference'));

  useEffect(() => {
    const view = new EditorView({
      parent: parent.current ?? undefined,
      doc: draft,
      extensions: [
        yamlSource,
        appearance,
        EditorState.readOnly.of(true),
        EditorView.lineWrapping,
        unifiedMergeView({
          original: disk,
          mergeControls: false,
          gutter: false,
          syntaxHighlightDeletions: false,
          collapseUnchanged: { margin: 2 },
          diffConfig: { scanLimit: 20_000, timeout: 1000 },
        }),
      ],
    });
    return () => view.destroy();
  }, [disk, draft, appearance]);

  return <div ref={parent} className={`${classes.code} ${classes.comparison}`} />;
}
