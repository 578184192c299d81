// Warnings about a pod that can move: what will undo the move, what stays, and requests that the move cannot see.
import type { Pending } from '../../core/progress/moves/index.ts';
import type { Way } from '../../core/rollout/fleet/index.ts';
import { pinnedProblems } from '../../core/rollout/reach/index.ts';
import {
  backupRisks,
  deployRisks,
  invalidLinger,
  needsRollOutCheck,
  type Pod,
  portRisks,
  type StuckPods,
  sharedControlPlaneRisks,
  stayingBridge,
  stayingSettings,
  stuckObstacle,
  uncountedRequests,
} from '../../core/sidecar/handover/index.ts';
import type { Problem } from '../../core/std/errors.ts';
import { pinnedImageOf } from '../../core/workload/index.ts';
import type { Cluster } from '../../ports/cluster.ts';
import { skipIfTransient } from '../shared/skipped-check.ts';
import type { PodMove } from './move-context.ts';
import { undoneByRestart } from './new-pod.ts';
import { readNodeSubsets } from './node-subsets.ts';
import { readController } from './pod-controller.ts';
import { readRollOut } from './restart-obstacles.ts';
import { readRevertedServices } from './reverted-services.ts';
import { readEntryObstacle } from './service-entries.ts';

/** A pod that can move, with its workload. */
export interface Movable extends Pick<Pending, 'namespace' | 'kind' | 'name' | 'from' | 'to'> {
  readonly pod: Pod;
  readonly way: Way;
  readonly warnings: readonly Problem[];
}

export interface UpgradeListener {
  /** Called before an upgrade. The move waits for it, so that the limits of moves also apply to its reads. */
  readonly onUpgrade?: (move: Movable) => Promise<void>;
}

interface Request {
  /** Undefined: what a new pod would get. */
  readonly revision: string | undefined;
  readonly nowMs?: number;
  readonly isMover?: true;
  readonly stuck?: StuckPods | undefined;
}

/** A rescue goes on after a failed read. An upgrade does not, because some warnings make the mover refuse it. */
export async function readWarnings(cluster: Cluster, pod: Pod, move: PodMove, request: Request) {
  const warnings = readAll(cluster, pod, move, request);
  return await (move.isRescue === true ? warnings.catch(skipIfTransient) : warnings);
}

async function readAll(cluster: Cluster, pod: Pod, move: PodMove, request: Request): Promise<readonly Problem[]> {
  const { revision, stuck, isMover } = request;
  // The mover needs no warning of the kubelet's back-off, because it continues such a move by itself.
  const nowMs = isMover ? undefined : request.nowMs;
  const { namespace, name, destination, injected } = move;
  const undone = revision === undefined ? [] : await undoneByRestart(cluster, pod, move);
  const pinned = pinnedWarnings(pod, destination).map((each) => ({ ...each, path: `${namespace}/${name}` }));
  const ofReplicas = stuck && stuckObstacle(pod, stuck, await readNodeSubsets(cluster, namespace, pod));
  const obstacle = ofReplicas ?? (await readEntryObstacle(cluster, namespace, pod));
  const rollOut = await readRollOut(cluster, namespace, pod);
  const staying = stayingBridge(pod, { namespace, image: destination.image, nowMs, rollOut }, obstacle);
  const settings = [
    staying.length > 0 ? sharedControlPlaneRisks(pod, namespace, destination.address) : [],
    stayingSettings(pod, injected, namespace),
    uncountedRequests(pod, namespace),
    invalidLinger(pod, namespace),
  ].flat();
  const deploys = move.isRescue === true && !isMover ? await readDeployRisks(cluster, namespace, pod) : [];
  const reverted =
    move.isRescue === true || staying.length > 0 ? [] : await readRevertedServices(cluster, namespace, pod);
  return [undone, pinned, staying, settings, deploys, reverted, portRisks(pod, namespace), backupRisks(pod)].flat();
}

export async function readDeployRisks(cluster: Cluster, namespace: string, pod: Pod): Promise<readonly Problem[]> {
  if (!needsRollOutCheck(pod)) return [];
  return (await readController(cluster, namespace, pod, (each) => deployRisks(pod, each, namespace))) ?? [];
}

function pinnedWarnings(pod: Pod, { image, revision, address }: PodMove['destination']): readonly Problem[] {
  const ofImage = pinnedImageOf(pod) === image ? pinnedProblems(image, revision) : [];
  const config = pod.metadata.annotations?.['proxy.istio.io/config'] ?? '';
  if (!/discovery_?address/i.test(config) || !config.includes(address)) return ofImage;
  const message = `its proxy uses the control plane ${JSON.stringify(address)} with every revision`;
  const hint = 'remove discoveryAddress from the annotation proxy.istio.io/config of its template';
  return [...ofImage, { code: 'proxy-pinned', severity: 'warning', message, hint }];
}
