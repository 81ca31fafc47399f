// The CodeMirror configuration that the editor and the comparison share.

import { yaml } from '@codemirror/lang-yaml';
import { HighlightStyle, syntaxHighlighting } from '@codemirror/language';
import { EditorState } from '@codemirror/state';
import type { Extension } from '@codemirror/state';
import { EditorView, lineNumbers } from '@codemirror/view';
import { tags } from '@lezer/highlight';

// The colours are defined in design.module.css, where they follow the colour scheme.
const highlighting = HighlightStyle.define([
  { tag: tags.comment, color: 'var(--code-comment)' },
  { tag: tags.propertyName, color: 'var(--code-key)' },
  { tag: [tags.string, tags.labelName, tags.typeName], color: 'var(--code-string)' },
]);

const BORDER = '1px solid var(--mantine-color-default-border)';
const SURFACE = { backgroundColor: 'var(--mantine-color-body)', color: 'var(--mantine-color-text)' };
const theme = {
  '&': { ...SURFACE, fontSize: '13px', maxHeight: 'var(--code-height)' },
  '&.cm-focused': { outline: '2px solid var(--mantine-primary-color-filled)' },
  '.cm-scroller': { fontFamily: 'var(--mantine-font-family-monospace)', lineHeight: '1.6' },
  '.cm-gutters': { ...SURFACE, color: 'var(--code-comment)', borderRight: BORDER },
  '.cm-tooltip, .cm-panels': { ...SURFACE, border: BORDER },
  '.cm-completionInfo': { whiteSpace: 'pre-line', fontFamily: 'var(--mantine-font-family)' },
  '.cm-diagnostic': { maxWidth: '36rem' },
};

interface Options {
  label: string;
  isDark: boolean;
  /** Translations of CodeMirror's own texts. */
  phrases: Record<string, string>;
}

export function appearance({ label, isDark, phrases }: Options): Extension {
  return [
    EditorView.theme(theme, { dark: isDark }),
    EditorView.contentAttributes.of({ 'aria-label': label, tabindex: '0' }),
    EditorState.phrases.of(phrases),
  ];
}

export const yamlSource: Extension = [lineNumbers(), EditorView.lineWrapping, yaml(), syntaxHighlighting(highlighting)];
