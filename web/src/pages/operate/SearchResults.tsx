// The statements that a search has found.

import { Radio, Stack, Text } from '@mantine/core';
import { useTranslation } from 'react-i18next';

import type { Schemas } from '../../api/types';
import { RelativeTime, Time } from '../../components';
import { formatList, formatTime } from '../../format';
import classes from './operate.module.css';
import type { Statement } from './restoreDraft';

interface Props {
  result: Schemas['SearchView'];
  chosen?: Statement | null;
  /** Without it, the list is read-only. */
  onChoose?: (statement: Statement) => void;
}

/** Clusters with the same name can have the same GTIDs. */
const keyOf = ({ atMs, gtid, statement, ofAnother }: Statement) => [atMs, gtid, statement, ofAnother].join();

function Details({ statement: { atMs, gtid, backup, ofAnother } }: { statement: Statement }) {
  const { t } = useTranslation('operate');
  return (
    <>
      <Time ms={atMs} /> · <RelativeTime ms={atMs} /> · <span className="nowrap">GTID {gtid}</span>
      {ofAnother && <b> · {t('search.ofAnother')}</b>}
      {!backup && <b> · {t('search.noBackup')}</b>}
    </>
  );
}

export function SearchResults({ result: { statements, limited, searched }, chosen, onChoose }: Props) {
  const { t } = useTranslation('operate');
  const periods = formatList(searched.map(({ fromMs, toMs }) => `${formatTime(fromMs)} – ${formatTime(toMs)}`));
  const rows = statements.map((statement) => {
    const label = <span className="mono">{statement.statement}</span>;
    const description = <Details statement={statement} />;
    return onChoose ? (
      <Radio
        key={keyOf(statement)}
        name="statement"
        {...{ label, description }}
        disabled={!statement.backup}
        checked={chosen ? keyOf(chosen) === keyOf(statement) : false}
        onChange={() => onChoose(statement)}
      />
    ) : (
      <div key={keyOf(statement)}>
        {label}
        <Text c="dimmed">{description}</Text>
      </div>
    );
  });
  return (
    <Stack gap={6}>
      {rows.length === 0 && <Text role="status">{t('search.none')}</Text>}
      {rows.length > 0 && (
        <div
          className={classes.statements}
          role={onChoose ? 'radiogroup' : 'group'}
          aria-label={t('search.results')}
          data-scrolls={onChoose && ''}
        >
          {rows}
        </div>
      )}
      <Text size="xs" c="dimmed">
        {periods ? t('search.searched', { periods }) : t('search.noLogs')} {limited && t('search.limited')}
      </Text>
    </Stack>
  );
}
