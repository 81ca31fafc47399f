// The operations, their defaults, and when they apply.

import { ArchiveRestore, ArrowLeftRight, CirclePlus, DatabaseBackup, FlaskConical, KeyRound } from 'lucide-react';
import { PackageCheck, Play, Replace, Rocket, RotateCw, Search, Square, Wrench, type LucideIcon } from 'lucide-react';

import type { Operation, OperationChoices } from '../../api/types';
import type { LiveStatus } from '../../live/useLive';

export type OperationType = Operation['type'];
export type OperationOf<T extends OperationType> = Extract<Operation, { type: T }>;
export type InitialOperation = Partial<Operation> & Pick<Operation, 'type'>;

export const ICONS: Record<OperationType, LucideIcon> = {
  connect: KeyRound,
  apply: Rocket,
  handover: PackageCheck,
  enterMaintenance: Wrench,
  exitMaintenance: Play,
  switchover: ArrowLeftRight,
  addHost: CirclePlus,
  replaceHost: Replace,
  backup: DatabaseBackup,
  restore: ArchiveRestore,
  search: Search,
  stopServices: Square,
  startServices: Play,
  restartService: RotateCw,
  drill: FlaskConical,
};

const DEFAULTS: { [T in OperationType]: Omit<OperationOf<T>, 'type'> } = {
  connect: {},
  apply: {},
  handover: {},
  enterMaintenance: { hosts: [] },
  exitMaintenance: { hosts: [] },
  switchover: { to: null },
  addHost: { name: '', address: '', roles: [] },
  replaceHost: { old: '', name: '', address: '', lost: false },
  backup: {},
  restore: { backup: 'latest', until: null, schemas: [], newName: null, replace: false, startServices: true },
  search: { schema: null, table: null },
  stopServices: { services: [] },
  startServices: { services: [] },
  restartService: { service: '' },
  drill: { faults: [], expectLoss: false },
};

export function withDefaults(initial: InitialOperation): Operation {
  return { ...DEFAULTS[initial.type], ...initial } as Operation;
}

/** A DNS label, as in the cluster file. */
export const isHostName = (name: string) => /^(?!-)[a-z\d-]{1,63}(?<!-)$/.test(name);

/** Whether the required fields are filled in. The server checks their values. */
export function isComplete(operation: Operation): boolean {
  switch (operation.type) {
    case 'enterMaintenance':
    case 'exitMaintenance':
      return operation.hosts.length > 0;
    case 'addHost':
      return isHostName(operation.name) && Boolean(operation.address) && operation.roles.length > 0;
    case 'replaceHost':
      return isHostName(operation.name) && Boolean(operation.old && operation.address);
    case 'restore':
      return operation.until !== '' && operation.newName !== '';
    case 'stopServices':
    case 'startServices':
      return operation.services.length > 0;
    case 'restartService':
      return operation.service !== '';
    default:
      return true;
  }
}

/** Why an operation is not offered. The workflows make their own checks, so an unknown state disables nothing. */
export function whyUnavailable(type: OperationType, choices: OperationChoices, { stage, cluster, stale }: LiveStatus) {
  if (type === 'apply' || type === 'connect') return undefined;
  if (type === 'handover' && !choices.hasPlatform) return 'noPlatform';
  if (type === 'switchover' && choices.switchoverTargets.length === 0) return 'noSwitchover';
  if ((type === 'backup' || type === 'restore') && !choices.hasBackups) return 'noBackups';
  const needsService = type === 'stopServices' || type === 'startServices' || type === 'restartService';
  if (needsService && choices.services.length === 0) return 'noServices';
  if (stage === 'notDeployed') return 'notDeployed';
  if (!cluster || stale) return undefined;
  if (type === 'exitMaintenance' && !cluster.hosts.some((host) => host.maintenance)) return 'noMaintenance';
  return type === 'drill' && cluster.state !== 'healthy' ? 'notHealthy' : undefined;
}
