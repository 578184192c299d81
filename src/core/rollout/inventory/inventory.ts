// The inventory: namespaces and workloads, from manifests, a snapshot of a cluster, or a list of namespaces.

import { textAt } from '../../std/json.ts';
import { type KindDependence, type Labels, type Rejection, requestedByNamespace } from '../../workload/index.ts';
import type { Unreached } from '../reach/index.ts';
import type { Machines } from './machines.ts';
import type { Namespace } from './namespaces.ts';

export interface InventoryWorkload {
  readonly namespace: string;
  readonly kind: string;
  readonly name: string;
  /** The desired number of pods. */
  readonly pods: number;
  readonly owner?: string;
  /** The current revision label of its pod template. */
  readonly revision?: string;
  /** The revision whose proxy its new pods get now. Absent: none, or unknown. */
  readonly injected?: string;
  /** The revision of a proxy that its template contains, unless an injector replaces that proxy. */
  readonly templateProxy?: string;
  /** Its running pods with a proxy, by the proxy's revision. */
  readonly running?: Readonly<Record<string, number>>;
  /** Pods that `fairway move` has moved, by the revision where they still renew their certificates. */
  readonly renewing?: Readonly<Record<string, number>>;
  /**
   * Those of `running` that are moving. A pod records its new revision before it has that proxy.
   * The file of a snapshot lacks this field and the next four.
   */
  readonly moving?: Readonly<Record<string, number>>;
  /** Pods whose move has not ended, so that they may run a proxy of any revision. */
  readonly unfinishedMoves?: number;
  /** `fairway move` has not finished one of its pods. */
  readonly hasUnfinishedCall?: true;
  /** The mover has left one of its pods on a bridge. */
  readonly isBridged?: true;
  /** The revision with which `istioctl uninstall` deletes it. Absent for istiod. */
  readonly installedWith?: string;
  /** Why it does not move automatically, if the manifest or snapshot shows a reason. */
  readonly stuck?: Unreached;
  /** The kind of the object that controls it, such as that of an operator. */
  readonly controllerKind?: string;
  /** The proxy image that its pod template names. */
  readonly pinnedImage?: string;
  readonly rejections?: readonly Rejection[];
  /** Its template contains a proxy that needs the agent of Istio 1.25 or later. */
  readonly forwardsHooks?: true;
  /** See `mayDependOnSidecarKind`. Snapshots do not have it. */
  readonly mayDependOnKind?: true;
  /** See `customInjectionOf`. Snapshots do not have it. */
  readonly customInjection?: Readonly<Record<string, string>>;
  /** See `namedServicesOf`: those of its template and of its pods. Snapshots do not have it. */
  readonly namedServices?: readonly string[];
  /** Its pods name the injection template `gateway`. Snapshots do not have this field. */
  readonly isGateway?: true;
  /** The agent in that image exits if istiod rewrites the pod's hooks. Snapshots do not have this field. */
  readonly hasOutdatedAgent?: true;
  /** Why its pods work with only one kind of sidecar. Snapshots do not have this field. */
  readonly kindDependences?: readonly KindDependence[];
  /** By installed revision or tag: the objects (namespace/kind/name) that no longer apply to its pods if these get that label. */
  readonly lostWith?: Readonly<Record<string, readonly string[]>>;
  /** Its pods get no sidecar, for example because of hostNetwork. */
  readonly outsideMesh: boolean;
  /** It has the ambient mode, and an injector still selects its pods. Snapshots do not have this field. */
  readonly hasAmbientProxy?: boolean;
  /** A Gateway of the ambient mode. */
  readonly isWaypoint?: true;
  /** terminationGracePeriodSeconds of its pods. */
  readonly graceSeconds?: number;
}

export interface Inventory {
  /** Sorted by name, without duplicates, including those that only a workload names. */
  readonly namespaces: readonly Namespace[];
  readonly workloads: readonly InventoryWorkload[];
  readonly machines?: readonly Machines[];
  /** Absent: unknown. */
  readonly revisions?: ReadonlyMap<string, InstalledRevision> | undefined;
}

/** A revision whose injector is installed. */
export interface InstalledRevision {
  /** Revision tags that stand for it. `default` also serves the label istio-injection=enabled. */
  readonly tags?: readonly string[];
  /** host:port of its control plane, as PROXY_CONFIG names it. */
  readonly discoveryAddress?: string;
  /** The namespaces that its injector does not select, although another one does. */
  readonly skips?: readonly string[];
  /** Only its tags are left: no injector serves its own name. */
  readonly onlyTags?: true;
  /** By another revision: the settings that change for pods that come from it. */
  readonly differsFrom?: Readonly<Record<string, readonly string[]>>;
}

/** Whether an injector serves the revision by its own name. */
export function isInstalled(revisions: ReadonlyMap<string, InstalledRevision>, revision: string): boolean {
  return revisions.has(revision) && revisions.get(revision)?.onlyTags !== true;
}

/** The values of the revision label that an injector serves. */
export function servedLabels(revisions: ReadonlyMap<string, InstalledRevision>): readonly string[] {
  return [...revisions].flatMap(([name, { tags = [], onlyTags }]) => (onlyTags ? tags : [name, ...tags]));
}

/** What a snapshot knows of one cluster. */
export interface ClusterInventory extends Inventory {
  readonly revisions: ReadonlyMap<string, InstalledRevision>;
  /** When the oldest node was created: RFC 3339. */
  readonly oldestNode?: string | undefined;
  /** Sorted. The file of a snapshot lacks this field and the next, because they change all the time. */
  readonly nodesCreatedMs?: readonly number[];
  /** By `workloadKey`. */
  readonly activity?: ReadonlyMap<string, Activity>;
}

/** The deploys of a workload, as far as they are known. */
export interface Activity {
  readonly createdMs?: number | undefined;
  /** The last deploy. */
  readonly deployedMs?: number | undefined;
  /** How often its pod template has changed. */
  readonly redeploys?: number;
  /** Set if its roll-out does not finish without help. */
  readonly failure?: { readonly message: string; readonly remedy: string } | undefined;
}

/** The objects that lose the pods of a workload if these get this revision or tag as their label. */
export function lostObjectKeys({ lostWith }: InventoryWorkload, label: string | undefined): readonly string[] {
  return lostWith !== undefined && label !== undefined && Object.hasOwn(lostWith, label) ? (lostWith[label] ?? []) : [];
}

/** The first value of the label that is not empty. */
export function ownerIn(
  labelSets: readonly (Labels | undefined)[],
  ownerLabel: string | undefined,
): string | undefined {
  return ownerLabel === undefined ? undefined : labelSets.map((each = {}) => textAt(each, ownerLabel)).find(Boolean);
}

/** Sets the owner of workloads without one from the label of their namespace. */
export function withOwners(inventory: Inventory, ownerLabel: string | undefined): Inventory {
  if (ownerLabel === undefined) return inventory;
  const { namespaces, workloads } = inventory;
  const owners = new Map(namespaces.map(({ name, labels }) => [name, labels.get(ownerLabel)]));
  return {
    ...inventory,
    workloads: workloads.map((workload) => {
      const owner = workload.owner ?? owners.get(workload.namespace);
      return owner === undefined ? workload : { ...workload, owner };
    }),
  };
}

/** The revision that the label of a namespace stands for, which may not be installed. */
export function labelledRevision({ labels }: Namespace, revisions: ClusterInventory['revisions']): string | undefined {
  const requested = requestedByNamespace(Object.fromEntries(labels));
  return requested === undefined ? undefined : resolveTag(requested, revisions);
}

/** A tag wins over a revision of the same name, because `istioctl tag set default` switches off the injector of the revision `default`. */
export function resolveTag(requested: string, revisions: Inventory['revisions']): string {
  return [...(revisions ?? [])].find(([, { tags = [] }]) => tags.includes(requested))?.[0] ?? requested;
}
