import { Group } from '@mantine/core';
import { useTranslation } from 'react-i18next';
import { Link } from 'react-router';

import { hostPath } from '../../links';

const LIMIT = 8;

export function HostLinks({ hosts }: { hosts: string[] }) {
  const { t } = useTranslation('views');
  return (
    <Group gap="0 10px">
      {hosts.slice(0, LIMIT).map((host) => (
        <Link key={host} to={hostPath(host)}>
          {host}
        </Link>
      ))}
      {hosts.length > LIMIT && <span className="muted">{t('more', { count: hosts.length - LIMIT })}</span>}
    </Group>
  );
}
