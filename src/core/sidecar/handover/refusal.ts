// Why a pod cannot move, before anything is changed, each with a way out.

import { parseTimestamp } from '../../std/rfc3339.ts';
import { moverKey, proxyRevision, revisionKey, revisionName } from '../../workload/index.ts';
import { wouldShareSockets } from './bridge.ts';
import { type MemoryUse, memoryRefusal, type Refusal } from './memory.ts';
import {
  bridgeStatusOf,
  bridgesOf,
  hasEnded,
  hasRunningBridge,
  isPodReady,
  type Pod,
  proxyOf,
  proxyStatusOf,
} from './pod.ts';
import { longestGraceSeconds, longestMoveMs } from './policy.ts';
import { probeRefusal } from './probe-refusal.ts';
import { type Destination, hasBridgeTo, isDrained, recordOf } from './record.ts';
import { socketRefusal } from './socket-refusal.ts';
import { usualPorts } from './usual-ports.ts';
import { configOf } from './variables.ts';

const mirrorKey = 'kubernetes.io/config.mirror';

/**
 * Undefined if the state of the pod allows a move.
 * @param isRescue it leaves a revision that may be the reason why it is not ready
 */
export function podRefusal(pod: Pod, isRescue = false): Refusal | undefined {
  const { metadata } = pod;
  if (metadata.annotations?.[mirrorKey] !== undefined)
    return { because: 'it is a static pod, which the API server cannot change', hint: 'edit its manifest on the node' };
  if (metadata.deletionTimestamp !== undefined)
    return { because: 'it is being deleted', hint: 'move the pod that replaces it' };
  if (hasEnded(pod)) return { because: 'it has ended', hint: 'its proxy no longer runs, so you can leave it out' };
  // A move that was interrupted may have closed its proxy, or restarted it without success: only the next one can help.
  const mayBegin = isPodReady(pod) || (isRescue && pod.status?.phase === 'Running');
  if (!mayBegin && !isDrained(pod) && !hasRunningBridge(pod))
    return { because: 'it is not ready', hint: 'wait until it is, or replace the pod' };
  return undefined;
}

/**
 * Undefined if the pod can run a bridge and restart its proxy. This matters only for a pod that has to move.
 * @param use its memory, if that is known
 */
export function bridgeRefusal(pod: Pod, to: Destination, use?: MemoryUse): Refusal | undefined {
  const memory = hasBridgeTo(pod, to) ? undefined : memoryRefusal(pod, use);
  const ofRestart = jobRefusal(pod) ?? hookRefusal(pod) ?? probeRefusal(pod);
  return ofRestart ?? portRefusal(pod) ?? settingsRefusal(pod) ?? socketRefusal(pod) ?? memory;
}

/** For a move whose bridge would stay. A bridge that shares sockets gets its certificates from the other bridge, which the move ends. */
export function stayingRefusal(pod: Pod, to: Destination): Refusal | undefined {
  if (hasBridgeTo(pod, to) || !wouldShareSockets(pod)) return undefined;
  return {
    because:
      'its next proxy would have to stay, but could not renew its certificate beside the proxies of earlier moves',
    hint: 'replace the pod, or release any hold and finish its last move first',
  };
}

/**
 * With OnFailure, the Job controller adds up the restarts of all containers of all pods (job_controller.go, pastBackoffLimitOnFailure).
 * Kubeflow's kinds, such as PyTorchJob, also do that with Always. A podFailurePolicy needs Never, and applies only to failed pods.
 */
function jobRefusal({ metadata, spec }: Pod): Refusal | undefined {
  const job = metadata.ownerReferences?.find(({ kind, controller }) => controller === true && kind.endsWith('Job'));
  if (job === undefined || spec.restartPolicy === 'Never') return undefined;
  return {
    because: 'the restart of its proxy would count against the backoffLimit of its Job, which could then fail',
    hint: 'wait until the Job has ended',
  };
}

/** The move would end the agent during the hook, and the application's probes would fail. */
function hookRefusal(pod: Pod): Refusal | undefined {
  const seconds = proxyOf(pod)?.lifecycle?.preStop?.sleep?.seconds ?? 0;
  if (seconds <= longestGraceSeconds) return undefined;
  return {
    because: `the preStop hook of its proxy sleeps for ${seconds} s, and a move waits at most ${longestGraceSeconds} s`,
    hint: 'restart the pod instead',
  };
}

function portRefusal(pod: Pod): Refusal | undefined {
  const config = configOf(proxyOf(pod));
  const hint = 'restart the pod instead';
  const other = Object.entries(usualPorts).find(([key, port]) => (config[key] ?? port) !== port);
  if (other !== undefined) return { because: `its proxy has another ${other[0]} than ${other[1]}`, hint };
  // Agents prefer the pod's annotations to PROXY_CONFIG, which has the ports of the bridge.
  const [key] = portAnnotations.find(([name, pattern]) => pattern.test(pod.metadata.annotations?.[name] ?? '')) ?? [];
  if (key === undefined) return undefined;
  return { because: `its annotation ${key} sets a port, which a second proxy would use too`, hint };
}

const portAnnotations = [
  ['status.sidecar.istio.io/port', /./],
  ['proxy.istio.io/config', /^(?![ \t]*#).*?\b(?:status_?port|proxy_?admin_?port)["']? *:/im],
] as const;

/** A bridge lacks the proxy's envFrom, command and subPath mounts. It might still get ready, and then lose requests. */
function settingsRefusal(pod: Pod): Refusal | undefined {
  const { volumeMounts = [], envFrom = [], command = [] } = proxyOf(pod) ?? {};
  const hint = 'restart the pod instead';
  if (envFrom.length > 0) return { because: 'its proxy has envFrom, which the second proxy would lack', hint };
  if (command.length > 0 && !isAgentProgram(command))
    return { because: 'its proxy has its own command, which the second proxy would lack', hint };
  const mount = volumeMounts.find(({ subPath, subPathExpr }) => (subPath ?? subPathExpr) !== undefined);
  return mount && { because: `its proxy mounts ${mount.mountPath} with a subPath, which a second proxy cannot`, hint };
}

/** The entry point of the proxy's image, which a bridge runs. */
const isAgentProgram = (command: readonly string[]): boolean =>
  /^(?:\/usr\/local\/bin\/)?pilot-agent$/.test(command.join(' '));

/** The pod's label changes, so an object that selects pods by their revision would lose the pod. It loses a new pod too, unless the label is a tag. */
export function selectorRefusal({ metadata }: Pod, selecting: string | undefined): Refusal | undefined {
  if (selecting === undefined) return undefined;
  const label = metadata.labels?.[revisionKey];
  const isTag = label !== undefined && label !== revisionName(proxyRevision(metadata) ?? '');
  const restart = isTag ? `, or move the revision tag ${label} and restart the workload` : '';
  return {
    because: `${selecting} selects pods by the label ${revisionKey}, and would lose the pod`,
    hint: `remove the label from the selector${restart}`,
  };
}

/** Two programs must not move one pod at the same time. */
export function moverRefusal({ metadata }: Pod): Refusal | undefined {
  if (metadata.annotations?.[moverKey] !== 'moving') return undefined;
  return {
    because: 'the mover is moving it',
    hint: `wait, or remove its annotation ${moverKey} if the mover no longer runs`,
  };
}

/** How long the mover leaves a pod to `fairway move`, from the start of its bridge. */
function commandMs(pod: Pod, urgentTo: string | undefined): number {
  if (urgentTo === undefined) return longestMoveMs;
  return recordOf(pod)?.revision === urgentTo ? 2 * 60_000 : Number.NEGATIVE_INFINITY;
}

/**
 * Why the mover tries the pod again later, without reporting a refusal; undefined if it need not wait.
 * @param urgentTo the revision of a hold or a rollback
 */
export function busyBecause(pod: Pod, nowMs: number, urgentTo: string | undefined): string | undefined {
  const { creationTimestamp, annotations = {} } = pod.metadata;
  const ageMs = (time: string | undefined): number => nowMs - (parseTimestamp(time) ?? 0);
  if (annotations[moverKey] !== undefined) return undefined;
  const isYoung = (name: string) =>
    ageMs(bridgeStatusOf(pod, name)?.state?.running?.startedAt) < commandMs(pod, urgentTo);
  if (bridgesOf(pod).some(({ name }) => isYoung(name))) return '`fairway move` may still be moving it';
  if ((proxyStatusOf(pod)?.restartCount ?? 0) > 0 || isDrained(pod)) return undefined;
  const startingMs = urgentTo === undefined ? 600_000 : 60_000;
  return !isPodReady(pod) && ageMs(creationTimestamp) < startingMs ? 'it is starting' : undefined;
}
