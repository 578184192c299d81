// Finds the controllers with a pod whose proxy fails to start. If Krispr gave their next pods the same revision, the workload
// would lose one pod after the other.
import { asObject, type JsonObject, nameOf, objectAt, objectsAt, textAt } from '../../std/json.ts';
import {
  injectedRevision,
  isFailedPull,
  isIstioContainer,
  proxyName,
  revisionName,
  textMap,
} from '../../workload/index.ts';
import { controllerOf } from './owner.ts';
import { maxOriginLength, type Origin, setNewest, templateHashOf } from './rejections.ts';

/** The field selector of the pods whose proxy may fail to start. */
export const startingPods = 'status.phase=Pending,spec.nodeName!=';

const startFailures = ['CreateContainerConfigError', 'CreateContainerError', 'RunContainerError'];

export interface ProxyFailure {
  readonly container: string;
  readonly image: string;
  /** `pull`: the node cannot pull the image. `run`: the container cannot start, or has crashed. `restart`: the proxy has exited with 0. */
  readonly step: 'pull' | 'run' | 'restart';
}

/** Returns the first failed container that Istio has added to this pod. */
export function proxyFailure(pod: JsonObject): ProxyFailure | undefined {
  return ['initContainerStatuses', 'containerStatuses']
    .flatMap((key) => objectsAt(objectAt(pod, 'status'), key))
    .filter((each) => isIstioContainer(nameOf(each)) && each['ready'] !== true)
    .flatMap((each) => {
      const step = failedStep(each);
      return step === undefined ? [] : { container: nameOf(each), image: imageOf(pod, nameOf(each)), step };
    })[0];
}

/** Reads the spec, because the status can show another tag of the same image. */
function imageOf(pod: JsonObject, name: string): string {
  const containers = ['initContainers', 'containers'].flatMap((key) => objectsAt(objectAt(pod, 'spec'), key));
  return textAt(containers.find((each) => nameOf(each) === name) ?? {}, 'image') ?? '';
}

function failedStep({ name, state, lastState }: JsonObject): ProxyFailure['step'] | undefined {
  const { terminated: lastEnd } = asObject(lastState);
  const { waiting, terminated = lastEnd } = asObject(state);
  const reason = textAt(asObject(waiting), 'reason') ?? '';
  if (isFailedPull(reason)) return 'pull';
  const { exitCode = 0, reason: end } = asObject(terminated);
  // The kubelet reports this with the exit code 137 for the containers of an evicted pod.
  if (end === 'ContainerStatusUnknown') return undefined;
  if (exitCode !== 0 || startFailures.includes(reason)) return 'run';
  // Istio's agent exits with 0 if the kubelet stops it after a failed startup probe.
  return name === proxyName && lastEnd !== undefined && terminated === lastEnd ? 'restart' : undefined;
}

/** Long enough for a controller to replace a pod that has ended, and short because the cause may be gone. */
const afterEndMs = 120_000;

/** Counts the failing pods. Each key names a controller, its template and a revision. */
export class FailingProxies {
  /** The keys of the failing pods, by their uid. */
  readonly #keys = new Map<string, string>();
  readonly #podCounts = new Map<string, number>();
  /** When the last such pod was deleted or failed. Its successor must not get the same revision. */
  readonly #endedMs = new Map<string, number>();

  /** Takes a new or changed pod of `startingPods`. */
  put(pod: unknown, nowMs: number): void {
    const metadata = objectAt(asObject(pod), 'metadata');
    const uid = textAt(metadata, 'uid') ?? '';
    this.remove(uid);
    const failure = proxyFailure(asObject(pod));
    const key = failure === undefined ? undefined : keyOfPod(metadata);
    if (key === undefined || key.length > maxOriginLength) return;
    // Without restarts, the pod fails at once and leaves the watch.
    const isFinal = failure?.step === 'run' && objectAt(asObject(pod), 'spec')['restartPolicy'] === 'Never';
    if (isFinal) setNewest(this.#endedMs, key, nowMs);
    if (textAt(metadata, 'deletionTimestamp') !== undefined) return setNewest(this.#endedMs, key, nowMs);
    this.#keys.set(uid, key);
    this.#count(key, 1);
  }

  /** The pod has started, or is gone. */
  remove(uid: string): void {
    const key = this.#keys.get(uid);
    if (key !== undefined) this.#count(key, -1);
    this.#keys.delete(uid);
  }

  /** Whether a pod of this origin fails with this revision. A pod that has ended still counts for two minutes. */
  has(origin: Origin, revision: string, nowMs: number): boolean {
    const key = keyOf(origin, revision);
    const endedMs = this.#endedMs.get(key);
    return this.#podCounts.has(key) || (endedMs !== undefined && nowMs - endedMs < afterEndMs);
  }

  #count(key: string, change: number): void {
    const count = (this.#podCounts.get(key) ?? 0) + change;
    if (count === 0) this.#podCounts.delete(key);
    else this.#podCounts.set(key, count);
  }
}

function keyOfPod(metadata: JsonObject): string | undefined {
  const controller = controllerOf(metadata);
  const revision = injectedRevision({ annotations: textMap(metadata['annotations']) });
  if (controller === undefined || revision === undefined) return undefined;
  const namespace = textAt(metadata, 'namespace') ?? '';
  const templateHash = templateHashOf(textMap(metadata['labels']));
  return keyOf({ namespace, uid: controller.uid, templateHash }, revisionName(revision));
}

function keyOf({ namespace, uid, templateHash }: Origin, revision: string): string {
  return [namespace, uid, templateHash, revision].join('/');
}
