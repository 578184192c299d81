// Ends Envoys through their admin port, without their agent.
import type { Host } from '../../../ports/host.ts';
import { type Folders, slotPath } from './layout.ts';
import { fetchAdmin } from './running.ts';

/** How long an Envoy without an agent may finish its connections. */
const orphanDrainMs = 60_000;

/** Closes Envoy's ports at once. After SIGTERM alone, they stay open for some seconds. */
export const closePorts = { method: 'POST', path: '/drain_listeners', timeoutMs: 2000 };

/** If an agent was killed, its Envoy still serves. Call this when another proxy is ready. */
export function endOrphans(host: Host, folders: Folders, unusedSlots: () => readonly number[]): void {
  const drain = { ...closePorts, path: '/drain_listeners?graceful' };
  for (const slot of unusedSlots()) {
    void fetchAdmin(host, slot, drain).then(() => fetchAdmin(host, slot, closePorts));
    host.clock.after(
      orphanDrainMs,
      () => unusedSlots().includes(slot) && host.processes.killIn(slotPath(folders, slot)),
    );
  }
}
