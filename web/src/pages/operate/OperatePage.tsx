import { Button, Stack, Text } from '@mantine/core';
import { useTranslation } from 'react-i18next';
import { Link } from 'react-router';

import { ErrorState, Notice, PageHeader, Panel } from '../../components';
import { useLive } from '../../live/useLive';
import { isActive, useRuns } from '../runs/queries';
import { RunList } from '../runs/RunList';
import { ICONS, whyUnavailable, type OperationType } from './catalogue';
import { DraftWarning } from './DraftWarning';
import classes from './operate.module.css';
import { OperationButton } from './OperationButton';
import { useChoices } from './queries';

const GROUPS = [
  ['cluster', ['apply', 'drill', 'handover']],
  ['hosts', ['enterMaintenance', 'exitMaintenance', 'addHost', 'replaceHost']],
  ['data', ['switchover', 'backup', 'restore']],
  ['services', ['stopServices', 'startServices', 'restartService']],
] as const;

function OperationCard({ type, reason }: { type: OperationType; reason: string | undefined }) {
  const { t } = useTranslation('operate');
  const Icon = ICONS[type];
  return (
    <li className={classes.card} data-operation={type} data-unavailable={reason ? '' : undefined}>
      <span className={classes.icon}>
        <Icon size={20} aria-hidden />
      </span>
      <div>
        <OperationButton
          initial={{ type }}
          variant="transparent"
          classNames={{ root: classes.open, label: classes.label }}
          disabled={reason !== undefined}
          aria-describedby={`about-${type}`}
        >
          {t(`${type}.title`)}
        </OperationButton>
        <div id={`about-${type}`}>
          <Text c="dimmed">{t(`${type}.about`)}</Text>
          {reason && <div className={classes.reason}>{reason}</div>}
        </div>
      </div>
    </li>
  );
}

export function OperatePage() {
  const { t } = useTranslation('operate');
  const live = useLive();
  const choices = useChoices();
  const isBusy = useRuns().data?.some(isActive);
  const hasNoFile = live.stage === 'noFile';

  function reasonFor(type: OperationType) {
    if (hasNoFile) return 'noFile';
    if (isBusy) return 'busy';
    return choices.data && whyUnavailable(type, choices.data, live);
  }

  const design = (
    <Button component={Link} to="/design" size="xs">
      {t('noFile.open')}
    </Button>
  );
  return (
    <>
      <PageHeader title={t('title')} description={t('intro')} />
      <Stack>
        {hasNoFile && <Notice tone="info" title={t('noFile.title')} actions={design} />}
        {!hasNoFile && choices.error && <ErrorState error={choices.error} onRetry={choices.refetch} />}
        {!hasNoFile && <DraftWarning />}
        <div className={classes.groups}>
          {GROUPS.map(([group, types]) => (
            <Panel key={group} title={t(`groups.${group}`)} flush>
              <ul className={classes.cards}>
                {types.map((type) => {
                  const reason = reasonFor(type);
                  return <OperationCard key={type} type={type} reason={reason && t(`unavailable.${reason}`)} />;
                })}
              </ul>
            </Panel>
          ))}
        </div>
        <RunList />
      </Stack>
    </>
  );
}
