// The kinds of owners that Krispr watches. The admission server, its RBAC rules, `plan` and `doctor` use this table.
import { qualifiedKind } from '../../workload/index.ts';

export interface WatchedType {
  /** "" for the core group. */
  readonly group: string;
  readonly version: string;
  readonly plural: string;
  readonly kind: string;
  /** Whole objects if their selector is needed. Metadata is enough, and saves memory, for kinds with many objects. */
  readonly what: 'metadata' | 'objects';
}

/** The built-in kinds. `kinds` of fairway.yml adds others. */
export const watchedTypes: readonly WatchedType[] = [
  type('apps', 'deployments', 'Deployment', 'objects'),
  type('apps', 'replicasets', 'ReplicaSet', 'metadata'),
  type('apps', 'statefulsets', 'StatefulSet', 'objects'),
  type('apps', 'daemonsets', 'DaemonSet', 'objects'),
  type('apps', 'controllerrevisions', 'ControllerRevision', 'metadata'),
  type('batch', 'jobs', 'Job', 'metadata'),
  type('batch', 'cronjobs', 'CronJob', 'metadata'),
  type('', 'replicationcontrollers', 'ReplicationController', 'objects'),
];

/** Whether the selector of such an owner may contain the revision label. */
export function maySelectByRevision({ group, kind }: Pick<WatchedType, 'group' | 'kind'>): boolean {
  return group !== 'batch' && kind !== 'ControllerRevision';
}

function type(group: string, plural: string, kind: string, what: WatchedType['what']): WatchedType {
  return { group, version: 'v1', plural, kind, what };
}

/** A pod without an owner is its own deploy, so its time is known. */
const knownKinds: ReadonlySet<string> = new Set(['Pod', ...watchedTypes.map(({ kind }) => kind)]);

/** Whether the time of the last deploy is known for objects of this kind. @param kind its `qualifiedKind`, if it has one */
export function isWatchedKind(
  kind: string,
  kinds: readonly { readonly kind: string; readonly apiVersion?: string }[],
): boolean {
  return knownKinds.has(kind) || kinds.some((each) => each.kind === kind || qualifiedKind(each) === kind);
}
