// Limits work that blocks the agent to a share of the time, so that the kubelet's probes get their answers.
import type { HostClock } from '../../../ports/host.ts';

/** Runs the work and returns its result. Returns undefined without running it if the share is used up. */
export type TimeShare = <T>(work: () => T) => T | undefined;

/** The work gets a fifth of the time. */
const costFactor = 5;
/** After a quiet period, it may run this long at once. The default time-out of a probe is one second. */
const burstMs = 200;

export function timeShare(clock: Pick<HostClock, 'nowMs'>): TimeShare {
  /** From this time on, the earlier work no longer counts. */
  let paidAtMs = 0;
  return (work) => {
    const startMs = clock.nowMs();
    if (paidAtMs - startMs > (costFactor - 1) * burstMs) return undefined;
    const result = work();
    paidAtMs = Math.max(paidAtMs, startMs) + costFactor * (clock.nowMs() - startMs);
    return result;
  };
}
