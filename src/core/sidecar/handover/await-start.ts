// The steps while the kubelet has not started a bridge. After a pull, it starts the bridge with the annotations that the pod had before the
// pull. So a bridge can start although it no longer may, and a move that has ended by then would leave it serving unchecked.
import type { ProxyFacts } from './facts.ts';
import { retireAll } from './retire.ts';
import { type Clock, isWithin, type Step } from './step.ts';

const waiting = { kind: 'wait', until: 'the node has the new image' } as const;
const waitingLong: Step = { ...waiting, isLong: true };
const stillWaiting: Step = {
  kind: 'stopped',
  because:
    'the kubelet has not started the new proxy, and may still be pulling images. That proxy would serve unchecked, so repeat the move, take it back, or replace the pod',
  isWaiting: true,
};

/** For a bridge that the move needs. Undefined if the move has to give up. */
export function awaitStart(own: ProxyFacts, { problem }: ProxyFacts, clock: Clock): Step | undefined {
  const { began, policy } = clock;
  // The kubelet starts no container while it waits for the preStop hook of the pod's own proxy.
  const blockedMs = began.has('earlier-restart') ? policy.graceMs : 0;
  const hasTime = (ms: number): boolean =>
    !began.has('forbid-start') && isWithin('start-bridge', ms + blockedMs, clock);
  if (hasTime(policy.startMs)) return waiting;
  if (problem === undefined && own.isOpen && hasTime(policy.pullMs)) return waitingLong;
  if (!own.isOpen || !own.isReady) return undefined;
  if (!began.has('forbid-start')) return { kind: 'forbid-start' };
  // The status does not show whether the kubelet repeats a failed pull at this moment.
  return isWithin('forbid-start', policy.startMs, clock) ? waitingLong : undefined;
}

/** Stops a failed move whose bridge can still start, so that the pod keeps its record. Otherwise undefined. */
export function stopIfWaiting(bridges: readonly ProxyFacts[]): Step | undefined {
  return bridges.some(({ isWaiting, problem }) => isWaiting === true && problem === undefined)
    ? stillWaiting
    : undefined;
}

/** Ends the bridges that a move does not need. One that has not started has no port for that yet. */
export function retireUnneeded(bridges: readonly ProxyFacts[], clock: Clock): Step | undefined {
  const { started = [], late } = Object.groupBy(bridges, ({ isWaiting }) => (isWaiting === true ? 'late' : 'started'));
  const step = retireAll(started, clock);
  if (step !== undefined || late === undefined) return step;
  if (!clock.began.has('forbid-start')) return { kind: 'forbid-start' };
  return isWithin('forbid-start', clock.policy.pullMs, clock) ? waitingLong : stillWaiting;
}
