// Copies of the cluster's owners, namespaces, Services, holds and webhook configurations, kept current by watches. Reviews read them
// from memory and never wait.
import { matching, revisionBehind } from '../../core/admission/injectors/index.ts';
import type { ClusterFacts } from '../../core/admission/policy-table/index.ts';
import {
  failedCreations,
  ownerIndex,
  type ProvenKinds,
  Rejections,
  type ReviewContext,
  type Selectors,
  type Served,
  selectingKeys,
  unknownOwners,
} from '../../core/admission/review/index.ts';
import { meshResource } from '../../core/progress/index.ts';
import type { FleetKind } from '../../core/rollout/fleet/index.ts';
import { type Holds } from '../../core/rollout/hold/index.ts';
import { maySelectByRevision, type WatchedType, watchedTypes } from '../../core/rollout/reach/index.ts';
import type { Labels } from '../../core/workload/index.ts';
import type { Cluster, Follower, Resource, Sink } from '../../ports/cluster.ts';
import type { Log } from '../../ports/log.ts';
import { cacheLag } from './cache-lag.ts';
import { measureCaches } from './cache-metrics.ts';
import { type FirstSeenStore, startFirstSeen } from './first-seen.ts';
import { followFailedMoves } from './follow-failed-moves.ts';
import { followGateways, gatewayResource } from './follow-gateways.ts';
import { followHolds } from './follow-holds.ts';
import { keyOf, watchKinds } from './follow-kinds.ts';
import { type Follow, type FollowedInjectors, followConfigurations, followLabels } from './follow-mesh.ts';
import { followPods, followStartingPods, podWatches } from './follow-pods.ts';
import { followServices } from './follow-services.ts';
import type { Metrics } from './metrics.ts';
import { ownerSink } from './owner-sink.ts';
import { startStandalone } from './standalone.ts';

export interface Caches
  extends Pick<ReviewContext, 'gatewaysIn' | 'revisionBehind' | 'failingProxies' | 'failedMovesIn'> {
  readonly rejections?: Rejections;
  readonly provenKinds?: ProvenKinds;
  /**
   * The revisions and tags that injectors serve. Undefined until the copies are complete, or a missing injector would
   * make its revision look unserved.
   */
  readonly served: () => Served | undefined;
  /**
   * A pod's owners. Unknown until the copies are complete, or a missing ReplicaSet would make its workload look old.
   */
  readonly ownersOf: ReviewContext['ownersOf'];
  readonly holds: Holds;
  readonly selectors?: Selectors;
  readonly namespaceLabels: (namespace: string) => Labels | undefined;
  /** Whether an injector selects a pod with these labels; false until the copies are complete. */
  readonly injects: (namespace: string, pod: Labels) => boolean;
  /** The names of the webhook configurations with injectors. */
  readonly injectorNames: () => readonly string[];
  /** Sets the kinds of fairway.yml that are watched. */
  readonly followKinds: (kinds: readonly FleetKind[]) => Promise<void>;
  /** Input for the policy's tables; undefined until the caches are complete. */
  readonly tableFacts: () => Omit<ClusterFacts, 'rules'> | undefined;
  /** Differs after each change of `tableFacts`. */
  readonly version: () => string;
  /** Sets the callback for changes. */
  readonly onChange: (callback: () => void) => void;
  readonly synced: () => boolean;
  readonly stop: () => Promise<void>;
}

interface Options {
  readonly cluster: Cluster;
  readonly nowMs: () => number;
  readonly log: Log;
  readonly metrics: Metrics;
  readonly firstSeenStore?: FirstSeenStore | undefined;
  /** `selectors`: only kinds whose selector may contain the revision label. Ages of workloads are wrong then. */
  readonly owners?: 'all' | 'selectors';
}

/** Starts all watches. */
export function startCaches(options: Options): Caches {
  const { cluster, log, metrics, owners = 'all' } = options;
  const firstSeen = startFirstSeen(options, options.firstSeenStore);
  const index = ownerIndex(watchedTypes);
  const followings = new Map<string, Follower>();
  let onChange = (): void => {};
  const changed = (): void => onChange();
  const standalone = startStandalone({ index, cluster, log, changed });
  const follow = (resource: Resource, what: 'metadata' | 'objects', sink: Sink): void =>
    void followings.set(keyOf(resource), cluster.follow(resource, what, sink));
  const { mayLackServices, ...lag } = cacheLag(followings, options.nowMs);
  const followOwners = (type: WatchedType): void => {
    lag.add(type);
    follow(type, type.what, ownerSink(type, { index, standalone, changed }));
  };
  for (const type of watchedTypes) if (owners === 'all' || maySelectByRevision(type)) followOwners(type);
  let meshVersion = 0;
  const meshChanged = (): void => {
    meshVersion++;
    changed();
  };
  const labels = followLabels(follow, meshChanged);
  const mesh = followConfigurations(follow, meshChanged);
  const services = followServices(follow, meshChanged);
  const holds = followHolds(follow, changed, options.nowMs);
  // Without Events, pods, Gateways, the Mesh and the kinds of fairway.yml: the server may lack the rights to read them, and must become ready all the same.
  const required = [...followings.values()];
  const synced = (): boolean => required.every((following) => following.synced());
  const kinds = watchKinds(options, { followings, index, follow: followOwners });
  // A table without the selector of a ReplicaSet would separate it from its new pods.
  const isComplete = (): boolean => synced() && standalone.hasReadFirst();
  // One ReplicaSet that cannot be read must not keep the injector unready.
  const hasOwners = (): boolean => isComplete() || (synced() && standalone.hasFailed());
  const selections = () => ({ selecting: index.selecting(), services: services.all(), kinds: kinds.synced() });
  const meshFacts = () => ({ namespaces: labels, served: mesh.served(), injectors: mesh.injectors() });
  const hasWorkload = (key: string): boolean => index.hasWorkload(key) && lag.hasCurrentDeployments();
  const ofOwners = { owners: index.selecting, hasWorkload, kinds: kinds.synced };
  measureCaches(metrics, followings, () => index.size);
  return {
    ...(owners === 'all' && followHarms(follow, options.nowMs)),
    ...(owners === 'all' && { failingProxies: followStartingPods(cluster, followings, options.nowMs) }),
    ...(owners === 'all' && { provenKinds: followPods(cluster, followings, { get: index.get, synced: hasOwners }) }),
    ...meshLookups(labels, mesh, synced),
    ownersOf: (controller, { namespace, dryRun }) => {
      const isReal = !dryRun && labels.get(namespace) !== undefined;
      if (!synced()) return unknownOwners(controller);
      return lag.mark(index.ownersOf(controller, firstSeen.of({ namespace, remembers: isReal })));
    },
    holds,
    selectors: { ...ofOwners, servicesIn: services.inNamespace, mayLackServices },
    followKinds: kinds.set,
    tableFacts: () => (isComplete() ? { ...meshFacts(), holds, ...selections() } : undefined),
    version: () =>
      [
        isComplete(),
        meshVersion,
        holds.version(),
        kinds.synced(),
        ...Array.from(index.selecting(), selectingKeys),
      ].join(),
    onChange: (callback) => void (onChange = callback),
    synced: () => hasOwners() && !awaitedWatches.some((key) => isPending(followings.get(key))),
    stop: async () => {
      await kinds.stop();
      for (const following of followings.values()) following.stop();
      await standalone.stop();
      await firstSeen.stop();
    },
  };
}

/** The server is not ready until these lists have arrived or failed, because a new label could harm a pod without them. */
const awaitedWatches = [keyOf(gatewayResource), keyOf(meshResource), ...podWatches];

/** Whether the first list has neither arrived nor failed. */
function isPending(follower: Follower | undefined): boolean {
  return follower !== undefined && !follower.synced() && !follower.hasFailed();
}

function meshLookups(
  labels: ReadonlyMap<string, Labels>,
  mesh: FollowedInjectors,
  synced: () => boolean,
): Pick<Caches, 'served' | 'namespaceLabels' | 'injects' | 'injectorNames' | 'revisionBehind'> {
  return {
    served: () => (synced() ? mesh.served() : undefined),
    namespaceLabels: (namespace) => labels.get(namespace),
    injects: (namespace, pod) => {
      const of = labels.get(namespace);
      return of !== undefined && synced() && matching(mesh.injectors(), of, pod).length > 0;
    },
    injectorNames: () => mesh.injectors().map(({ configuration }) => configuration),
    revisionBehind: (label) => revisionBehind(mesh.injectors(), label),
  };
}

function followHarms(follow: Follow, nowMs: () => number) {
  const rejections = new Rejections();
  follow({ group: '', version: 'v1', plural: 'events', fields: failedCreations }, 'objects', {
    put: (event) => rejections.failed(event, nowMs()),
    remove: () => {},
  });
  return { rejections, gatewaysIn: followGateways(follow), failedMovesIn: followFailedMoves(follow) };
}

/** The caches of a server without a cluster. */
export const emptyCaches: Caches = {
  served: () => undefined,
  ownersOf: unknownOwners,
  holds: new Map(),
  namespaceLabels: () => undefined,
  injects: () => false,
  injectorNames: () => [],
  followKinds: () => Promise.resolve(),
  tableFacts: () => undefined,
  version: () => '',
  onChange: () => {},
  synced: () => true,
  stop: () => Promise.resolve(),
};
