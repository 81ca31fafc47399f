// Buttons for the operations on services. They need the operator's console.

import { useTranslation } from 'react-i18next';

import { OperationButton } from './OperationButton';
import { SERVICE_PREFIX, useServices } from './services';

/** For a component's page. Only a service that Quorate runs has any. */
export function ServiceButtons({ component }: { component: string }) {
  const { t } = useTranslation('operate');
  const service = useServices().find(({ name }) => SERVICE_PREFIX + name === component);
  if (!service) return null;
  const { name, isStopped, hasStoppedInstance } = service;
  const look = { variant: 'default', size: 'xs' };
  return (
    <>
      {hasStoppedInstance && (
        <OperationButton initial={{ type: 'startServices', services: [name] }} size="xs">
          {t('startServices.start')}
        </OperationButton>
      )}
      {!isStopped && (
        <>
          <OperationButton initial={{ type: 'restartService', service: name }} {...look}>
            {t('restartService.start')}
          </OperationButton>
          <OperationButton initial={{ type: 'stopServices', services: [name] }} {...look}>
            {t('stopServices.start')}
          </OperationButton>
        </>
      )}
    </>
  );
}

/** Offers to start those of the services that are stopped. */
export function StartServicesButton({ names }: { names: string[] }) {
  const { t } = useTranslation('operate');
  const stopped = useServices().filter(({ name, hasStoppedInstance }) => hasStoppedInstance && names.includes(name));
  if (stopped.length === 0) return null;
  return (
    <OperationButton initial={{ type: 'startServices', services: stopped.map(({ name }) => name) }} variant="default">
      {t('startServices.title')}
    </OperationButton>
  );
}
