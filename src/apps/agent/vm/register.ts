// Lets the proxy that serves take back the machine's WorkloadEntry, which belongs to the proxy that has connected to istiod last.
import type { Host } from '../../../ports/host.ts';
import { portsOf } from './layout.ts';
import { type Running, readAdmin } from './running.ts';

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
function registerServing(host: Host, serving: () => readonly Running[]): void {
  for (const delayMs of [0, 3000])
    host.clock.after(delayMs, () => {
      for (const each of serving()) register(host, each);
    });
}

/** Newer versions of Istio write a semicolon after the name of a cluster. */
const streamsPath = `/stats?usedonly&filter=${encodeURIComponent('cluster.xds-grpc;?.upstream_rq_total')}`;
/** Each registration costs istiod a full push, and a proxy whose istiod is down keeps opening streams. */
const streamsEveryMs = 10_000;

const seen = new WeakMap<Running, { atMs: number; streams?: string }>();

/**
 * Call it repeatedly with a draining proxy. When that proxy ends, or opens a new stream to its istiod, the serving proxy registers again.
 * Otherwise the WorkloadEntry would be deleted if that istiod stopped. The first answer counts as a new stream, because one can have
 * opened while the new proxy joined, or while no daemon ran.
 */
export function keepEntry(
  host: Host,
  draining: Running,
  { hasEnded, serving }: { readonly hasEnded: boolean; readonly serving: () => readonly Running[] },
): void {
  if (hasEnded) return registerServing(host, serving);
  const nowMs = host.clock.nowMs();
  const last = seen.get(draining) ?? { atMs: nowMs };
  seen.set(draining, last);
  if (nowMs - last.atMs < streamsEveryMs) return;
  last.atMs = nowMs;
  const compare = (streams: string): void => {
    if (streams !== last.streams) registerServing(host, serving);
    last.streams = streams;
  };
  readAdmin(host, draining.slot)(streamsPath, compare).catch(() => undefined);
}
