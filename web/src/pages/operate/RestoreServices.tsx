// The services that use the data which a restore overwrites.

import { Checkbox, Group, Stack } from '@mantine/core';
import { useTranslation } from 'react-i18next';

import { StateBadge, ToneBadge } from '../../components';
import { useLive } from '../../live/useLive';
import type { Restore } from './restoreDraft';
import type { Service } from './services';

interface Props {
  services: Service[];
  operation: Restore;
  onChange: (operation: Restore) => void;
}

export function RestoreServices({ services, operation, onChange }: Props) {
  const { t } = useTranslation('operate');
  const { stale } = useLive();
  const { stopServices = [], startServices = false } = operation;
  return (
    <Stack gap="xs">
      <Checkbox.Group
        label={t('services.stopFirst')}
        description={t(services.length > 0 ? 'services.stopFirstAbout' : 'services.noneKnown')}
        value={stopServices}
        onChange={(names) => onChange({ ...operation, stopServices: names })}
      >
        {services.map(({ name, state, isStopped }) => (
          <Group key={name} gap="xs" mt={6} data-service={name}>
            <Checkbox value={name} label={name} />
            {isStopped && !stale ? (
              <ToneBadge tone="neutral">{t('services.stopped')}</ToneBadge>
            ) : (
              <StateBadge state={state} stale={stale} />
            )}
          </Group>
        ))}
      </Checkbox.Group>
      {stopServices.length > 0 && (
        <Checkbox
          label={t('services.startAgain')}
          description={t('services.startAgainAbout')}
          checked={startServices}
          onChange={(event) => onChange({ ...operation, startServices: event.currentTarget.checked })}
        />
      )}
    </Stack>
  );
}
