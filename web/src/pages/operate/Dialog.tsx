import { Button, Group, Modal, Text, type ModalProps } from '@mantine/core';
import type { ReactNode } from 'react';
import { useTranslation } from 'react-i18next';

export function Dialog({ title, children, ...modal }: ModalProps) {
  const { t } = useTranslation();
  return (
    <Modal.Root centered {...modal}>
      <Modal.Overlay />
      <Modal.Content>
        {/* A header element would be a second banner landmark. */}
        <Modal.Header role="presentation">
          <Modal.Title fw={600} fz="lg">
            {title}
          </Modal.Title>
          <Modal.CloseButton aria-label={t('action.close')} />
        </Modal.Header>
        <Modal.Body>{children}</Modal.Body>
      </Modal.Content>
    </Modal.Root>
  );
}

interface ConfirmDialogProps {
  opened: boolean;
  title: string;
  confirmLabel: string;
  cancelLabel?: string;
  onConfirm: () => void;
  onClose: () => void;
  children: ReactNode;
}

/** Asks before something is lost. The safe choice has the focus. */
export function ConfirmDialog({ confirmLabel, cancelLabel, onConfirm, children, ...dialog }: ConfirmDialogProps) {
  const { t } = useTranslation();
  function confirm() {
    dialog.onClose();
    onConfirm();
  }
  return (
    <Dialog {...dialog}>
      <Text>{children}</Text>
      <Group justify="flex-end" gap="xs" mt="lg">
        <Button variant="default" onClick={dialog.onClose} data-autofocus>
          {cancelLabel ?? t('action.cancel')}
        </Button>
        <Button color="red" onClick={confirm}>
          {confirmLabel}
        </Button>
      </Group>
    </Dialog>
  );
}
