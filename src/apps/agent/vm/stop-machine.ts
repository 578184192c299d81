// Takes the machine out of the mesh, for example when it shuts down. istiod would need half a minute to notice a proxy that has lost its network.
import { revisionOfRules } from '../../../core/vm/host/index.ts';
import type { Host } from '../../../ports/host.ts';
import { pause } from '../pause.ts';
import { removeRules } from './interception.ts';
import { type Folders, slotPath, slots } from './layout.ts';
import { fetchAdmin, findLast, findRunning } from './running.ts';
import { readState } from './state-file.ts';

/** As long as Istio's service drains. */
const drainMs = 5000;
const pollMs = 100;
/** Unlike SIGTERM, this keeps DNS and outbound connections. */
const drainInbound = { method: 'POST', path: '/drain_listeners?inboundonly&graceful&skip_exit', timeoutMs: 2000 };

/** No daemon may run. Returns why the interception rules were not removed. */
export async function stopMachine(host: Host, folders: Folders): Promise<string | undefined> {
  const proxies = findRunning(host, folders);
  await Promise.all(proxies.map(({ slot }) => fetchAdmin(host, slot, drainInbound)));
  if (proxies.length > 0) await pause(host, drainMs);
  await endAgents(host, folders);
  for (const slot of slots) host.processes.killIn(slotPath(folders, slot));
  const [state, last] = [readState(host, folders), findLast(host, folders)];
  // A machine whose first proxy has failed has rules too.
  const revision = (state && revisionOfRules(state)) ?? last?.revision;
  return revision && (await removeRules(host, folders, { revision, slot: last?.slot ?? -1 }));
}

/** A second signal ends the drain that the first one begins. */
async function endAgents(host: Host, folders: Folders): Promise<void> {
  const endMs = host.clock.nowMs() + drainMs;
  while (findRunning(host, folders).length > 0 && host.clock.nowMs() < endMs) {
    for (const { pid } of findRunning(host, folders)) host.processes.kill(pid, 'SIGTERM');
    await pause(host, pollMs);
  }
}
