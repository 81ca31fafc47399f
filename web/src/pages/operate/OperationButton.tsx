import { Button, type ButtonProps } from '@mantine/core';

import type { Operation } from '../../api/types';
import { useSession } from '../../session/useSession';

export interface OperationButtonProps extends ButtonProps {
  initial: Partial<Operation> & Pick<Operation, 'type'>;
}

export function OperationButton({ initial: _initial, ...button }: OperationButtonProps) {
  return useSession().isOperator ? <Button {...button} /> : null;
}
