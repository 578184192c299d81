// Finds the controllers with a pod whose node cannot pull the proxy's image. If Krispr gave their next pods the same revision, the workload
// would lose one pod after the other.
import { asObject, type JsonObject, nameOf, objectAt, objectsAt, textAt } from '../../std/json.ts';
import { injectedRevision, isIstioContainer, revisionName, textMap } from '../../workload/index.ts';
import { controllerOf } from './owner.ts';
import { maxOriginLength, type Origin, retryAfterMs, setNewest, templateHashOf } from './rejections.ts';

/** The field selector of the pods that may wait for an image. */
export const startingPods = 'status.phase=Pending,spec.nodeName!=';

const pullFailures = ['ErrImagePull', 'ImagePullBackOff', 'ErrImageNeverPull', 'InvalidImageName'];

/** The image of one of Istio's containers that the pod's node cannot pull. */
export function missingProxyImage(pod: JsonObject): string | undefined {
  const failed = ['initContainerStatuses', 'containerStatuses']
    .flatMap((key) => objectsAt(objectAt(pod, 'status'), key))
    .find(lacksImage);
  return failed && (textAt(failed, 'image') ?? '');
}

function lacksImage(container: JsonObject): boolean {
  const reason = textAt(objectAt(objectAt(container, 'state'), 'waiting'), 'reason') ?? '';
  return isIstioContainer(nameOf(container)) && pullFailures.includes(reason);
}

/** Keys consist of a controller's template and a revision. */
export class MissingImages {
  /** The keys of the pods that wait for the image, by their uid. */
  readonly #keys = new Map<string, string>();
  readonly #podCounts = new Map<string, number>();
  /** When such a pod was last deleted. Its successor must not get the same revision. */
  readonly #deletedMs = new Map<string, number>();

  /** Takes a new or changed pod of `startingPods`. */
  put(pod: unknown, nowMs: number): void {
    const metadata = objectAt(asObject(pod), 'metadata');
    const uid = textAt(metadata, 'uid') ?? '';
    this.remove(uid);
    const key = missingProxyImage(asObject(pod)) === undefined ? undefined : keyOfPod(metadata);
    if (key === undefined || key.length > maxOriginLength) return;
    if (textAt(metadata, 'deletionTimestamp') !== undefined) return setNewest(this.#deletedMs, key, nowMs);
    this.#keys.set(uid, key);
    this.#count(key, 1);
  }

  /** The pod has started, or is gone. */
  remove(uid: string): void {
    const key = this.#keys.get(uid);
    if (key !== undefined) this.#count(key, -1);
    this.#keys.delete(uid);
  }

  /** Whether such a pod waits for the image of this revision, or was deleted without it in the last 20 minutes. */
  has(origin: Origin, revision: string, nowMs: number): boolean {
    const key = keyOf(origin, revision);
    const deletedMs = this.#deletedMs.get(key);
    return this.#podCounts.has(key) || (deletedMs !== undefined && nowMs - deletedMs < retryAfterMs);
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
