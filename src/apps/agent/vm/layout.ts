// The files and ports of mxagent on a machine.

export interface Folders {
  /** Kept over restarts of the machine: the state and the versions. */
  readonly state: string;
  /** In memory, so that proxies can start when the disk is full. */
  readonly run: string;
}

/** The folder of an unpacked version. */
export function versionPath({ state }: Folders, revision: string): string {
  return `${state}/versions/${revision}`;
}

/** The folder in which a proxy runs. */
export function slotPath({ run }: Folders, slot: number): string {
  return `${run}/${slot}`;
}

/** Each running proxy has a slot: one serves, others are new, drain, or end after a failure. */
export const slots: readonly number[] = [0, 1, 2, 3, 4, 5, 6, 7];

/** Ports on loopback that proxies cannot share. */
export function portsOf(slot: number): { readonly admin: number; readonly status: number } {
  const admin = 15_200 + 2 * slot;
  return { admin, status: admin + 1 };
}
