// Remembers the kind of sidecar, native or classic, with which the pods of each controller have worked. An entry outlasts its pods, because a
// StatefulSet or CronJob has none when it creates the next one.
import { asObject, objectAt, textAt } from '../../std/json.ts';
import { parseTimestamp } from '../../std/rfc3339.ts';
import {
  guardAnnotation,
  hasNativeSidecar,
  injectedRevision,
  movedProxyKey,
  nativeSidecarKey,
  proxyRevision,
  revisionBeforeMove,
  textMap,
  usesCniPlugin,
  validRevisionName,
} from '../../workload/index.ts';
import { CniRevisions } from './cni-revisions.ts';
import { controllerOf, type OwnerRecord, type OwnerReference } from './owner.ts';
import { type Origin, templateHashOf } from './rejections.ts';

/** Field selectors for the pods that prove their kind. A running pod has passed its init containers, but a Job's pod may never end. */
export const workingPods = {
  running: 'status.phase=Running,spec.restartPolicy=Always',
  completed: 'status.phase=Succeeded,spec.restartPolicy!=Always',
} as const;

export interface ProvenKind {
  readonly isNative: boolean;
  readonly isGuarded: boolean;
  /** The revision whose injector chose this kind; undefined if an annotation did. */
  readonly chosenBy?: string | undefined;
  /** Only the new revision uses Istio's CNI plugin, so init containers would have no network before a classic sidecar. */
  readonly losesNetwork?: boolean;
  /** The CronJob has changed since, so its template may differ. */
  readonly isOutdated: boolean;
}

export type LastRevisions = Readonly<Partial<Record<'running' | 'started', string | undefined>>>;

interface Proof extends Origin, Omit<ProvenKind, 'isOutdated'> {
  readonly createdMs: number;
  readonly revision: string | undefined;
  readonly started: string | undefined;
  /** The uid of the pod that has this revision. */
  readonly podUid: string;
  /** It has changed its proxy in place. */
  readonly isMoved: boolean;
  /** Its init containers ran before the traffic rules. */
  readonly precededRules: boolean;
}

export interface KnownOwners {
  readonly get: (uid: string) => OwnerRecord | undefined;
  /** Whether `get` knows all owners. */
  readonly synced: () => boolean;
}

const leastLimit = 1000;

/** Removes the entries of deleted and invented owners whenever the number of entries has doubled. */
export class ProvenKinds {
  readonly #owners: KnownOwners;
  /** By the namespace, and the uid of the controller or the name of its CronJob. */
  readonly #proofs = new Map<string, Proof>();
  /** Pods can be listed before their owners. */
  readonly #waiting = new Map<string, Proof>();
  readonly #cni = new CniRevisions();
  #limit = leastLimit;

  constructor(owners: KnownOwners) {
    this.#owners = owners;
  }

  /** Takes the metadata of one of the `workingPods`. */
  put(pod: unknown): void {
    this.#cni.put(objectAt(asObject(pod), 'metadata'));
    const proof = proofOf(pod);
    if (proof !== undefined) keepNewest(this.#waiting, `${proof.namespace}/${proof.uid}`, proof);
    this.#assign();
  }

  /** The kind of the newest such pod with the controller's template; undefined if there was none. `revision` is that of the new pod. */
  of(controller: OwnerReference & Origin, revision = ''): ProvenKind | undefined {
    const { proof, cronJob } = this.#find(controller);
    const owner = proof && this.#owners.get(proof.uid);
    if (owner === undefined || proof === undefined) return undefined;
    const losesNetwork = proof.precededRules && this.#cni.usesCni({ namespace: proof.namespace, revision });
    const isOutdated = cronJob !== undefined && (owner.specWrittenMs ?? 0) > proof.createdMs;
    return {
      isNative: proof.isNative,
      isGuarded: proof.isGuarded,
      chosenBy: proof.chosenBy,
      isOutdated,
      ...(losesNetwork && { losesNetwork }),
    };
  }

  /**
   * `running` is the revision of the controller's newest working pod, or of a pod that has moved in place since.
   * `started` is the one that the newest pod has started with. A move does not run Istio's init container, so it does not prove a start.
   */
  revisionsOf(controller: OwnerReference & Origin): LastRevisions {
    const { proof } = this.#find(controller);
    return { running: proof?.revision, started: proof?.started };
  }

  #find(controller: OwnerReference & Origin) {
    this.#assign();
    const known = this.#owners.get(controller.uid);
    const cronJob = known === undefined ? cronJobByName(controller) : cronJobOf(known)?.name;
    const proof = this.#proofs.get(`${controller.namespace}/${cronJob ?? controller.uid}`);
    return { proof: proof?.templateHash === controller.templateHash ? proof : undefined, cronJob };
  }

  get size(): number {
    return this.#proofs.size + this.#waiting.size;
  }

  #assign(): void {
    if (this.#waiting.size === 0 || !this.#owners.synced()) return;
    for (const proof of this.#waiting.values()) {
      const owner = this.#owners.get(proof.uid);
      if (owner?.namespace !== proof.namespace) continue;
      const cronJob = cronJobOf(owner);
      const kept = cronJob === undefined ? proof : { ...proof, uid: cronJob.uid, createdMs: owner.createdMs };
      keepNewest(this.#proofs, `${owner.namespace}/${cronJob?.name ?? owner.uid}`, kept);
    }
    this.#waiting.clear();
    if (this.#proofs.size > this.#limit) this.#removeOrphans();
  }

  #removeOrphans(): void {
    for (const [key, { uid, namespace }] of this.#proofs) {
      const owner = this.#owners.get(uid);
      const name = owner?.kind === 'CronJob' ? owner.name : uid;
      if (owner === undefined || key !== `${namespace}/${name}`) this.#proofs.delete(key);
    }
    this.#limit = Math.max(leastLimit, 2 * this.#proofs.size);
  }
}

function proofOf(pod: unknown): Proof | undefined {
  const metadata = objectAt(asObject(pod), 'metadata');
  // The pod of a Job that hangs also ends as Succeeded when it is deleted.
  if (textAt(metadata, 'deletionTimestamp') !== undefined) return undefined;
  const controller = controllerOf(metadata);
  const annotations = textMap(metadata['annotations']);
  const isNative = hasNativeSidecar({ annotations });
  if (controller === undefined || !isBuiltInWorkload(controller) || isNative === undefined) return undefined;
  const started = validRevisionName(injectedRevision({ annotations }) ?? '');
  return {
    namespace: textAt(metadata, 'namespace') ?? '',
    uid: controller.uid,
    templateHash: templateHashOf(textMap(metadata['labels'])),
    createdMs: parseTimestamp(metadata['creationTimestamp']) ?? 0,
    isNative,
    precededRules: !isNative && usesCniPlugin({ annotations }) === false,
    isGuarded: guardAnnotation in annotations,
    chosenBy: nativeSidecarKey in annotations ? undefined : started,
    started,
    revision: validRevisionName(revisionBeforeMove({ annotations }) ?? proxyRevision({ annotations }) ?? ''),
    podUid: textAt(metadata, 'uid') ?? '',
    isMoved: movedProxyKey in annotations,
  };
}

/** Custom kinds, Pods and Nodes can own pods of several templates at once. */
function isBuiltInWorkload({ group, kind }: OwnerReference): boolean {
  return group === 'apps' || group === 'batch' || (group === '' && kind === 'ReplicationController');
}

function keepNewest(proofs: Map<string, Proof>, key: string, proof: Proof): void {
  const known = proofs.get(key);
  if (known === undefined || proof.createdMs >= known.createdMs) proofs.set(key, proof);
  // The newest pod may have been deleted before the move. A move can also fail, or be undone.
  else if (proof.isMoved || proof.podUid === known.podUid)
    proofs.set(key, { ...known, revision: proof.revision, podUid: proof.podUid });
}

function cronJobOf({ controller }: OwnerRecord): OwnerReference | undefined {
  return controller?.group === 'batch' && controller.kind === 'CronJob' ? controller : undefined;
}

/** For a Job that is not in the cache yet. A CronJob appends the scheduled minute to its own name. */
function cronJobByName({ kind, name }: OwnerReference): string | undefined {
  return kind === 'Job' ? /^(.+)-\d{8}$/.exec(name)?.[1] : undefined;
}
