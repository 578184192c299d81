// The steps while the kubelet has not started a bridge. After a pull, it starts the bridge with the annotations that the pod had before the
// pull. So a bridge can start although it no longer may, and a move that has ended by then would leave it serving unchecked.
import type { ProxyFacts } from './facts.ts';
import { type Clock, isWithin, type Step } from './step.ts';

const waiting: Step = { kind: 'wait', until: 'the node has the new image' };
const notStarted = 'the kubelet has not started the new proxy, but still can; check whether its node is pulling images';

/** Undefined if the move has to give up. */
export function awaitStart(own: ProxyFacts, { problem }: ProxyFacts, clock: Clock): Step | undefined {
  const { began, policy } = clock;
  // The kubelet starts no container while it waits for the preStop hook of the pod's own proxy.
  const blockedMs = began.has('earlier-restart') ? policy.graceMs : 0;
  const limitMs = problem === undefined ? policy.pullMs : policy.startMs;
  if (!began.has('forbid-start') && isWithin('start-bridge', limitMs + blockedMs, clock)) return waiting;
  if (!own.isOpen || !own.isReady) return undefined;
  if (!began.has('forbid-start')) return { kind: 'forbid-start' };
  // The status does not show whether the kubelet repeats a failed pull at this moment.
  if (isWithin('forbid-start', policy.startMs, clock)) return waiting;
  return problem === undefined ? { kind: 'stopped', because: notStarted } : undefined;
}
