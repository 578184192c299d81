// What in the cluster prevents the restart of a pod's own proxy.
import { evictsUnready } from '../../core/progress/replace/index.ts';
import {
  deadlineRefusal,
  hasRunningBridge,
  isDrained,
  needsRollOutCheck,
  type Pod,
  type Refusal,
  type RollOut,
  rollOutHint,
  rollOutOf,
} from '../../core/sidecar/handover/index.ts';
import { TransientError } from '../../core/std/errors.ts';
import { type JsonObject, nameOf, objectAt, objectsAt } from '../../core/std/json.ts';
import { ownerOf } from '../../core/workload/index.ts';
import type { Cluster } from '../../ports/cluster.ts';
import { readCaObstacle, readControlPlaneObstacle } from './certificate-authority.ts';
import { type Direction, isDowngrade } from './downgrade.ts';
import { leanBudget } from './lean-objects.ts';
import { listIfAllowed } from './list-at.ts';
import { readController } from './pod-controller.ts';

/** Why the proxy must not restart. Undefined if it may, or if the account may not read the reason. */
export async function readObstacle(cluster: Cluster, namespace: string, pod: Pod): Promise<string | undefined> {
  return (
    (await readCaObstacle(cluster, pod)) ??
    (await readControlPlaneObstacle(cluster, pod)) ??
    (await readRollOut(cluster, namespace, pod)).obstacle ??
    (await readDrainObstacle(cluster, namespace, pod))
  );
}

/** Never refuses a rescue or a move that has begun, because the pod may have no working proxy. */
export async function readControllerRefusal(
  cluster: Cluster,
  pod: Pod,
  move: Direction & { readonly namespace: string; readonly isRescue?: boolean },
  nowMs?: number,
): Promise<Refusal | undefined> {
  if (move.isRescue === true || hasRunningBridge(pod) || isDrained(pod)) return undefined;
  const { obstacle: because } = await readRollOut(cluster, move.namespace, pod);
  // On the way back, the bridge stays instead.
  if (because !== undefined && !isDowngrade(pod, move)) return { because, hint: rollOutHint };
  if (nowMs === undefined) return undefined;
  const refusalWith = (job: JsonObject) => deadlineRefusal(pod, job, nowMs);
  const isOfJob = ownerOf(pod)?.kind === 'Job';
  return (isOfJob ? await readController(cluster, move.namespace, pod, refusalWith) : undefined) ?? refusalWith({});
}

/** Many hints advise a restart of the pod, which is dangerous during a roll-out. */
export async function withRollOutHint(
  cluster: Cluster,
  namespace: string,
  pod: Pod,
  refusal: Refusal,
): Promise<Refusal> {
  const { hint } = refusal;
  if (hint === rollOutHint) return refusal;
  const rollOut = await readRollOut(cluster, namespace, pod).catch((error: unknown) => {
    // This read only improves the hint, so its failure must not replace the refusal.
    if (!(error instanceof TransientError)) throw error;
  });
  if (rollOut?.isOutdated !== true) return refusal;
  const first = `a roll-out has not reached the pod, so ${rollOutHint}`;
  return { ...refusal, hint: hint === undefined ? first : `${first}. Then ${hint}` };
}

/** Empty if no roll-out can concern the pod. */
export async function readRollOut(cluster: Cluster, namespace: string, pod: Pod): Promise<RollOut> {
  if (!needsRollOutCheck(pod)) return {};
  return (await readController(cluster, namespace, pod, (each) => rollOutOf(pod, each))) ?? {};
}

/** The pod is not ready during the restart, and some budgets protect only ready pods. */
async function readDrainObstacle(cluster: Cluster, namespace: string, pod: Pod): Promise<string | undefined> {
  const budgets = `/apis/policy/v1/namespaces/${namespace}/poddisruptionbudgets`;
  const budget = await findName(cluster, budgets, (each) => evictsUnready(leanBudget(each), pod));
  if (budget === undefined) return undefined;
  const selector = encodeURIComponent(`metadata.name=${pod.spec.nodeName}`);
  const node = await findName(cluster, `/api/v1/nodes?fieldSelector=${selector}`, isDraining);
  return (
    node &&
    `its node ${node} may be drained, and PodDisruptionBudget ${budget} allows its eviction while it is not ready`
  );
}

/** Karpenter and the Cluster Autoscaler set these, and may drain a node without cordoning it. */
const drainTaints: readonly unknown[] = [
  'karpenter.sh/disrupted',
  'karpenter.sh/disruption',
  'ToBeDeletedByClusterAutoscaler',
];

function isDraining(node: JsonObject): boolean {
  const spec = objectAt(node, 'spec');
  return spec['unschedulable'] === true || objectsAt(spec, 'taints').some(({ key }) => drainTaints.includes(key));
}

async function findName(
  cluster: Cluster,
  path: string,
  isWanted: (object: JsonObject) => boolean,
): Promise<string | undefined> {
  const [name] = await listIfAllowed(cluster, path, (each) =>
    isWanted(each) ? nameOf(objectAt(each, 'metadata')) : undefined,
  );
  return name;
}
