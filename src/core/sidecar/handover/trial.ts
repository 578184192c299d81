// The trial: the time in which an application has to stay ready with the new proxy.
import type { HandoverFacts, ProxyFacts } from './facts.ts';
import { type Clock, isWithin, type Step, stepKey } from './step.ts';

/**
 * The trial before the restart; see `trialMarks` for when it begins. Each idle connection of a pool brings one more request to the old proxy,
 * and a probe that passes because of it proves nothing.
 */
export function awaitTrial(facts: HandoverFacts, clock: Clock): Step | undefined {
  const { own } = facts;
  const { trialMs, connectionsMs } = clock.policy;
  const isPooled = wasUsed(own, trialMs) && isWithin(`close ${own.name}`, connectionsMs, clock);
  return isPooled || isRunning('trial', facts, clock) ? waiting(clock) : undefined;
}

/** The trial after a restart that has cut connections. */
export function awaitSecondTrial(facts: HandoverFacts, clock: Clock): Step | undefined {
  return clock.began.has('cut') && isRunning('cut', facts, clock) ? waiting(clock) : undefined;
}

/** A kubelet repeats a failed report of a pod's status every 10 s. */
const staleMs = 15_000;
/** A move gives up after an outage of a minute. An API server that is only slow must not prolong a trial for much more. */
const longestOutageMs = 90_000;

/** A trial goes on after an outage of the API server, because the pod's status may not show yet that it has become unready. */
function isRunning(trial: 'trial' | 'cut', { resumedMs = staleMs }: HandoverFacts, clock: Clock): boolean {
  const { trialMs } = clock.policy;
  return isWithin(trial, trialMs > 0 && resumedMs < staleMs ? trialMs + longestOutageMs : trialMs, clock);
}

const wasUsed = ({ isOpen, quietMs }: ProxyFacts, withinMs: number): boolean => !isOpen && quietMs < withinMs;

function waiting({ policy }: Clock): Step {
  return { kind: 'wait', until: `the application has stayed ready for ${policy.trialMs / 1000} s`, isLong: true };
}

/**
 * The keys of `Began` whose time is now. The trial begins again as long as the application can use the old proxy, or is not ready.
 * A restart that cuts connections begins a second one, because only then does the application use the new proxy for these.
 */
export function trialMarks({ own, readiness }: HandoverFacts, step: Step, clock: Clock): readonly string[] {
  const { connectionsMs, trialMs } = clock.policy;
  if (step.kind === 'restart') return own.active > 0 || wasUsed(own, trialMs) ? ['cut'] : [];
  // A slow proxy is read only now and then. The next reading shows the requests that have begun meanwhile.
  const isActive = own.active > 0 && own.isUnread !== true;
  const usesOld = isActive && isWithin(`close ${own.name}`, connectionsMs, clock);
  // The bridge of an earlier move is an old proxy too. It ends before the trial.
  const retiresOld = stepKey(step) === `close ${own.name}` || step.kind === 'end';
  return usesOld || retiresOld || readiness === 'missing' ? ['trial'] : [];
}
