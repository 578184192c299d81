// Waits for the restart of the pod's own proxy, and ends its old container if that takes too long.
import { isFailedPull } from '../../workload/index.ts';
import type { ProxyFacts } from './facts.ts';
import { isClosedAgain } from './retire.ts';
import { type Clock, isWithin, type Step } from './step.ts';

/** Undefined if the pod's own proxy has had enough time. */
export function awaitRestart(own: ProxyFacts, clock: Clock): Step | undefined {
  const { startMs, graceMs } = clock.policy;
  // Liveness probes fail until an agent runs again. A proxy that this call has not closed can still show the problem of an earlier image.
  const hasNoImage = clock.began.has(`close ${own.name}`) && isFailedPull(own.problem?.split(':')[0] ?? '');
  if (hasNoImage || !isWithin('restart', startMs + graceMs, clock)) return undefined;
  const end = endClosed(own, 'restart', clock);
  if (end === undefined) return { kind: 'wait', until: "the pod's own proxy is ready" };
  // Ending the container before the kubelet knows the new image would start the old one again.
  const isEarly = own.isUnseen === true || isClosedAgain(own, clock);
  return isEarly ? { kind: 'wait', until: 'the kubelet has seen the new image' } : end;
}

/** Ends the old container of the pod's own proxy, which is closed, if a step has not ended it. Its idle connections can still bring requests. */
export function endClosed(
  { name, isOpen, active, silentMs }: ProxyFacts,
  step: 'restart' | 'recover',
  clock: Clock,
): Step | undefined {
  const { endMs, graceMs } = clock.policy;
  const isLate = !isOpen && !isWithin(step, step === 'restart' && active > 0 ? graceMs : endMs, clock);
  const isEnded = (clock.began.get(`end ${name}`) ?? -1) >= (clock.began.get(step) ?? 0);
  // `end` needs an answer from Envoy, so a silent one would only use up its attempts.
  return isLate && !isEnded && silentMs === undefined ? { kind: 'end', proxy: name } : undefined;
}
