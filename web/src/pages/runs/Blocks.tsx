// The output of a run, in the server's order.

import { Group, Progress, Text, Title } from '@mantine/core';
import { useTranslation } from 'react-i18next';

import type { Block, ToleranceChange } from '../../api/types';
import { DataTable, MessageList, Panel, ToneIcon } from '../../components';
import { formatBytes } from '../../format';
import { SearchResults } from '../operate/SearchResults';
import { Addresses } from './Addresses';
import { Handover } from './Handover';
import { Plan } from './Plan';
import classes from './runs.module.css';
import { Diff } from './Step';
import { Trials } from './Trials';

function Tolerance({ capabilities }: { capabilities: ToleranceChange[] }) {
  const { t } = useTranslation('operate');
  const columns = [t('tolerance.capability'), t('tolerance.before'), t('tolerance.after')];
  return (
    <Panel title={t('tolerance.title')} flush>
      <DataTable label={t('tolerance.title')} columns={columns}>
        {capabilities.map(({ capability, before, after, tone }) => (
          <tr key={capability.id}>
            <th scope="row">{capability.title}</th>
            <td className="muted">{before ?? '—'}</td>
            <td>
              <Group gap={6} wrap="nowrap">
                <ToneIcon tone={tone} labelled />
                {after ?? '—'}
              </Group>
            </td>
          </tr>
        ))}
      </DataTable>
    </Panel>
  );
}

function FileDiff({ diff }: { diff: string }) {
  const { t } = useTranslation('operate');
  return (
    <Panel title={t('plan.fileDiff')}>
      <Diff resource={t('plan.file')} diff={diff} />
    </Panel>
  );
}

function Transfer({ text, bytes, total }: Extract<Block, { type: 'transfer' }>) {
  return (
    <div>
      <Group justify="space-between" mb={4}>
        <Text>{text}</Text>
        <Text c="dimmed">{total ? `${formatBytes(bytes)} / ${formatBytes(total)}` : formatBytes(bytes)}</Text>
      </Group>
      {total ? <Progress aria-label={text} value={Math.min(100, (100 * bytes) / total)} /> : null}
    </div>
  );
}

function BlockView({ block }: { block: Block }) {
  switch (block.type) {
    case 'title':
      return <Title order={2}>{block.text}</Title>;
    case 'message':
      return (
        <div className={classes.message}>
          {/* Other messages may quote a host or a log, whose addresses must stay text. */}
          {block.message.code === 'console-deployed' ? (
            <Addresses text={block.message.text} />
          ) : (
            <MessageList messages={[block.message]} tone={block.tone} />
          )}
        </div>
      );
    case 'fileDiff':
      return <FileDiff diff={block.diff} />;
    case 'search':
      return <SearchResults result={block.result} />;
    case 'plan':
      return <Plan steps={block.steps} remarks={block.remarks} />;
    case 'tolerance':
      return <Tolerance capabilities={block.capabilities} />;
    case 'drill':
      return <Trials trials={block.trials} notTested={block.notTested} />;
    case 'transfer':
      return <Transfer {...block} />;
    case 'handover':
      return <Handover steps={block.steps} files={block.files} />;
  }
}

export function Blocks({ blocks, omitted = [] }: { blocks: Block[]; omitted?: number[] }) {
  return blocks.map((block, index) => !omitted.includes(index) && <BlockView key={index} block={block} />);
}
