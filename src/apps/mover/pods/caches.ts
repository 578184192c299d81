// The mover's copies of a cluster's objects. Both replicas have them, so that a new leader can continue at once.
import { injectorsOf } from '../../../core/admission/injectors/index.ts';
import { type IndexedObject, PodIndex, Vacancies } from '../../../core/progress/moves/index.ts';
import { activeHolds, type Hold, holdName, isActive } from '../../../core/rollout/hold/index.ts';
import { notEnded } from '../../../core/workload/index.ts';
import type { Cluster, Follower, Sink } from '../../../ports/cluster.ts';
import { CrashedBridges } from './crashed-bridges.ts';

export interface Caches {
  readonly pods: PodIndex;
  readonly vacancies: Vacancies;
  readonly bridges: CrashedBridges;
  readonly holds: (nowMs: number) => ReadonlyMap<string, Hold>;
  /** The revisions that injectors serve. */
  readonly served: () => ReadonlySet<string>;
  /** The revision of each revision tag. */
  readonly tags: () => ReadonlyMap<string | undefined, string>;
  readonly isSynced: () => boolean;
  readonly stop: () => void;
}

const resources = {
  pods: { group: '', version: 'v1', plural: 'pods', fields: notEnded },
  holds: { group: '', version: 'v1', plural: 'configmaps', name: holdName },
  webhooks: { group: 'admissionregistration.k8s.io', version: 'v1', plural: 'mutatingwebhookconfigurations' },
};

export function startCaches({ follow }: Pick<Cluster, 'follow'>, clock: () => number): Caches {
  const [pods, vacancies] = [new PodIndex(), new Vacancies(clock)];
  const bridges = new CrashedBridges(() => ofPods.isBehind());
  const ofPods: Follower = follow(resources.pods, 'metadata', toAll([pods, vacancies, bridges]));
  const [holds, injectors] = [copyOf(validHolds), copyOf((configuration) => injectorsOf([configuration]))];
  const followers = [
    ofPods,
    follow(resources.holds, 'objects', holds),
    follow(resources.webhooks, 'objects', injectors),
  ];
  return {
    pods,
    vacancies,
    bridges,
    holds: (nowMs) => new Map(holds.all().flatMap((hold) => (isActive(hold, nowMs) ? [[hold.namespace, hold]] : []))),
    served: () => new Set(injectors.all().map(({ revision }) => revision)),
    tags: () => new Map(injectors.all().map(({ tag, revision }) => [tag, revision])),
    isSynced: () => followers.every(({ synced }) => synced()),
    stop: () => {
      for (const { stop } of followers) stop();
    },
  };
}

function toAll(copies: readonly (PodIndex | Vacancies | CrashedBridges)[]): Sink {
  return {
    put: (pod) => {
      for (const each of copies) each.put(pod as IndexedObject);
    },
    remove: (uid) => {
      for (const each of copies) each.remove(uid);
    },
  };
}

function copyOf<T>(keep: (object: IndexedObject) => readonly T[]): Sink & { readonly all: () => readonly T[] } {
  const kept = new Map<string, readonly T[]>();
  return {
    put: (object) => kept.set((object as IndexedObject).metadata.uid, keep(object as IndexedObject)),
    remove: (uid) => kept.delete(uid),
    all: () => [...kept.values()].flat(),
  };
}

function validHolds(configMap: IndexedObject): readonly Hold[] {
  return [...activeHolds([configMap], 0).values()];
}
