// Lets the proxy that serves take back the machine's WorkloadEntry, which belongs to the proxy that has connected to istiod last.
import type { Host } from '../../../ports/host.ts';
import { portsOf } from './layout.ts';
import { fetchAdmin, type Running } from './running.ts';

/** An Envoy that answers within this time can also open a stream before istiod removes the entry. */
const promptMs = 5000;
const longestBusyMs = 10 * 60_000;

/**
 * A new proxy that has failed may have registered the machine at its own control plane, which then removes the WorkloadEntry
 * after 10 s, unless another proxy connects again.
 */
export async function register(host: Host, { slot }: Running): Promise<void> {
  const to = { host: '127.0.0.1', port: portsOf(slot).status, path: '/reconnect' };
  await awaitIdleEnvoy(host, slot);
  await host.net.fetch({ ...to, method: 'POST', timeoutMs: 2000 });
}

/**
 * Only Envoy's main thread opens the next stream. If a large push blocked it for 10 s after the end of its stream, istiod would remove
 * the WorkloadEntry.
 */
async function awaitIdleEnvoy(host: Host, slot: number): Promise<void> {
  const { nowMs } = host.clock;
  for (const endMs = nowMs() + longestBusyMs; nowMs() < endMs; ) {
    const sentMs = nowMs();
    await fetchAdmin(host, slot, { method: 'GET', path: '/ready', timeoutMs: 60_000 });
    if (nowMs() - sentMs < promptMs) return;
  }
}

/**
 * istiod closes each connection after 30 minutes, so a draining proxy may have connected again and taken the WorkloadEntry back. The second
 * request is for an istiod that notices the end of that proxy late, and then ignores the first one.
 */
export function registerServing(host: Host, serving: () => readonly Running[]): void {
  for (const delayMs of [0, 3000])
    host.clock.after(delayMs, () => {
      for (const each of serving()) void register(host, each);
    });
}
