// Reads the inventory of one cluster: its namespaces, workloads and running proxies.
import { collectGarbage } from '../../adapters/node/garbage.ts';
import {
  type Configuration,
  injectorsOf,
  type LabelledNamespace,
  matching,
  type WorkloadFacts,
} from '../../core/admission/injectors/index.ts';
import type { Fleet } from '../../core/rollout/fleet/index.ts';
import {
  type ClusterInventory,
  type InstalledRevision,
  type InventoryWorkload,
  machinesOf,
} from '../../core/rollout/inventory/index.ts';
import { type JsonObject, withoutUndefined } from '../../core/std/json.ts';
import {
  dataplaneModeKey,
  gatewayNameKey,
  injectedRevision,
  type Labels,
  overridingKeys,
  ownerOf,
  proxyRevision,
  revisionKey,
  revisionName,
  selectableLabels,
  topControllers,
} from '../../core/workload/index.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { configurationsOf, namespacesOf, replicaSetsOf, workloadEntries } from '../shared/cluster-objects.ts';
import type { Workload } from '../shared/lean-workload.ts';
import { list, listIfServed, metadataOnly, type Named } from '../shared/list-objects.ts';
import { runningPods } from '../shared/pods.ts';
import { factsOf, readWorkloads } from '../shared/workloads.ts';

/** Copies that a watch keeps current. Of both kinds, only name, namespace and the controller's kind and name are read, and more of pods. */
export interface CachedObjects {
  /** Those that have not ended. Also read: the labels istio.io/rev and of a Gateway's name, and what `proxyRevision` and `topControllers` read. */
  readonly pods: Iterable<Named>;
  readonly replicaSets: readonly Named[];
}

export async function readInventory(
  cluster: ApiServer,
  { kinds, ownerLabel }: Pick<Fleet, 'kinds' | 'ownerLabel'>,
  cached?: CachedObjects,
): Promise<ClusterInventory> {
  const [configurations, namespaces, replicaSets] = await Promise.all([
    configurationsOf(cluster),
    namespacesOf(cluster),
    cached?.replicaSets ?? replicaSetsOf(cluster),
  ]);
  const known = await readKnown(cluster, { configurations, namespaces, replicaSets, kinds, ownerLabel });
  // The lists that were read are garbage now. V8 alone would keep more than 100 MB of it.
  collectGarbage();
  return {
    revisions: revisionsOf(configurations),
    oldestNode: await oldestNodeOf(cluster),
    namespaces: namespaces.map((each) => ({ name: each.name, labels: usedLabels(each.labels, ownerLabel) })),
    workloads: withRunning(known, await readRunning(cluster, replicaSets, cached?.pods)),
    machines: machinesOf((await listIfServed<JsonObject>(cluster, workloadEntries)) ?? []),
  };
}

interface KnownOptions extends Pick<Fleet, 'kinds'> {
  readonly ownerLabel: string | undefined;
  readonly configurations: readonly Configuration[];
  readonly namespaces: readonly LabelledNamespace[];
  readonly replicaSets: readonly Named[];
}

/** The workloads, without their running pods. */
async function readKnown(
  cluster: ApiServer,
  { configurations, namespaces, replicaSets, kinds, ownerLabel }: KnownOptions,
): Promise<readonly InventoryWorkload[]> {
  const workloads = await readWorkloads(cluster, kinds, replicaSets);
  const facts = await factsOf(cluster, workloads);
  const injectors = injectorsOf(configurations);
  const labels = new Map(namespaces.map((each) => [each.name, selectableLabels(each)]));
  return workloads.map((workload, index) => {
    const of = facts[index] as WorkloadFacts;
    const injected = matching(injectors, labels.get(of.namespace) ?? {}, of.podLabels ?? {})[0]?.revision;
    return summaryOf(workload, { facts: of, injected, ownerLabel });
  });
}

/** The workloads with their running proxies, then pods without an owner and those of operators. */
function withRunning(
  known: readonly InventoryWorkload[],
  running: ReadonlyMap<string, Running>,
): readonly InventoryWorkload[] {
  const keys = new Set(known.map(keyOf));
  const others = [...running].filter(([key]) => !keys.has(key));
  const counted = known.map((workload) => {
    const found = running.get(keyOf(workload));
    return found === undefined ? workload : { ...workload, ...countsOf(found) };
  });
  return [...counted, ...others.map(([, found]) => hidden(found))];
}

function countsOf({ counts, renewing }: Running): Pick<InventoryWorkload, 'running' | 'renewing'> {
  return { running: counts, ...(renewing === undefined ? {} : { renewing }) };
}

async function oldestNodeOf(cluster: ApiServer): Promise<string | undefined> {
  const created = (node: unknown): string => (node as Named).metadata.creationTimestamp ?? '';
  return (await list<string>(cluster, '/api/v1/nodes', metadataOnly, created)).toSorted()[0];
}

interface Found {
  readonly facts: WorkloadFacts;
  /** The revision whose injector selects its pods. */
  readonly injected: string | undefined;
  readonly ownerLabel: string | undefined;
}

function summaryOf(workload: Workload, { facts, injected, ownerLabel }: Found): InventoryWorkload {
  const { namespace, revision, isOutside: outsideMesh = false, podLabels = {}, unreached } = facts;
  const { metadata, spec, status } = workload;
  const identity = identityOf(workload);
  return {
    namespace,
    ...identity,
    pods: status?.desiredNumberScheduled ?? spec?.replicas ?? 1,
    outsideMesh,
    ...withoutUndefined({
      owner: ownerLabel === undefined ? undefined : (metadata.labels?.[ownerLabel] ?? podLabels[ownerLabel]),
      revision,
      injected: outsideMesh ? undefined : injected,
      stuck: identity.kind === 'Gateway' ? 'gateway' : unreached,
      graceSeconds: spec?.template?.spec?.terminationGracePeriodSeconds,
    }),
  };
}

function keyOf({ namespace, kind, name }: Pick<InventoryWorkload, 'namespace' | 'kind' | 'name'>): string {
  return `${namespace}/${kind}/${name}`;
}

/** istiod creates the Deployment of a Gateway, and moves it with the Gateway's own label. */
function identityOf(workload: Workload): { readonly kind: string; readonly name: string } {
  const owner = ownerOf(workload);
  const { kind, metadata } = workload;
  return owner?.kind === 'Gateway' ? { kind: 'Gateway', name: owner.name ?? '' } : { kind, name: metadata.name };
}

interface Running extends Pick<InventoryWorkload, 'namespace' | 'kind' | 'name' | 'revision'> {
  readonly counts: Record<string, number>;
  renewing?: Record<string, number>;
}

/** Running pods with a proxy, by their workload. */
async function readRunning(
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
    const key = keyOf({ namespace, kind, name });
    const revision = labels[revisionKey];
    const workload = found.get(key) ?? { namespace, kind, name, counts: {}, ...withoutUndefined({ revision }) };
    const counted = revisionName(proxy);
    workload.counts[counted] = (workload.counts[counted] ?? 0) + 1;
    const injected = revisionName(injectedRevision(metadata) ?? proxy);
    if (injected !== counted) {
      workload.renewing ??= {};
      workload.renewing[injected] = (workload.renewing[injected] ?? 0) + 1;
    }
    found.set(key, workload);
  };
  if (pods === undefined) await list(cluster, runningPods, metadataOnly, count);
  else for (const pod of pods) count(pod);
  return found;
}

function hidden(found: Running): InventoryWorkload {
  const { counts, renewing: _, ...identity } = found;
  const pods = Object.values(counts).reduce((sum, count) => sum + count, 0);
  return { ...identity, pods, outsideMesh: false, ...countsOf(found) };
}

/** Labels that decide about injection, and the one that names the owner. */
function usedLabels(labels: Labels, ownerLabel: string | undefined): ReadonlyMap<string, string> {
  const used = [...overridingKeys, dataplaneModeKey, ...(ownerLabel === undefined ? [] : [ownerLabel])];
  return new Map(used.flatMap((key) => (labels[key] === undefined ? [] : [[key, labels[key]] as const])));
}

function revisionsOf(configurations: readonly Configuration[]): ReadonlyMap<string, InstalledRevision> {
  const byRevision = Map.groupBy(injectorsOf(configurations), ({ revision }) => revision);
  return new Map(
    Array.from(byRevision, ([revision, injectors]) => {
      const tags = [...new Set(injectors.flatMap(({ tag }) => tag ?? []))].sort();
      const names = new Set(injectors.map(({ configuration }) => configuration));
      const services = configurations
        .filter(({ metadata }) => names.has(metadata.name))
        .flatMap(({ webhooks = [] }) => webhooks.flatMap(({ clientConfig }) => clientConfig?.service ?? []));
      const istiod = services.find(({ name = '' }) => name.startsWith('istiod'));
      const discoveryAddress = istiod && `${istiod.name}.${istiod.namespace}.svc:15012`;
      return [revision, withoutUndefined({ tags: tags.length > 0 ? tags : undefined, discoveryAddress })] as const;
    }).sort(([a], [b]) => (a < b ? -1 : 1)),
  );
}
