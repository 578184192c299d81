// Decides the next step of a handover from what is observed in the pod, so that a later call can continue it.
//
//   the pod's own proxy    serves ─────────▶ closed ──▶ drains ──▶ restarts ──▶ serves (new)
//   the bridge             starts ──▶ serves ─────────────────────────────────▶ closed ──▶ drains ──▶ ends
//
// At each moment at least one of the two accepts connections. The old proxy accepts them until the bridge has proved that it works. A closed
// proxy still asks the clients of its connections to reconnect; it is not needed when no more requests arrive. If the bridge fails when the pod's
// own proxy is closed already, that one restarts at once as it was before (`recover`).
import { awaitRestart } from './await-restart.ts';
import { awaitStart, retireUnneeded } from './await-start.ts';
import { type HandoverFacts, type ProxyFacts, restartFailure } from './facts.ts';
import { fail, reasonOf, recovered } from './recovery.ts';
import { closeAgain, closeOutdated, endServing, retireAll } from './retire.ts';
import { type Clock, isWithin, type Step } from './step.ts';
import { awaitSecondTrial, awaitTrial } from './trial.ts';

export function nextStep(facts: HandoverFacts, clock: Clock): Step {
  const { own, bridges, failure } = facts;
  if (clock.began.has('recover')) return recovered(facts, clock);
  if (own.defect !== undefined && bridges.some(({ isOpen, isReady }) => isOpen && isReady))
    return keepBridge(own, clock);
  const isRetiring = areRetiring(bridges, clock);
  if (own.isNew && own.isOpen && (own.isReady || isRetiring)) {
    const waiting = isRetiring ? undefined : awaitSettling(facts, clock);
    const retiring = waiting ?? retireUnneeded(facts, clock);
    return retiring ?? awaitPod(facts, clock) ?? awaitSecondTrial(facts, clock) ?? { kind: 'done' };
  }
  const bridge = bridges.find(({ isNew, isOpen }) => isNew && isOpen);
  // Ephemeral containers cannot be removed from a pod, so a call adds only one.
  if (bridge === undefined && failure === undefined && !clock.began.has('start-bridge'))
    return { kind: 'start-bridge' };
  if (bridge === undefined) return giveUp(facts, clock);
  if (!bridge.isReady) return awaitBridge(facts, bridge, clock);
  if (clock.began.has('restart')) return closeOutdated(own, clock) ?? awaitRestart(own, clock) ?? { kind: 'recover' };
  return awaitEarlierRestart(own, clock) ?? handOver(facts, bridge, clock);
}

/** An earlier call has restarted the pod's own proxy. The old one was closed, so an open one is its successor, whatever the pod's status says. */
function awaitEarlierRestart(own: ProxyFacts, clock: Clock): Step | undefined {
  const { graceMs, startMs } = clock.policy;
  const since = clock.began.has('earlier-restart') ? 'earlier-restart' : 'call';
  const isStarting =
    own.isPending === true ? isWithin('call', graceMs + startMs, clock) : own.isNew && isWithin(since, startMs, clock);
  if (!isStarting || !own.isOpen || own.problem !== undefined) return undefined;
  return { kind: 'wait', until: "the pod's own proxy is ready" };
}

/**
 * Bridges that close show that the pod's new proxy was ready. It must not restart because its readiness changes for a moment. Bridges of
 * earlier moves also close before the restart, so they do not count while a new bridge is open.
 */
function areRetiring(bridges: readonly ProxyFacts[], { began }: Clock): boolean {
  const closes = ({ name }: ProxyFacts): boolean => began.has(`drain ${name}`) || began.has(`close ${name}`);
  return bridges.some(closes) && !bridges.some((each) => each.isNew && each.isOpen && !closes(each));
}

/**
 * On a busy node, the start of the pod's own proxy takes the bridge's CPU time, and new connections queue at the bridge. Closing its ports would
 * reset them. Envoy does not report that queue, so a bridge that was slow gets a fixed time.
 */
function awaitSettling({ own, bridges }: HandoverFacts, { policy }: Clock): Step | undefined {
  if (bridges.length > 0 && own.readyMs < policy.settleMs)
    return { kind: 'wait', until: "the pod's own proxy has proved that it works" };
  if (bridges.some(({ isOpen, wasSlow }) => isOpen && wasSlow) && own.readyMs < policy.catchUpMs)
    return { kind: 'wait', until: 'the second proxy has accepted its waiting connections' };
  return undefined;
}

/** The restarted proxy is closed again, so that the pod is as before the restart, and a later call can repeat that. */
function keepBridge(own: ProxyFacts, clock: Clock): Step {
  const because = `a second proxy serves the pod, because after the restart ${own.defect}`;
  return closeAgain(own, clock) ?? { kind: 'stopped', because };
}

const notReady =
  'the new proxy did not get ready; check its control plane, and the one that injected the pod, which is its CA';

/** It does not wait for a bridge that has rejected its configuration: that loses connections. */
function awaitBridge(facts: HandoverFacts, bridge: ProxyFacts, clock: Clock): Step {
  const failed = (): Step => giveUp({ ...facts, failure: facts.failure ?? bridge.problem ?? notReady }, clock);
  if (bridge.isWaiting === true) return awaitStart(facts, bridge, clock) ?? failed();
  const since = clock.began.has('bridge-waits') ? 'bridge-waits' : 'start-bridge';
  const hasTime = bridge.hasRejected !== true && isWithin(since, clock.policy.startMs, clock);
  return hasTime ? { kind: 'wait', until: 'the new proxy is ready' } : failed();
}

/** The application's readiness probe can fail while the pod's own proxy restarts, or because its calls do not work with the new proxy. */
function awaitPod(facts: HandoverFacts, clock: Clock): Step | undefined {
  if (facts.readiness === undefined) return undefined;
  if (facts.readiness === 'missing') return { kind: 'wait', until: 'the pod is ready again' };
  if (!facts.own.isNew || !facts.own.isOpen) return giveUp(facts, clock);
  // Another restart of a proxy that serves needs a new bridge, and so a new call.
  return {
    kind: 'stopped',
    because: 'the pod is not ready with its new proxy; `fairway move --back` restores its original proxy',
    isFinal: true,
  };
}

function handOver(facts: HandoverFacts, bridge: ProxyFacts, clock: Clock): Step {
  // The status of a pod lists a bridge for some time after its end, above all when the node has restarted.
  if (bridge.silentMs !== undefined)
    return bridge.silentMs < clock.policy.startMs
      ? { kind: 'wait', until: 'the new proxy answers again' }
      : giveUp({ ...facts, failure: 'the new proxy does not answer' }, clock);
  const { own, bridges } = facts;
  const others = bridges.filter((each) => each !== bridge);
  const waiting = awaitPod(facts, clock) ?? awaitProof([own, ...others], bridge, clock);
  const retiring = waiting ?? retireAll(others, clock, own);
  return (
    retiring ?? awaitTrial(facts, clock) ?? awaitKubelet(own, clock) ?? awaitAnswer(own, clock) ?? { kind: 'restart' }
  );
}

/** The agent of an Envoy that hangs may stay for the whole grace period, and meanwhile answers no probes of the application. */
function awaitAnswer({ silentMs }: ProxyFacts, { policy }: Clock): Step | undefined {
  if (silentMs === undefined) return undefined;
  return silentMs < policy.startMs
    ? { kind: 'wait', until: "the pod's own proxy answers again" }
    : { kind: 'stays', because: 'its own proxy hangs, so replace the pod' };
}

/** An earlier call may have set the new image. Ending the container before the kubelet knows that would start the old image again. */
function awaitKubelet(own: ProxyFacts, clock: Clock): Step | undefined {
  if (own.isUnseen !== true) return undefined;
  if (isWithin(`drain ${own.name}`, clock.policy.connectionsMs + clock.policy.startMs, clock))
    return { kind: 'wait', until: "the kubelet has seen the pod's last change", isLong: true };
  return { kind: 'stopped', because: restartFailure(own) };
}

/** The old proxy is not changed until the bridge has run for some time, because only a restart ends Envoy's drain. */
function awaitProof(old: readonly ProxyFacts[], bridge: ProxyFacts, { policy }: Clock): Step | undefined {
  if (!old.some(({ isReady, isOpen }) => isReady && isOpen) || bridge.readyMs >= policy.proofMs) return undefined;
  return { kind: 'wait', until: `the new proxy has run for ${policy.proofMs / 1000} s` };
}

/** The bridge cannot serve the pod. Its own proxy goes on, after a restart if it has closed its ports. */
function giveUp(facts: HandoverFacts, clock: Clock): Step {
  const { own, bridges } = facts;
  if (clock.began.has('restart')) return awaitRestart(own, clock) ?? { kind: 'recover' };
  // A bridge with a defect would answer the probes, and so make a pod ready that cannot serve.
  const defective = bridges.filter(({ defect }) => own.isOpen && defect !== undefined);
  if (!own.isOpen || !own.isReady || own.isMixed === true)
    return keepEarlierBridge(facts, clock) ?? endServing(defective, clock) ?? { kind: 'recover' };
  return fail(facts, clock);
}

/** The bridge of an earlier move may have a certificate or configuration that a new proxy no longer gets. Undefined if none serves. */
function keepEarlierBridge(facts: HandoverFacts, clock: Clock): Step | undefined {
  const { earlier = [], failing = [] } = Object.groupBy(facts.bridges, ({ isNew }) => (isNew ? 'failing' : 'earlier'));
  const serves = ({ name, isOpen, isReady, silentMs }: ProxyFacts): boolean =>
    isOpen && isReady && silentMs === undefined && !clock.began.has(`close ${name}`);
  if (!earlier.some(serves)) return undefined;
  const because = `the second proxy of its last move still serves the pod, because ${reasonOf(facts, clock)}`;
  return endServing(failing, clock) ?? { kind: 'stopped', because, keepsEarlier: true };
}
