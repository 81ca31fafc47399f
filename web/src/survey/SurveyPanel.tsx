import { Group, Stack, Text } from '@mantine/core';
import { memo, useState } from 'react';
import { useTranslation } from 'react-i18next';

import type { CapabilityOutlook, SinglePointView, SurveyView } from '../api/types';
import { DataTable, Limited, MessageList, Notice, Panel, RichText, ToneBadge, ToneIcon } from '../components';
import { formatDuration, formatList } from '../format';
import classes from './survey.module.css';
import { formatAvailability, formatTolerance, MANY } from './tolerance';
import { ToleranceMeter } from './ToleranceMeter';

export interface SurveyPanelProps {
  survey: SurveyView;
  /** The survey without failures, for comparison. */
  baseline?: SurveyView;
}

const toleranceOf = ({ works, tolerance }: CapabilityOutlook) => (works ? (tolerance ?? MANY) : 0);

function OutlookRow({ outlook, before = outlook }: { outlook: CapabilityOutlook; before?: CapabilityOutlook }) {
  const { t } = useTranslation(['views', 'common']);
  const { works, availability, downtimeMinutesPerYear: minutes } = outlook;
  const [now, planned, settled] = [toleranceOf(outlook), toleranceOf(before), outlook.toleranceSettled ?? MANY];
  const state = works ? 'works' : 'down';
  const downtime = (ms: number) => (ms < 1000 ? t('survey.lessThanSecond') : formatDuration(ms, 1));
  return (
    <tr data-capability={outlook.id} data-state={state} data-tolerance={works ? now : undefined}>
      <th scope="row" className={classes.capability}>
        {outlook.title}
      </th>
      <td>
        <ToneBadge tone={works ? 'good' : 'bad'}>{works ? t('survey.works') : t('common:state.down')}</ToneBadge>
      </td>
      <td>
        <span className={classes.tolerance}>
          <b>{works ? formatTolerance(now) : '–'}</b>
          <ToleranceMeter now={now} planned={planned} tone={now < planned ? 'warning' : 'good'} />
          {now !== planned && <small>{t('survey.was', { value: formatTolerance(planned) })}</small>}
        </span>
        {works && settled > now && (
          <Text size="xs" c="dimmed">
            {t('survey.settled', { value: formatTolerance(settled) })}
          </Text>
        )}
      </td>
      <td>
        {works && availability != null ? formatAvailability(availability) : '–'}
        {works && minutes != null && (
          <Text size="xs" c="dimmed">
            {t('survey.downtime', { duration: downtime(minutes * 60_000) })}
          </Text>
        )}
      </td>
    </tr>
  );
}

function FatalSets({ capabilities }: { capabilities: CapabilityOutlook[] }) {
  const { t } = useTranslation('views');
  const [isOpen, setOpen] = useState(false);
  const affected = capabilities.filter(({ works, fatalSets }) => works && fatalSets.length > 0);
  if (affected.length === 0) return null;
  return (
    <details className={classes.fatalSets} onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary>{t('survey.fatalSets')}</summary>
      {isOpen &&
        affected.map(({ id, title, fatalSets }) => (
          <div key={id}>
            <b>{title}</b>
            <Limited items={fatalSets} limit={6}>
              {(sets) => (
                <ul>
                  {sets.map((set, index) => (
                    <li key={index}>{set.map((loss) => loss.title).join(' + ')}</li>
                  ))}
                </ul>
              )}
            </Limited>
          </div>
        ))}
    </details>
  );
}

function SinglePoint({ point }: { point: SinglePointView }) {
  const { t } = useTranslation('views');
  return (
    <li>
      <ToneIcon tone="warning" />
      <div>
        <b>{point.loss.title}</b>
        <div className="muted">
          {t('survey.takesDown', { capabilities: formatList(point.capabilities.map(({ title }) => title)) })}
        </div>
        {point.remedies.map((remedy) => (
          <div key={remedy} className={classes.remedy}>
            <RichText text={remedy} />
          </div>
        ))}
      </div>
    </li>
  );
}

/** Renders its own `Panel`s: failure tolerance with availability, and single points of failure with remedies. */
export const SurveyPanel = memo(function SurveyPanel({ survey, baseline }: SurveyPanelProps) {
  const { t } = useTranslation('views');
  const { subjects, dataLossRisks, singlePoints, splitBrains } = survey;
  const columns = [t('column.capability'), t('survey.result'), t('survey.tolerance'), t('survey.availability')];
  return (
    <Stack>
      {splitBrains.length > 0 && (
        <Notice tone="bad" title={t('survey.splitBrain')}>
          <MessageList messages={splitBrains} />
        </Notice>
      )}
      {dataLossRisks.length > 0 && (
        <Notice tone="warning" title={t('survey.dataLoss')}>
          <MessageList messages={dataLossRisks} />
        </Notice>
      )}
      <Panel title={t('tolerance.title')} description={t('survey.description')} flush>
        <DataTable label={t('tolerance.title')} columns={columns}>
          {subjects.map((outlook) => (
            <OutlookRow
              key={outlook.id}
              outlook={outlook}
              before={baseline?.subjects.find(({ id }) => id === outlook.id)}
            />
          ))}
        </DataTable>
        <FatalSets capabilities={subjects} />
      </Panel>
      {subjects.some(({ works }) => works) && (
        <Panel title={t('survey.singlePoints')} flush>
          {singlePoints.length === 0 ? (
            <Group gap={8} px="md" py="sm" wrap="nowrap">
              <ToneIcon tone="good" />
              {t('survey.noSinglePoints')}
            </Group>
          ) : (
            <Limited items={singlePoints} limit={6}>
              {(points) => (
                <ul className={classes.points}>
                  {points.map((point, index) => (
                    <SinglePoint key={index} point={point} />
                  ))}
                </ul>
              )}
            </Limited>
          )}
        </Panel>
      )}
    </Stack>
  );
});
