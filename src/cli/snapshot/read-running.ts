// Counts the running proxies of each workload.
import { type InventoryWorkload, workloadKey } from '../../core/rollout/inventory/index.ts';
import { isGoingBack, startKey } from '../../core/sidecar/handover/index.ts';
import { withoutUndefined } from '../../core/std/json.ts';
import {
  gatewayNameKey,
  injectedRevision,
  moverKey,
  proxyRevision,
  revisionKey,
  topControllers,
  validRevisionName,
} from '../../core/workload/index.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { list, metadataOnly, type Named } from '../shared/list-objects.ts';
import { runningPods } from '../shared/pods.ts';

interface Running extends Pick<InventoryWorkload, 'namespace' | 'kind' | 'name' | 'revision'> {
  readonly counts: Map<string, number>;
  renewing?: Map<string, number>;
  moving?: Map<string, number>;
  unfinishedMoves?: number;
}

/** Running pods with a proxy, by their workload. */
export async function readRunning(
  cluster: ApiServer,
  replicaSets: readonly Named[],
  pods: Iterable<Named> | undefined,
): Promise<Map<string, Running>> {
  const controllerOf = topControllers(replicaSets);
  const found = new Map<string, Running>();
  const count = (object: unknown): void => {
    const { metadata } = object as Named;
    const proxy = proxyRevision(metadata);
    if (proxy === undefined) return;
    const { namespace = '', labels = {} } = metadata;
    const gateway = labels[gatewayNameKey] || undefined;
    const { kind, name = '' } = gateway === undefined ? controllerOf({ metadata }) : { kind: 'Gateway', name: gateway };
    const key = workloadKey({ namespace, kind, name });
    const revision = labels[revisionKey] || undefined;
    const workload = found.get(key) ?? { namespace, kind, name, counts: new Map(), ...withoutUndefined({ revision }) };
    addProxy(workload, metadata, proxy);
    found.set(key, workload);
  };
  if (pods === undefined) await list(cluster, runningPods, metadataOnly, count);
  else for (const pod of pods) count(pod);
  return found;
}

function addProxy(workload: Running, metadata: Named['metadata'], recorded: string): void {
  const [proxy, injected] = [validRevisionName(recorded), validRevisionName(injectedRevision(metadata) ?? recorded)];
  // Until its bridge has started, a pod of `fairway move` has only its old proxy.
  const mark = metadata.annotations?.[startKey] === undefined ? metadata.annotations?.[moverKey] : 'moving';
  increment(proxy, workload.counts);
  if (injected !== proxy) workload.renewing = increment(injected, workload.renewing);
  if (mark === 'moving') workload.moving = increment(proxy, workload.moving);
  if (mark !== undefined || isGoingBack({ metadata })) workload.unfinishedMoves = (workload.unfinishedMoves ?? 0) + 1;
}

function increment(revision: string, counts = new Map<string, number>()): Map<string, number> {
  return counts.set(revision, (counts.get(revision) ?? 0) + 1);
}

/** The workloads with their running proxies, then pods without an owner and those of operators. */
export function withRunning(
  known: readonly InventoryWorkload[],
  running: ReadonlyMap<string, Running>,
): readonly InventoryWorkload[] {
  const keys = new Set(known.map(workloadKey));
  const others = [...running].filter(([key]) => !keys.has(key));
  const counted = known.map((workload) => {
    const found = running.get(workloadKey(workload));
    return found === undefined ? workload : { ...workload, ...countsOf(found) };
  });
  return [...counted, ...others.map(([, found]) => hidden(found))];
}

function countsOf({ counts, renewing, moving, unfinishedMoves }: Running): Partial<InventoryWorkload> {
  return withoutUndefined({
    running: Object.fromEntries(counts),
    renewing: renewing && Object.fromEntries(renewing),
    moving: moving && Object.fromEntries(moving),
    unfinishedMoves,
  });
}

function hidden(found: Running): InventoryWorkload {
  const { namespace, kind, name, revision, counts } = found;
  const pods = [...counts.values()].reduce((sum, count) => sum + count, 0);
  return { namespace, kind, name, ...withoutUndefined({ revision }), pods, outsideMesh: false, ...countsOf(found) };
}
