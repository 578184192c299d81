// Lets the proxy that serves take back the machine's WorkloadEntry, which belongs to the proxy that has connected to istiod last.
import type { Host } from '../../../ports/host.ts';
import { portsOf } from './layout.ts';
import type { Running } from './running.ts';

/**
 * A new proxy that has failed may have registered the machine at its own control plane, which then removes the WorkloadEntry
 * after 10 s, unless another proxy connects again.
 */
export function register({ net }: Host, { slot }: Running): void {
  const to = { host: '127.0.0.1', port: portsOf(slot).status, path: '/reconnect' };
  void net.fetch({ ...to, method: 'POST', timeoutMs: 2000 });
}

/**
 * istiod closes each connection after 30 minutes, so a draining proxy may have connected again and taken the WorkloadEntry back. The second
 * request is for an istiod that notices the end of that proxy late, and then ignores the first one.
 */
export function registerServing(host: Host, serving: () => readonly Running[]): void {
  for (const delayMs of [0, 3000])
    host.clock.after(delayMs, () => {
      for (const each of serving()) register(host, each);
    });
}
