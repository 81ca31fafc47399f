import { useTranslation } from 'react-i18next';

import { PageHeader } from '../../components';

export function DesignPage() {
  const { t } = useTranslation('design');
  return <PageHeader title={t('title')} />;
}
