// The daemon's state on the disk, and the pin that replaces the machine's tag.

import { asObject, parseObject } from '../../../core/std/json.ts';
import { formatRfc3339 } from '../../../core/std/rfc3339.ts';
import { type HostState, newHost } from '../../../core/vm/host/index.ts';
import type { Host } from '../../../ports/host.ts';
import type { Folders } from './layout.ts';
import { findServing } from './running.ts';

const statePath = ({ state }: Folders): string => `${state}/state.json`;
const pinPath = ({ state }: Folders): string => `${state}/pin`;
const diskErrorPath = ({ run }: Folders): string => `${run}/disk-error`;

/** Undefined on a new machine, and if the file is damaged. */
export function readState({ files }: Host, folders: Folders): HostState | undefined {
  const state = parseObject(files.read(statePath(folders)) ?? '');
  return asObject(state?.['phase'])['at'] === undefined ? undefined : (state as unknown as HostState);
}

/** If the file was removed while a proxy runs, the next revision still gets a trial, and that proxy drains. */
export function restoreState(host: Host, folders: Folders): HostState {
  const serving = findServing(host, folders)?.revision;
  return readState(host, folders) ?? (serving === undefined ? newHost : { ...newHost, serving });
}

/**
 * Returns why it cannot be written. The old state is then unchanged. Adds the times of the phase as dates for `mxagent status`,
 * because other processes cannot read the daemon's monotonic clock.
 */
export function writeState({ files, clock }: Host, folders: Folders, state: HostState): string | undefined {
  const dateOf = (ms: number | undefined): string | undefined =>
    ms === undefined ? undefined : formatRfc3339(clock.wallMs() + ms - clock.nowMs());
  const { phase } = state;
  const dates = 'sinceMs' in phase ? { since: dateOf(phase.sinceMs) } : { retryAt: dateOf(phase.retryAtMs) };
  return files.write(statePath(folders), JSON.stringify({ ...state, phase: { ...phase, ...dates } }), { flush: true });
}

/** The revision that `mxagent pin` has set. */
export function readPin({ files }: Host, folders: Folders): string | undefined {
  return files.read(pinPath(folders));
}

/** Undefined removes the pin. Returns why it cannot be written. */
export function writePin({ files }: Host, folders: Folders, revision: string | undefined): string | undefined {
  if (revision !== undefined) return files.write(pinPath(folders), revision, { flush: true });
  files.remove(pinPath(folders));
  return files.exists(pinPath(folders)) ? `cannot remove ${pinPath(folders)}; run the command as root` : undefined;
}

/** Why the daemon cannot write its state. It is in the folder in memory, which a full disk does not affect. */
export function readDiskError({ files }: Host, folders: Folders): string | undefined {
  return files.read(diskErrorPath(folders));
}

/** Undefined removes it. */
export function writeDiskError({ files }: Host, folders: Folders, problem: string | undefined): void {
  if (problem === undefined) files.remove(diskErrorPath(folders));
  else files.write(diskErrorPath(folders), problem);
}
