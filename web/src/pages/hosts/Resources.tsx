import { Progress, SimpleGrid, Stack } from '@mantine/core';
import { useTranslation } from 'react-i18next';

import { useResources } from '../../api/records';
import { Panel } from '../../components';
import { formatBytes } from '../../format';
import { useLive } from '../../live/useLive';

/** The bar has one colour, because only the probes decide whether a value is a problem. */
function Meter({ label, text, share }: { label: string; text: string; share: number }) {
  return (
    <Stack gap={4}>
      <span className="muted">{label}</span>
      <Progress aria-label={label} value={Math.min(100, Math.round(100 * share) || 0)} />
      <span>{text}</span>
    </Stack>
  );
}

/** Shows nothing without current values. */
export function Resources({ host }: { host: string }) {
  const { t } = useTranslation('views');
  const { stale } = useLive();
  const { data, error } = useResources(host);
  if (!data || error || stale) return null;
  const { cores, load, memory, disks } = data;
  const usages = [
    ...(memory ? [{ label: t('resources.memory'), ...memory }] : []),
    ...disks.map(({ component, usage }) => ({
      label: component ? t('resources.dataDisk', { component: component.title }) : t('resources.rootDisk'),
      ...usage,
    })),
  ];
  return (
    <Panel title={t('resources.title')}>
      <SimpleGrid cols={{ base: 1, xs: 2, md: 3, lg: 5 }}>
        <Meter
          label={t('resources.load')}
          text={t('resources.onCores', { load: load.map((value) => value.toFixed(2)).join(' / '), count: cores })}
          share={(load[0] ?? 0) / cores}
        />
        {usages.map(({ label, sizeBytes, freeBytes }) => {
          const used = Math.max(0, sizeBytes - freeBytes);
          const text = t('resources.used', { used: formatBytes(used), size: formatBytes(sizeBytes) });
          return <Meter key={label} label={label} text={text} share={used / sizeBytes} />;
        })}
      </SimpleGrid>
    </Panel>
  );
}
