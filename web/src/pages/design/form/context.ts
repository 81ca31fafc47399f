import { createContext, useContext } from 'react';

import type { Path } from '../source/tree';
import type { Problem } from '../useAnalysis';

/** Writes what a field still holds back. Returns false if its value is refused. */
export type Flush = () => boolean;

export interface FormContextValue {
  /** Changes the draft. Returns false, and informs the user, if the text cannot be edited safely. */
  apply: (change: (text: string) => string) => boolean;
  problems: Problem[];
  pending: Set<Flush>;
}

export const FormContext = createContext<FormContextValue>({ apply: () => false, problems: [], pending: new Set() });

export const useFormContext = () => useContext(FormContext);

export const fieldId = (path: Path) => `field-${path.join('-')}`;

export const isWithin = (path: Path, parent: Path) => parent.every((key, index) => path[index] === key);

/** The first problem of a value or of its parts. */
export function useProblemAt(path: Path): string | undefined {
  return useFormContext().problems.find((problem) => isWithin(problem.path, path))?.message;
}
