// `kubectl get all` also prints the pods, ReplicaSets and Jobs of other workloads. They are counted as the object that controls them.
import { nameWithoutHash, proxyRevision, revisionKey, validRevisionName } from '../../workload/index.ts';
import { type Workload, workloadKey } from '../../workload/manifests/index.ts';
import { compareRevisions } from '../spec/index.ts';

/** The workloads without those that another one of them controls. If the controller is not among them, its pods stand for it. */
export function topWorkloads(workloads: readonly Workload[]): readonly Workload[] {
  const listed = new Set(workloads.map(workloadKey));
  const top = workloads.filter((workload) => controllersOf(workload).every((each) => !listed.has(workloadKey(each))));
  const groups = Map.groupBy(top, (workload) => workloadKey(controllerOf(workload) ?? workload));
  return [...groups.values()].flatMap((some) => {
    const first = some.filter(({ replicas }) => replicas !== 0).sort(byRevision)[0] ?? some[0];
    const controller = first && controllerOf(first);
    if (first === undefined || controller === undefined) return some;
    return { ...first, ...controller, replicas: some.reduce((sum, { replicas = 1 }) => sum + replicas, 0) };
  });
}

/** The number of pods with each revision of the proxy, by the key of their controller. */
export function runningProxies(workloads: readonly Workload[]): ReadonlyMap<string, Readonly<Record<string, number>>> {
  const byKey = new Map(workloads.map((each) => [workloadKey(each), each]));
  const counts = new Map<string, Map<string, number>>();
  for (const workload of workloads.filter(({ kind }) => kind === 'Pod')) {
    const [controller, proxy] = [controllerOf(workload), workload.pod && proxyRevision(workload.pod)];
    if (controller === undefined || proxy === undefined) continue;
    // A Job or a ReplicaSet can have a controller too.
    const listed = byKey.get(workloadKey(controller));
    const [key, revision] = [workloadKey((listed && controllerOf(listed)) ?? controller), validRevisionName(proxy)];
    const own = counts.get(key) ?? new Map<string, number>();
    counts.set(key, own.set(revision, (own.get(revision) ?? 0) + 1));
  }
  return new Map(Array.from(counts, ([key, own]) => [key, Object.fromEntries(own)]));
}

/** A Rollout has ReplicaSets of several revisions. The oldest revision with pods is the one that must still move. */
function byRevision({ pod: a }: Workload, { pod: b }: Workload): number {
  return compareRevisions(a?.labels[revisionKey] ?? '', b?.labels[revisionKey] ?? '');
}

const controlledKinds: readonly string[] = ['Pod', 'ReplicaSet', 'ReplicationController', 'Job'];

/** The controller for which a workload stands, and the one that it names. */
function controllersOf(workload: Workload): readonly Pick<Workload, 'namespace' | 'kind' | 'name'>[] {
  const top = controllerOf(workload);
  return top === undefined ? [] : [top, { ...top, ...workload.controller }];
}

/** For a pod of a Deployment that is the Deployment, because the ReplicaSet between them is often not listed. */
function controllerOf({
  kind,
  namespace,
  controller,
  labels,
}: Workload): Pick<Workload, 'namespace' | 'kind' | 'name'> | undefined {
  if (controller === undefined || !controlledKinds.includes(kind)) return undefined;
  const isOfDeployment = kind === 'Pod' && controller.kind === 'ReplicaSet' && 'pod-template-hash' in labels;
  const name = isOfDeployment ? nameWithoutHash(controller.name, labels) : undefined;
  return name === undefined ? { namespace, ...controller } : { namespace, kind: 'Deployment', name };
}
