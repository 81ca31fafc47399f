// The server's analysis of the text that is being edited.

import { useCallback, useEffect, useState } from 'react';

import { api, unwrap } from '../../api/client';
import type { DraftAnalysis, FileProblem } from '../../api/types';
import { useLanguage } from '../../i18n';
import { parseTree, pathAt, type Path } from './source/tree';

const DEBOUNCE_MS = 250;

export interface Problem extends FileProblem {
  /** The value that it concerns. */
  path: Path;
}

interface Answers {
  /** The text that `problems` describes. */
  text?: string;
  problems: Problem[];
  lastValid?: DraftAnalysis;
  error?: unknown;
}

export type Analysis = ReturnType<typeof useAnalysis>;

export function useAnalysis(text: string) {
  const language = useLanguage();
  const [attempt, setAttempt] = useState(0);
  const [answers, setAnswers] = useState<Answers>({ problems: [] });

  useEffect(() => {
    const controller = new AbortController();
    const { signal } = controller;
    async function analyze() {
      try {
        const result = await unwrap(api.POST('/api/analysis', { body: { text }, signal }));
        if (signal.aborted) return;
        const problems = result.problems.map((each) => ({ ...each, path: pathAt(parseTree(text), each.from) }));
        setAnswers(({ lastValid }) => ({ text, problems, lastValid: problems.length > 0 ? lastValid : result }));
      } catch (error) {
        if (!signal.aborted) setAnswers(({ lastValid }) => ({ problems: [], lastValid, error }));
      }
    }
    const timer = setTimeout(analyze, DEBOUNCE_MS);
    // The answer for an earlier text is never used.
    return () => {
      clearTimeout(timer);
      controller.abort();
    };
  }, [text, language, attempt]);

  const retry = useCallback(() => setAttempt((count) => count + 1), []);
  return { ...answers, isCurrent: answers.text === text, retry };
}
