// The machines of one workload group, and the rules for their updates.
import { type FleetMover, unavailableLimit } from '../../rollout/fleet/index.ts';
import { type Direction, type Machine, revisionOf, updateStartOf } from './machine.ts';

export interface Group extends Direction {
  /** namespace/name */
  readonly name: string;
  /** In the order of their updates. */
  readonly machines: readonly Machine[];
  /** Machines of all groups that an update has broken, and that no longer exist. */
  readonly removed: readonly Machine[];
  readonly target: string;
  readonly limits: FleetMover['machines'];
  /** False during a freeze, and outside the windows. */
  readonly mayBegin: boolean;
  /** Whether the time for the machine's upgrade has come. */
  readonly isDue: (machine: Machine) => boolean;
  readonly isInstalled: (revision: string) => boolean;
  readonly isPaused: boolean;
  readonly nowMs: number;
}

/** How many machines may be unavailable. */
export const limitOf = ({ limits, machines }: Group): number => unavailableLimit(limits, machines.length);

/** Whether the machine has become unhealthy since its update to the group's revision began. */
export function isBroken(machine: Machine, { target }: Pick<Group, 'target'>): boolean {
  return !machine.isHealthy && revisionOf(machine) === target && updateStartOf(machine).wasHealthy;
}
