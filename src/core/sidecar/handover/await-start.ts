// The steps while the kubelet has not started a bridge. After a pull, it starts the bridge with the annotations that the pod had before the
// pull. So a bridge can start although it no longer may, and a move that has ended by then would leave it serving unchecked.
import type { HandoverFacts, ProxyFacts } from './facts.ts';
import { retireAll } from './retire.ts';
import { type Clock, isWithin, type Step } from './step.ts';

const waiting = { kind: 'wait', until: 'the node has the new image' } as const;
const waitingLong: Step = { ...waiting, isLong: true };
const stillWaiting = {
  kind: 'stopped',
  because:
    'the kubelet has not started the new proxy, and may still be pulling images. That proxy would serve unchecked, so repeat the move, take it back, or replace the pod',
  isWaiting: true,
} as const;

/** The time in which the kubelet sees a changed annotation, and the move sees a changed status. */
const lagMs = 5000;

/**
 * The status does not show whether the kubelet repeats a failed pull at this moment. But it alternates between ErrImagePull and
 * ImagePullBackOff, and never changes during a pull. So a change after `forbid-start` proves that all earlier pulls have ended.
 * So does a restart of the pod's own proxy.
 */
function mayRepeatPull({ failedPullMs }: HandoverFacts, clock: Clock): boolean {
  const { began } = clock;
  if (failedPullMs === undefined || began.has('restart') || began.has('recover')) return false;
  return !began.has('forbid-start') || isWithin('forbid-start', failedPullMs + lagMs, clock);
}

/** For a bridge that the move needs. Undefined if the move has to give up. */
export function awaitStart(facts: HandoverFacts, { problem }: ProxyFacts, clock: Clock): Step | undefined {
  const { own } = facts;
  const { began, policy } = clock;
  // The kubelet starts no container while it waits for the preStop hook of the pod's own proxy.
  const blockedMs = began.has('earlier-restart') ? policy.graceMs : 0;
  const hasTime = (ms: number): boolean =>
    !began.has('forbid-start') && isWithin('start-bridge', ms + blockedMs, clock);
  if (hasTime(policy.startMs)) return waiting;
  if (problem === undefined && own.isOpen && hasTime(policy.pullMs)) return waitingLong;
  if (!own.isOpen || !own.isReady) return undefined;
  if (!began.has('forbid-start')) return { kind: 'forbid-start' };
  const limitMs = problem !== undefined && mayRepeatPull(facts, clock) ? policy.pullMs : policy.startMs;
  return isWithin('forbid-start', limitMs, clock) ? waitingLong : undefined;
}

/** Stops a failed move whose bridge can still start, so that the pod keeps its record. Otherwise undefined. */
export function stopIfWaiting(facts: HandoverFacts, clock: Clock): Step | undefined {
  const mayStart = ({ isWaiting, problem }: ProxyFacts): boolean =>
    isWaiting === true && (problem === undefined || mayRepeatPull(facts, clock));
  const late = facts.bridges.find(mayStart);
  if (late?.problem === undefined) return late && stillWaiting;
  return { ...stillWaiting, because: `${stillWaiting.because}. The kubelet's last report: ${late.problem}` };
}

/** Ends the bridges that a move does not need. One that has not started has no port for that yet. */
export function retireUnneeded(facts: HandoverFacts, clock: Clock): Step | undefined {
  const started = facts.bridges.filter(({ isWaiting }) => isWaiting !== true);
  const step = retireAll(started, clock);
  const mayStartLate = started.length < facts.bridges.length || mayRepeatPull(facts, clock);
  if (step !== undefined || !mayStartLate) return step;
  if (!clock.began.has('forbid-start')) return { kind: 'forbid-start' };
  return isWithin('forbid-start', clock.policy.pullMs, clock) ? waitingLong : { ...stillWaiting, hasArrived: true };
}
