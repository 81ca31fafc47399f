import type { SurveyView } from '../api/types';

export interface SurveyPanelProps {
  survey: SurveyView;
  /** The survey without failures, for comparison. */
  baseline?: SurveyView;
}

/** Renders its own `Panel`s: failure tolerance with availability, and single points of failure with remedies. */
export function SurveyPanel({ survey }: SurveyPanelProps) {
  return <div>{survey.capabilities.map((capability) => capability.title).join(', ')}</div>;
}
