import { useTranslation } from 'react-i18next';

import { PageHeader } from '../../components';

export function OperatePage() {
  const { t } = useTranslation('operate');
  return <PageHeader title={t('title')} />;
}
