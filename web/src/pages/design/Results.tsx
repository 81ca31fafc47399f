// What the server found in the draft.

import { Group, Loader, Stack, Text } from '@mantine/core';
import { memo } from 'react';
import { useTranslation } from 'react-i18next';

import type { DraftAnalysis } from '../../api/types';
import { ErrorState, MessageList, Notice, Panel, RichText, ToneBadge } from '../../components';
import { SurveyPanel } from '../../survey/SurveyPanel';
import { TopologyDiagram } from '../../topology/TopologyDiagram';
import classes from './design.module.css';
import type { Analysis, Problem } from './useAnalysis';

interface Props {
  analysis: Analysis;
  onJump: (problem: Problem) => void;
}

function ProblemItem({ problem, onJump }: { problem: Problem; onJump: Props['onJump'] }) {
  const { t } = useTranslation('design');
  return (
    <li data-code={problem.code}>
      <button type="button" className={classes.problem} onClick={() => onJump(problem)}>
        <span className={classes.line}>{t('results.line', { line: problem.line })}</span>
        <b>
          <RichText text={problem.message} />
        </b>
        <span className="muted">
          <RichText text={[problem.reason, problem.hint].filter(Boolean).join('\n')} />
        </span>
      </button>
    </li>
  );
}

const Findings = memo(function Findings({ result }: { result: DraftAnalysis }) {
  const { t } = useTranslation('design');
  return (
    <>
      {result.warnings.length > 0 && (
        <Panel title={t('results.warnings')}>
          <MessageList messages={result.warnings} tone="warning" />
        </Panel>
      )}
      {result.survey && <SurveyPanel survey={result.survey} />}
      {result.topology && (
        <Panel title={t('results.topology')}>
          <TopologyDiagram topology={result.topology} />
        </Panel>
      )}
    </>
  );
});

export function Results({ analysis: { problems, lastValid, error, isCurrent, retry }, onJump }: Props) {
  const { t } = useTranslation('design');
  const isOutdated = problems.length > 0 || error !== undefined;
  const verdict = problems.length > 0 ? t('results.problems', { count: problems.length }) : t('results.valid');
  return (
    <div role="region" tabIndex={0} aria-label={t('results.label')} className={classes.results}>
      <Group justify="space-between" className={classes.verdict}>
        <Text fw={600}>{t('results.label')}</Text>
        <Group gap="xs" role="status">
          {isCurrent && <ToneBadge tone={isOutdated ? 'bad' : 'good'}>{verdict}</ToneBadge>}
          {!isCurrent && error === undefined && (
            <Group gap={6} c="dimmed" fz="xs">
              <Loader size={12} aria-hidden />
              <span aria-hidden>{t('results.checking')}</span>
            </Group>
          )}
        </Group>
      </Group>
      {error !== undefined && <ErrorState title={t('results.failed')} error={error} onRetry={retry} />}
      {problems.length > 0 && (
        <ul className={classes.problems} aria-label={verdict}>
          {problems.map((problem, index) => (
            <ProblemItem key={index} problem={problem} onJump={onJump} />
          ))}
        </ul>
      )}
      {isOutdated && (
        <Notice tone={lastValid ? 'warning' : 'neutral'} title={lastValid && t('results.outdated')}>
          {t(lastValid ? 'results.outdatedText' : 'results.none')}
        </Notice>
      )}
      {lastValid && (
        <Stack className={classes.findings} data-outdated={isOutdated || undefined}>
          <Findings result={lastValid} />
        </Stack>
      )}
    </div>
  );
}
