import { Text } from '@mantine/core';
import { FileBadge } from 'lucide-react';
import { useTranslation } from 'react-i18next';
import { Link } from 'react-router';

import { useCertificates } from '../../api/records';
import type { CertificateView } from '../../api/types';
import {
  DataTable,
  EmptyState,
  Limited,
  PageHeader,
  Panel,
  RelativeTime,
  RichText,
  StateBadge,
  ToneBadge,
} from '../../components';
import { formatDate } from '../../format';
import { hostPath } from '../../links';
import { useLive } from '../../live/useLive';
import { Loaded } from '../common/Loaded';
import { WithCluster } from '../common/StageState';

function Certificates({ certificates, stale }: { certificates: CertificateView[]; stale: boolean }) {
  const { t } = useTranslation(['views', 'shell']);
  const nowMs = useLive().readClock();
  if (certificates.length === 0) return <EmptyState icon={FileBadge} title={t('certificates.none')} />;
  const columns = [
    t('certificates.certificate'),
    t('column.host'),
    t('column.state'),
    t('certificates.expires'),
    t('certificates.renewal'),
  ];
  const row = ({ kind, host, expiresMs, tone, remedy }: CertificateView, index: number) => {
    const state = expiresMs <= nowMs ? 'expired' : tone === 'warning' || tone === 'bad' ? 'expiring' : 'valid';
    return (
      <tr key={index}>
        <th scope="row">{kind.title}</th>
        <td className="nowrap">
          <Link to={hostPath(host)}>{host}</Link>
        </td>
        <td>
          {stale && state === 'valid' ? (
            <StateBadge state="unknown" />
          ) : (
            <ToneBadge tone={state === 'expired' ? 'bad' : tone} state={state}>
              {t(`certificates.${state}`)}
            </ToneBadge>
          )}
        </td>
        <td className="nowrap">
          <RelativeTime ms={expiresMs} />
          <Text span c="dimmed" ml={8}>
            {formatDate(expiresMs)}
          </Text>
        </td>
        <td className={state === 'valid' ? 'muted' : undefined}>
          <RichText text={remedy} />
        </td>
      </tr>
    );
  };
  return (
    <Limited items={certificates.toSorted((a, b) => a.expiresMs - b.expiresMs)} limit={50}>
      {(shown) => (
        <DataTable label={t('shell:nav.certificates')} columns={columns}>
          {shown.map(row)}
        </DataTable>
      )}
    </Limited>
  );
}

export function CertificatesPage() {
  const { t } = useTranslation(['views', 'shell']);
  const query = useCertificates();
  const title = t('shell:nav.certificates');
  return (
    <WithCluster title={title}>
      {() => (
        <>
          <PageHeader title={title} description={t('certificates.description')} />
          <Panel flush>
            <Loaded query={query} inset>
              {(certificates, stale) => <Certificates certificates={certificates} stale={stale} />}
            </Loaded>
          </Panel>
        </>
      )}
    </WithCluster>
  );
}
