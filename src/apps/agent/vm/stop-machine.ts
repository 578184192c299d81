// Takes the machine out of the mesh, for example when it shuts down. istiod would need half a minute to notice a proxy that has lost its network.
import { revisionOfRules } from '../../../core/vm/host/index.ts';
import type { Host } from '../../../ports/host.ts';
import { pause } from '../pause.ts';
import { removeRules } from './interception.ts';
import { type Folders, slotPath, slots } from './layout.ts';
import { findLastSlot, findRunning, markDraining } from './running.ts';
import { readState } from './state-file.ts';

/** As long as Istio's service drains. No other proxy takes over, so clients that use the machine for longer would be refused. */
const drainMs = 5000;
const pollMs = 100;

/** No daemon may run. Returns why the interception rules were not removed. */
export async function stopMachine(host: Host, folders: Folders): Promise<string | undefined> {
  for (const proxy of findRunning(host, folders))
    if (proxy.isDraining !== true) host.processes.kill(markDraining(host, folders, proxy).pid, 'SIGTERM');
  await awaitEnd(host, folders);
  // A second signal ends the drain.
  for (const { pid } of findRunning(host, folders)) host.processes.kill(pid, 'SIGTERM');
  await awaitEnd(host, folders);
  for (const slot of slots) host.processes.killIn(slotPath(folders, slot));
  const state = readState(host, folders);
  const revision = state && revisionOfRules(state);
  return revision && (await removeRules(host, folders, { revision, slot: findLastSlot(host, folders) }));
}

async function awaitEnd(host: Host, folders: Folders): Promise<void> {
  const endMs = host.clock.nowMs() + drainMs;
  while (findRunning(host, folders).length > 0 && host.clock.nowMs() < endMs) await pause(host, pollMs);
}
