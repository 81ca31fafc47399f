import { Button, type ButtonProps } from '@mantine/core';
import { useDisclosure } from '@mantine/hooks';
import { useTranslation } from 'react-i18next';

import { useSession } from '../../session/useSession';
import type { InitialOperation } from './catalogue';
import { Dialog } from './Dialog';
import { OperationForm } from './OperationForm';

export interface OperationButtonProps extends ButtonProps {
  initial: InitialOperation;
}

/** Opens the form of an operation. The read-only console has no such buttons. */
export function OperationButton({ initial, ...button }: OperationButtonProps) {
  const { t } = useTranslation('operate');
  const [opened, { open, close }] = useDisclosure();
  if (!useSession().isOperator) return null;
  return (
    <>
      <Button {...button} aria-haspopup="dialog" onClick={open} />
      <Dialog opened={opened} onClose={close} title={t(`${initial.type}.title`)} size="lg" closeOnClickOutside={false}>
        <OperationForm initial={initial} onClose={close} />
      </Dialog>
    </>
  );
}
