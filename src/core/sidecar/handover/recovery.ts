// The end of a handover that has failed: the pod's own proxy serves as before.
import { endClosed } from './await-restart.ts';
import { stopIfWaiting } from './await-start.ts';
import { type HandoverFacts, restartFailure } from './facts.ts';
import { endServing } from './retire.ts';
import { type Clock, isWithin, type Step } from './step.ts';

/** The pod's own proxy restarts as it was before the move, because the new one does not start, or the bridge has ended. */
export function recovered(facts: HandoverFacts, clock: Clock): Step {
  const { own } = facts;
  const attempt = ['recover-late', 'recover-again'].find((each) => clock.began.has(each)) ?? 'recover';
  const hasTime = isWithin(attempt, clock.policy.startMs, clock);
  // An earlier call has set the image, so the kubelet still ends this container.
  if (own.isOutdated === true && own.isReady) return { kind: 'stopped', because: restartFailure(own) };
  // The new image can get ready just after its time was over. The kubelet then ends that container.
  const isEnding = hasTime && own.mayBeOutdated === true && clock.began.has('restart');
  if (own.isMixed === true && own.isOpen && own.isReady && !clock.began.has('restart'))
    return stillMixed(facts, hasTime, clock);
  if (own.isOpen && own.isReady && !isEnding) return fail(facts, clock);
  if (hasTime) return endClosed(own, 'recover', clock) ?? { kind: 'wait', until: "the pod's own proxy is ready again" };
  const because = `${reasonOf(facts, clock)}. Its own proxy does not get ready either`;
  return {
    kind: 'stopped',
    because: `${because}${own.problem ? ` (${own.problem})` : ''}. If that lasts, replace the pod`,
    isFinal: true,
  };
}

/** After an outage of the API server, a kubelet has needed 104 s to watch its pods again. It does not report when it sees an annotation. */
const kubeletLagMs = 120_000;

/**
 * A proxy that was already starting at the first `recover` has read the new address, and needs a second one.
 * If it reads that address again, the kubelet does not know the restored one yet.
 */
function stillMixed(facts: HandoverFacts, hasTime: boolean, clock: Clock): Step {
  if (!isWithin('recover', facts.own.readyMs, clock) && !clock.began.has('recover-again'))
    return { kind: 'recover-again' };
  // The kubelet delays a third restart, so a pod that is ready does not get one. A bridge stays meanwhile, and answers liveness probes.
  if (facts.readiness !== undefined && clock.began.has('recover-again') && !clock.began.has('recover-late'))
    return isWithin('recover-again', kubeletLagMs, clock)
      ? { kind: 'wait', until: 'the kubelet has seen the old control plane', isLong: true }
      : { kind: 'recover-late' };
  if (hasTime) return { kind: 'wait', until: "the pod's own proxy is ready again" };
  const because = `${reasonOf(facts, clock)}. Its own proxy has restarted with the new control plane, so replace the pod`;
  return endServing(facts.bridges, clock) ?? { kind: 'stopped', because, isFinal: true };
}

export function fail(facts: HandoverFacts, clock: Clock): Step {
  const step = endServing(facts.bridges, clock) ?? stopIfWaiting(facts, clock);
  return step ?? { kind: 'failed', because: reasonOf(facts, clock) };
}

export function reasonOf({ own, bridges, failure }: HandoverFacts, { began }: Clock): string {
  if (failure !== undefined) return failure;
  if (began.has('restart')) return restartFailure(own);
  const problem = bridges.find((each) => each.problem !== undefined)?.problem;
  return problem ?? 'the new proxy does not use the new control plane, or does not accept connections';
}
