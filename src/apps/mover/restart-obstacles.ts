// What in the cluster prevents the restart of a pod's own proxy.
import { evictsUnready } from '../../core/progress/replace/index.ts';
import type { Pod } from '../../core/sidecar/handover/index.ts';
import { UsageError } from '../../core/std/errors.ts';
import { type JsonObject, nameOf, objectAt, objectsAt } from '../../core/std/json.ts';
import type { Cluster } from '../../ports/cluster.ts';
import { readCaObstacle } from './certificate-authority.ts';
import { leanBudget } from './lean-objects.ts';
import { type Keep, listAt } from './list-at.ts';

/** Why the proxy must not restart. Undefined if it may, or if the account may not read the reason. */
export async function readObstacle(cluster: Cluster, namespace: string, pod: Pod): Promise<string | undefined> {
  return (await readCaObstacle(cluster, pod)) ?? (await readDrainObstacle(cluster, namespace, pod));
}

/** The pod is not ready during the restart, and some budgets protect only ready pods. */
async function readDrainObstacle(cluster: Cluster, namespace: string, pod: Pod): Promise<string | undefined> {
  const firstName = async (path: string, isWanted: Keep<boolean>): Promise<string | undefined> =>
    (
      await listAt(cluster, path, (each) =>
        isWanted(each) === true ? nameOf(objectAt(each, 'metadata')) : undefined,
      ).catch(noneIfRefused)
    )[0];
  const budgets = `/apis/policy/v1/namespaces/${namespace}/poddisruptionbudgets`;
  const budget = await firstName(budgets, (each) => evictsUnready(leanBudget(each), pod));
  if (budget === undefined) return undefined;
  const selector = encodeURIComponent(`metadata.name=${pod.spec.nodeName}`);
  const node = await firstName(`/api/v1/nodes?fieldSelector=${selector}`, isDraining);
  return (
    node &&
    `its node ${node} may be drained, and PodDisruptionBudget ${budget} allows its eviction while it is not ready`
  );
}

/** Those of Karpenter and the Cluster Autoscaler, which need not cordon a node. */
const drainTaints: readonly unknown[] = [
  'karpenter.sh/disrupted',
  'karpenter.sh/disruption',
  'ToBeDeletedByClusterAutoscaler',
];

function isDraining(node: JsonObject): boolean {
  const spec = objectAt(node, 'spec');
  return spec['unschedulable'] === true || objectsAt(spec, 'taints').some(({ key }) => drainTaints.includes(key));
}

function noneIfRefused(error: unknown): readonly never[] {
  if (error instanceof UsageError) return [];
  throw error;
}
