// Counts the running proxies of each workload.
import { type InventoryWorkload, workloadKey } from '../../core/rollout/inventory/index.ts';
import { withoutUndefined } from '../../core/std/json.ts';
import {
  gatewayNameKey,
  injectedRevision,
  proxyRevision,
  revisionKey,
  revisionName,
  topControllers,
} from '../../core/workload/index.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { list, metadataOnly, type Named } from '../shared/list-objects.ts';
import { runningPods } from '../shared/pods.ts';

interface Running extends Pick<InventoryWorkload, 'namespace' | 'kind' | 'name' | 'revision'> {
  readonly counts: Record<string, number>;
  renewing?: Record<string, number>;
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
    const gateway = labels[gatewayNameKey];
    const { kind, name = '' } = gateway === undefined ? controllerOf({ metadata }) : { kind: 'Gateway', name: gateway };
    const key = workloadKey({ namespace, kind, name });
    const revision = labels[revisionKey];
    const workload = found.get(key) ?? { namespace, kind, name, counts: {}, ...withoutUndefined({ revision }) };
    addProxy(workload, { proxy: revisionName(proxy), injected: revisionName(injectedRevision(metadata) ?? proxy) });
    found.set(key, workload);
  };
  if (pods === undefined) await list(cluster, runningPods, metadataOnly, count);
  else for (const pod of pods) count(pod);
  return found;
}

function addProxy(workload: Running, { proxy, injected }: Readonly<Record<'proxy' | 'injected', string>>): void {
  workload.counts[proxy] = (workload.counts[proxy] ?? 0) + 1;
  if (injected === proxy) return;
  workload.renewing ??= {};
  workload.renewing[injected] = (workload.renewing[injected] ?? 0) + 1;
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

function countsOf({ counts, renewing }: Running): Pick<InventoryWorkload, 'running' | 'renewing'> {
  return { running: counts, ...(renewing === undefined ? {} : { renewing }) };
}

function hidden(found: Running): InventoryWorkload {
  const { counts, renewing: _, ...identity } = found;
  const pods = Object.values(counts).reduce((sum, count) => sum + count, 0);
  return { ...identity, pods, outsideMesh: false, ...countsOf(found) };
}
