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
export function registerServing(host: Host, serving: () => readonly Running[]): void {
  for (const delayMs of [0, 3000])
    host.clock.after(delayMs, () => {
      for (const each of serving()) register(host, each);
    });
}

/** Newer versions of Istio write a semicolon after the name of a cluster. */
const streamsPath = `/stats?usedonly&filter=${encodeURIComponent('cluster.xds-grpc;?.upstream_rq_total')}`;
/**
 * istiod deletes a WorkloadEntry 10 s after the end of its stream, so the check must come sooner.
 * More checks would cause more registrations, because a proxy whose istiod is down keeps opening streams.
 */
const streamsEveryMs = 5000;

const seen = new WeakMap<Running, { atMs: number; streams: number }>();

/**
 * Call it repeatedly with a proxy that joins or drains. When that proxy opens a new stream to its istiod, the serving proxy registers again.
 * Otherwise the WorkloadEntry would be deleted if that proxy lost its istiod. Each registration costs istiod a full push, so the first
 * stream of a joining proxy does not count. That of a draining one does, because it can have opened after the new proxy has registered.
 */
export function keepEntry(host: Host, other: Running, serving: () => readonly Running[]): void {
  const nowMs = host.clock.nowMs();
  // With -1, even an answer without the statistic causes one registration.
  const ignoredStreams = other.isDraining === true ? -1 : 1;
  const last = seen.getOrInsert(other, { atMs: nowMs, streams: ignoredStreams });
  if (nowMs - last.atMs < streamsEveryMs) return;
  last.atMs = nowMs;
  const compare = (statistic: string): void => {
    const streams = Number(/: (\d+)/.exec(statistic)?.[1] ?? 0);
    if (streams <= last.streams) return;
    last.streams = streams;
    registerServing(host, serving);
  };
  readAdmin(host, other.slot)(streamsPath, compare).catch(() => undefined);
}
