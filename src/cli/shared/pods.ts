// Reads the running pods of a cluster: who owns them, and the revisions of their proxies.
import type { RunningLabels, RunningProxies, Snapshot } from '../../core/admission/injectors/index.ts';
import { isWatchedKind } from '../../core/rollout/reach/index.ts';
import { asObject, valueAt } from '../../core/std/json.ts';
import {
  type Controller,
  customInjectionOf,
  injectedRevision,
  managedGatewayKey,
  mayHaveOutdatedAgent,
  membershipOf,
  nativeSidecarKey,
  neededFirstRevision,
  notEnded,
  ownerOf,
  proxyRevision,
  qualifiedKind,
  revisionKey,
  revisionName,
  topControllers,
} from '../../core/workload/index.ts';
import { workloadKey } from '../../core/workload/manifests/index.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import type { Workload } from './lean-workload.ts';
import { list, metadataOnly, type Named } from './list-objects.ts';
import { unfinishedMoves } from './unfinished-moves.ts';

export const runningPods = podsPath(notEnded);

/** The path that lists the pods with these fields: in all namespaces, unless one is given. */
export function podsPath(fieldSelector: string, namespace?: string): string {
  const scope = namespace === undefined ? '' : `/namespaces/${encodeURIComponent(namespace)}`;
  return `/api/v1${scope}/pods?fieldSelector=${encodeURIComponent(fieldSelector)}`;
}

/** Of all namespaces, unless one is given. */
export async function readPods(cluster: ApiServer, namespace?: string): Promise<readonly Named[]> {
  return await list<Named>(cluster, podsPath(notEnded, namespace), metadataOnly);
}

export interface PodOptions {
  readonly pods: readonly Named[];
  readonly replicaSets: readonly Named[];
  /** Further kinds that Krispr watches. */
  readonly kinds: readonly { readonly kind: string; readonly apiVersion?: string }[];
  /** Needed to find the workloads that an operator owns. */
  readonly workloads?: readonly Workload[];
}

type FactsOfPods = Pick<
  Snapshot,
  | 'unwatched'
  | 'barePods'
  | 'proxies'
  | 'uninjected'
  | 'unfinishedCalls'
  | 'operatorPods'
  | 'templatePods'
  | 'distinctPods'
>;

/** Owners of pods whose kinds Krispr does not watch, pods of the mesh without an owner, and the revisions of the proxies of each workload. */
export function podFacts({ pods, replicaSets, kinds, workloads = [] }: PodOptions): FactsOfPods {
  const controllerOf = topControllers(replicaSets);
  const owned = pods.map(({ metadata }) => ({ metadata, owner: controllerOf({ metadata }) }));
  // A node owns the mirror pods of its static pods.
  const unwatched = owned.filter((pod) => pod.owner.kind !== 'Node' && !isWatchedKind(kindOf(pod), kinds));
  const indirect = ofOperators(owned, workloads).filter((pod) => !isWatchedKind(kindOf(pod), kinds));
  const counts = Map.groupBy([...unwatched, ...indirect], kindOf);
  return {
    operatorPods: labelledPods(unwatched),
    distinctPods: runningLabels(pods.filter(({ metadata }) => injectedRevision(metadata) !== undefined)),
    templatePods: podsWithTemplates(unwatched),
    unwatched: Array.from(counts, ([kind, found]) => ({ kind, pods: found.length })),
    barePods: owned.filter(({ metadata, owner }) => owner.kind === 'Pod' && isInMesh(metadata)).map(keyOf),
    proxies: proxiesOf(owned),
    unfinishedCalls: unfinishedMoves(owned, keyOf),
    uninjected: owned.filter(lacksProxy).map((pod) => ({
      workload: keyOf(pod),
      namespace: pod.metadata.namespace ?? '',
      hasLabel: isInMesh(pod.metadata),
    })),
  };
}

interface OwnedPod {
  readonly metadata: Named['metadata'];
  readonly owner: Controller;
}

const kindOf = ({ owner }: OwnedPod): string => qualifiedKind(owner) ?? owner.kind;

function keyOf({ metadata, owner }: OwnedPod): string {
  return workloadKey({ namespace: metadata.namespace, kind: owner.kind, name: owner.name ?? '' });
}

/**
 * The pods in the mesh whose workload belongs to another object, such as a Prometheus. That object is their `owner`.
 * istiod's Gateways are left out, because Krispr does not move them.
 */
function ofOperators(owned: readonly OwnedPod[], workloads: readonly Workload[]): readonly OwnedPod[] {
  const others = workloads.filter(({ metadata }) => !(managedGatewayKey in (metadata.labels ?? {})));
  const owners = new Map(
    others.map((each) => [
      keyOf({ metadata: each.metadata, owner: { kind: each.kind, name: each.metadata.name } }),
      ownerOf(each),
    ]),
  );
  return owned.flatMap((pod) => {
    const owner = owners.get(keyOf(pod));
    return owner !== undefined && isInMesh(pod.metadata) ? [{ ...pod, owner }] : [];
  });
}

function labelledPods(owned: readonly OwnedPod[]): NonNullable<Snapshot['operatorPods']> {
  const found = owned
    .filter(({ metadata }) => isInMesh(metadata))
    .map((pod) => ({
      workload: keyOf(pod),
      namespace: pod.metadata.namespace ?? '',
      labels: pod.metadata.labels ?? {},
      ...(mayHaveOutdatedAgent((at) => valueAt(asObject(pod), at)) && { hasOutdatedAgent: true as const }),
    }));
  return [...new Map(found.map((each) => [`${each.workload} ${each.labels[revisionKey]}`, each])).values()];
}

/** Returns the labels of pods with a proxy. Replicas with the same labels count once. */
export function runningLabels(pods: readonly Named[]): readonly RunningLabels[] {
  const distinct = new Map<string, RunningLabels>();
  for (const { metadata } of pods) {
    const { namespace = '', labels = {} } = metadata;
    const revision = proxyRevision(metadata);
    if (revision !== undefined)
      distinct.set(JSON.stringify([namespace, labels, revision]), { namespace, labels, revision });
  }
  return [...distinct.values()];
}

function podsWithTemplates(owned: readonly OwnedPod[]): NonNullable<Snapshot['templatePods']> {
  const found = owned.flatMap((pod) => {
    const { namespace = '', labels = {} } = pod.metadata;
    const customInjection = proxyRevision(pod.metadata) === undefined ? undefined : customInjectionOfPod(pod);
    return customInjection === undefined ? [] : { workload: keyOf(pod), namespace, labels, customInjection };
  });
  return [...new Map(found.map((each) => [JSON.stringify([each.workload, each.customInjection]), each])).values()];
}

export function customInjectionOfPod({ metadata }: Pick<Named, 'metadata'>) {
  return customInjectionOf((path) => valueAt(asObject({ metadata }), path));
}

function isInMesh(metadata: Named['metadata']): boolean {
  return metadata.labels?.[revisionKey] !== undefined && membershipOf({ pod: metadata }).kind !== 'out';
}

function lacksProxy({ metadata, owner }: OwnedPod): boolean {
  return (
    owner.kind !== 'Node' && membershipOf({ pod: metadata }).kind !== 'out' && proxyRevision(metadata) === undefined
  );
}

/** One for each workload and revision. A moved pod can need the control planes of two revisions. */
function proxiesOf(owned: readonly OwnedPod[]): readonly RunningProxies[] {
  const found = new Map<string, RunningProxies>();
  for (const pod of owned) {
    const proxy = proxyRevision(pod.metadata);
    if (proxy === undefined) continue;
    const [revision, injected] = [revisionName(proxy), revisionName(neededFirstRevision(pod.metadata) ?? proxy)];
    const workload = keyOf(pod);
    const native = pod.metadata.annotations?.[nativeSidecarKey];
    found.set(`${workload} ${revision}`, { workload, revision, ...(native && { isNative: native === 'true' }) });
    if (injected !== revision)
      found.set(`${workload} ${injected} moved`, { workload, revision: injected, isMovedAway: true });
  }
  return [...found.values()];
}
