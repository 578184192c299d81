// The trial: the time in which an application has to stay ready with the new proxy.
import type { HandoverFacts } from './facts.ts';
import { type Clock, isWithin, type Step, stepKey } from './step.ts';

/** See `trialMarks` for when a trial begins. */
export function awaitTrial(mark: 'trial' | 'cut', clock: Clock): Step | undefined {
  const { trialMs } = clock.policy;
  if ((mark === 'cut' && !clock.began.has(mark)) || !isWithin(mark, trialMs, clock)) return undefined;
  return { kind: 'wait', until: `the application has stayed ready for ${trialMs / 1000} s`, isLong: true };
}

/** A pod whose readiness keeps changing does not prolong its trial for more than this. */
const flappingMs = 600_000;

/**
 * The keys of `Began` whose time is now. The trial begins again as long as the application can use the old proxy, or is not ready.
 * A restart that cuts connections begins a second one, because only then does the application use the new proxy for these.
 */
export function trialMarks({ own, readiness }: HandoverFacts, step: Step, clock: Clock): readonly string[] {
  const isClosedWithin = (ms: number): boolean => isWithin(`close ${own.name}`, ms, clock);
  const { connectionsMs } = clock.policy;
  if (step.kind === 'restart') return own.active > 0 ? ['cut'] : [];
  const usesOld = stepKey(step) === `close ${own.name}` || (own.active > 0 && isClosedWithin(connectionsMs));
  return usesOld || (readiness === 'missing' && isClosedWithin(connectionsMs + flappingMs)) ? ['trial'] : [];
}
