// Reads the workloads of a cluster: their revisions and ages, and StatefulSets whose update is stuck.

import type { WorkloadFacts } from '../../core/admission/injectors/index.ts';
import { type StatefulSetFacts, stuckFinding } from '../../core/pod/stateful-set/index.ts';
import type { FleetKind } from '../../core/rollout/fleet/index.ts';
import { unreachedBecause, type WatchedType, watchedTypes } from '../../core/rollout/reach/index.ts';
import type { Problem } from '../../core/std/errors.ts';
import { asObject, type JsonObject, objectAt } from '../../core/std/json.ts';
import { parseTimestamp } from '../../core/std/rfc3339.ts';
import {
  isFinished,
  type KindTable,
  kindTable,
  listPath,
  membershipOf,
  ownerOf,
  podFactsOf,
  revisionKey,
  templatePath,
  unevictable,
  unusualInjectValue,
  usualTemplate,
  validRevisionName,
} from '../../core/workload/index.ts';
import { workloadKey } from '../../core/workload/manifests/index.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { leanConditions, leanMetadata, leanSelector, smallFields } from './lean-metadata.ts';
import { leanWorkload, restartedKey, type Workload } from './lean-workload.ts';
import { list, type Named, noneIfForbidden } from './list-objects.ts';
import { mapConcurrently } from './map-concurrently.ts';
import { servedKinds } from './served-kinds.ts';
import { withMeshSettings } from './with-mesh-settings.ts';

/** Kinds outside of Kubernetes that are examined if the cluster serves them. */
export const usualKinds: readonly FleetKind[] = [
  { apiVersion: 'argoproj.io', kind: 'Rollout', template: usualTemplate },
  { apiVersion: 'apps.openshift.io', kind: 'DeploymentConfig', template: usualTemplate },
];

/** Their controllers are examined instead, because old copies keep old templates. */
const copies: readonly string[] = ['ReplicaSet', 'ReplicationController'];

/**
 * The owners of pod templates, with their template in `spec.template`. `kinds` are those of fairway.yml.
 * In one namespace, it skips the kinds that the account may not list.
 */
export async function readWorkloads(
  cluster: ApiServer,
  kinds: readonly FleetKind[],
  replicaSets: readonly Named[],
  namespace?: string,
): Promise<readonly Workload[]> {
  const builtIn = watchedTypes.filter(({ kind }) => kind !== 'ReplicaSet' && kind !== 'ControllerRevision');
  const served = await servedKinds(cluster, [...usualKinds, ...kinds], { skipsForbidden: namespace !== undefined });
  const table = kindTable(served.map(({ rule }) => rule));
  const bare = replicaSets.filter((set) => ownerOf(set) === undefined);
  const found = await Promise.all([
    ...[...builtIn, ...served.map(({ type }) => type)].map((type) => objectsOf(cluster, type, table, namespace)),
    mapConcurrently(bare, (set) => replicaSet(cluster, set)).then((sets) => sets.flat()),
  ]);
  const unique = new Map(found.flat().map((each) => [keyOf(each), each]));
  const current = [...unique.values()].filter(
    (each) => !isFinished(each.kind, each.status) && !(copies.includes(each.kind) && ownerOf(each) !== undefined),
  );
  return await withMeshSettings(cluster, current);
}

async function objectsOf(
  cluster: ApiServer,
  { group, version, plural, kind }: WatchedType,
  table: KindTable,
  namespace: string | undefined,
): Promise<readonly Workload[]> {
  const apiVersion = group === '' ? version : `${group}/${version}`;
  const path = templatePath(table, { apiVersion, kind }) ?? [];
  const objects = list(cluster, listPath([apiVersion, kind, plural], namespace), undefined, (object) =>
    leanWorkload(asObject(object), { group, kind }, path),
  );
  return await (namespace === undefined ? objects : objects.catch(noneIfForbidden));
}

/** Only the few without an owner are read as whole objects. */
async function replicaSet(cluster: ApiServer, { metadata }: Named): Promise<readonly Workload[]> {
  const path = `/apis/apps/v1/namespaces/${metadata.namespace}/replicasets?fieldSelector=metadata.name%3D${metadata.name}`;
  const type = { group: 'apps', kind: 'ReplicaSet' };
  return await list(cluster, path, undefined, (set) => leanWorkload(asObject(set), type, ['spec', 'template']));
}

/** The facts of workloads, with the PodDisruptionBudgets of the cluster. */
export async function factsOf(cluster: ApiServer, workloads: readonly Workload[]): Promise<readonly WorkloadFacts[]> {
  const budgets = await list(cluster, '/apis/policy/v1/poddisruptionbudgets', undefined, (each) =>
    leanBudget(asObject(each)),
  );
  const candidates = workloads.map((object) => ({
    object,
    namespace: object.metadata.namespace,
    // Most of the time a CronJob has no pods.
    replicas: object.kind === 'CronJob' ? 0 : object.spec?.replicas,
    pod: { labels: object.spec?.template?.metadata?.labels ?? {} },
  }));
  const kept = unevictable(candidates, budgets);
  return candidates.map((each) => workloadFacts(each.object, kept.has(each)));
}

function leanBudget(budget: JsonObject): JsonObject {
  const spec = objectAt(budget, 'spec');
  return {
    metadata: smallFields(objectAt(budget, 'metadata'), ['namespace']),
    spec: { ...smallFields(spec, ['minAvailable', 'maxUnavailable']), ...leanSelector(spec) },
  };
}

export function workloadFacts(object: Workload, isUnevictable = false): WorkloadFacts {
  const { namespace = '' } = object.metadata;
  const { template = {} } = object.spec ?? {};
  const { labels = {}, annotations = {} } = template.metadata ?? {};
  const selectsRevision = object.record?.selectsRevision === true;
  const pod = podFactsOf(template as JsonObject);
  const isOutside = membershipOf({ pod, namespace: { name: namespace } }).kind === 'out';
  const templateProxy = object.templateProxy === undefined ? undefined : validRevisionName(object.templateProxy);
  const hasOwnProxy = isOutside && templateProxy !== undefined;
  return {
    key: keyOf(object),
    namespace,
    revision: labels[revisionKey],
    selectsRevision,
    ...(object.spec?.manualSelector === true && { hasManualSelector: true }),
    ...timesOf(object),
    isOutside,
    ...templateSourceOf(object),
    templateProxy,
    podLabels: pod.labels,
    injectValue: unusualInjectValue(pod),
    ...newPodsOf(object),
    unreached: unreachedBecause({ ...subjectOf(object), hasOwnProxy, selectsRevision, isUnevictable, annotations }),
  };
}

function templateSourceOf(object: Workload): Pick<WorkloadFacts, 'isIndirect' | 'templateIn'> {
  const reference = object.spec?.workloadRef;
  if (reference === undefined) return { isIndirect: ownerOf(object) !== undefined };
  const { kind = '', name = '' } = reference;
  return { isIndirect: true, templateIn: workloadKey({ namespace: object.metadata.namespace, kind, name }) };
}

/** What can keep its new pods from starting. */
function newPodsOf(workload: Workload) {
  const {
    pinnedImage,
    hasOutdatedAgent,
    kindDependences,
    mayDependOnKind,
    status: { conditions = [] } = {},
  } = workload;
  const hasRejectedPods = conditions.some(({ type, status }) => type === 'ReplicaFailure' && status === 'True');
  return {
    pinnedImage,
    hasOutdatedAgent,
    kindDependences,
    mayDependOnKind,
    hasRejectedPods,
    forwardsHooks: workload.forwardsHooks,
    rejections: workload.rejections,
    customInjection: workload.customInjection,
    isGateway: workload.isGateway,
  };
}

function timesOf({ metadata, record, spec }: Workload): Pick<WorkloadFacts, 'createdMs' | 'stampMs' | 'restartedMs'> {
  return {
    createdMs: parseTimestamp(metadata.creationTimestamp),
    stampMs: record?.stamp?.atMs,
    restartedMs: parseTimestamp(spec?.template?.metadata?.annotations?.[restartedKey]),
  };
}

function subjectOf({ kind, spec: { updateStrategy, paused } = {} }: Workload) {
  const { type: strategy, rollingUpdate } = updateStrategy ?? {};
  return { kind, isWatched: true, strategy, partition: rollingUpdate?.partition, isPaused: paused };
}

function keyOf({ kind, metadata }: Workload): string {
  return workloadKey({ namespace: metadata.namespace, kind, name: metadata.name });
}

/** StatefulSets whose update will not finish without help. */
export async function readStuck(cluster: ApiServer, workloads: readonly Workload[]): Promise<readonly Problem[]> {
  const updating = workloads.filter(
    ({ kind, status }) => kind === 'StatefulSet' && status?.updateRevision !== status?.currentRevision,
  );
  const namespaces = Map.groupBy(updating, ({ metadata }) => metadata.namespace ?? '');
  const found = await mapConcurrently([...namespaces], async ([namespace, sets]) => {
    const pods = await podsBySet(cluster, namespace);
    return sets.flatMap((set) => stuckFinding(keyOf(set), setFacts(set, pods.get(set.metadata.name) ?? [])) ?? []);
  });
  return found.flat();
}

interface Pod extends Named {
  readonly metadata: Named['metadata'] & { readonly deletionTimestamp?: string };
  readonly status?: { readonly conditions?: readonly { readonly type: string; readonly status: string }[] };
}

/** One list for all StatefulSets of a namespace, because each of their selectors can select all of its pods. */
async function podsBySet(cluster: ApiServer, namespace: string) {
  const path = `/api/v1/namespaces/${namespace}/pods?labelSelector=controller-revision-hash`;
  const pods = await list(cluster, path, undefined, (pod) => {
    const [own, status] = [objectAt(asObject(pod), 'metadata'), objectAt(asObject(pod), 'status')];
    return { metadata: leanMetadata(own), status: { conditions: leanConditions(status) } } as unknown as Pod;
  });
  const owned = pods.filter((pod) => ownerOf(pod)?.kind === 'StatefulSet');
  return Map.groupBy(owned, (pod) => ownerOf(pod)?.name);
}

function setFacts({ metadata, spec = {}, status = {} }: Workload, pods: readonly Pod[]): StatefulSetFacts {
  const { podManagementPolicy, updateStrategy = {}, replicas = 1 } = spec;
  return {
    name: metadata.name,
    isOrdered: podManagementPolicy !== 'Parallel',
    updates: updateStrategy.type === 'OnDelete' ? 'OnDelete' : 'RollingUpdate',
    replicas,
    partition: updateStrategy.rollingUpdate?.partition ?? 0,
    currentRevision: status.currentRevision ?? '',
    updateRevision: status.updateRevision ?? '',
    pods: pods.map((pod) => ({
      name: pod.metadata.name,
      ordinal: Number(pod.metadata.name.slice(metadata.name.length + 1)) - (spec.ordinals?.start ?? 0),
      revision: pod.metadata.labels?.['controller-revision-hash'] ?? '',
      isReady: pod.status?.conditions?.some(({ type, status: value }) => type === 'Ready' && value === 'True') === true,
      isTerminating: pod.metadata.deletionTimestamp !== undefined,
    })),
  };
}
