// The cluster file as text, with the server's problems as diagnostics.

import { autocompletion, type CompletionContext } from '@codemirror/autocomplete';
import { defaultKeymap, history, historyKeymap } from '@codemirror/commands';
import { indentOnInput } from '@codemirror/language';
import { lintGutter, setDiagnostics } from '@codemirror/lint';
import { search, searchKeymap } from '@codemirror/search';
import { Annotation, Compartment } from '@codemirror/state';
import { drawSelection, EditorView, keymap } from '@codemirror/view';
import { Text } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { useEffect, useEffectEvent, useRef } from 'react';
import { useTranslation } from 'react-i18next';

import { api, unwrap } from '../../../api/client';
import { useLanguage } from '../../../i18n';
import classes from '../design.module.css';
import type { Problem } from '../useAnalysis';
import { complete, type Schema } from './completion';
import { yamlSource } from './setup';
import { useAppearance } from './useAppearance';

interface Props {
  text: string;
  onChange: (text: string) => void;
  /** Absent while they describe an earlier text. The editor then moves the former diagnostics along with the edits. */
  problems: Problem[] | undefined;
  /** The problem to select. */
  target: Problem | undefined;
  onReached: () => void;
}

const fromOutside = Annotation.define<boolean>();
const look = new Compartment();
/** The rest of a wrapped line must not look like a top-level key. */
const hangingIndent = EditorView.theme({ '.cm-line': { paddingLeft: 'calc(6px + 8ch)', textIndent: '-8ch' } });

function rangeIn(view: EditorView, problem: Problem) {
  const end = view.state.doc.length;
  return { from: Math.min(problem.from, end), to: Math.min(problem.to, end) };
}

/** Replaces only the part that differs, which keeps the cursor and the scroll position. */
function difference(former: string, text: string) {
  const shorter = Math.min(former.length, text.length);
  let [head, tail] = [0, 0];
  while (head < shorter && former[head] === text[head]) head++;
  while (tail < shorter - head && former.at(-1 - tail) === text.at(-1 - tail)) tail++;
  return { from: head, to: former.length - tail, insert: text.slice(head, text.length - tail) };
}

export function YamlEditor({ text, onChange, problems, target, onReached }: Props) {
  const { t } = useTranslation('design');
  const parent = useRef<HTMLDivElement>(null);
  const editor = useRef<EditorView>(null);
  const appearance = useAppearance(t('editor.label'));
  const report = useEffectEvent(onChange);
  const { data: schema } = useQuery({
    queryKey: ['schema', useLanguage()],
    queryFn: ({ signal }) => unwrap(api.GET('/api/schema', { signal })),
    staleTime: Infinity,
  });
  const suggest = useEffectEvent((context: CompletionContext) => (schema ? complete(schema as Schema, context) : null));

  const create = useEffectEvent(
    () =>
      new EditorView({
        parent: parent.current ?? undefined,
        doc: text,
        extensions: [
          yamlSource,
          look.of(appearance),
          hangingIndent,
          lintGutter(),
          autocompletion({ override: [(context) => suggest(context)], icons: false }),
          history(),
          drawSelection(),
          indentOnInput(),
          search({ top: true }),
          // Tab is left unbound, so that it moves the focus.
          keymap.of([...defaultKeymap, ...historyKeymap, ...searchKeymap]),
          EditorView.updateListener.of((update) => {
            const isTyped = update.transactions.some((each) => each.docChanged && !each.annotation(fromOutside));
            if (isTyped) report(update.state.doc.toString());
          }),
        ],
      }),
  );

  useEffect(() => {
    const view = create();
    editor.current = view;
    return () => view.destroy();
  }, []);

  useEffect(() => editor.current?.dispatch({ effects: look.reconfigure(appearance) }), [appearance]);

  useEffect(() => {
    const former = editor.current?.state.doc.toString();
    if (former === undefined || former === text) return;
    editor.current?.dispatch({ changes: difference(former, text), annotations: fromOutside.of(true) });
  }, [text]);

  useEffect(() => {
    const view = editor.current;
    if (!view || !problems) return;
    const diagnostics = problems.map((problem) => ({
      ...rangeIn(view, problem),
      severity: 'error' as const,
      message: [problem.message, problem.reason, problem.hint].filter(Boolean).join('\n'),
    }));
    view.dispatch(setDiagnostics(view.state, diagnostics));
  }, [problems]);

  useEffect(() => {
    const view = editor.current;
    if (!view || !target) return;
    const { from, to } = rangeIn(view, target);
    view.focus();
    view.dispatch({ selection: { anchor: from, head: to }, effects: EditorView.scrollIntoView(from, { y: 'center' }) });
    onReached();
  }, [target, onReached]);

  return (
    <>
      <div ref={parent} className={classes.code} />
      <Text size="xs" c="dimmed" mt="xs">
        {t('editor.keys')}
      </Text>
    </>
  );
}
