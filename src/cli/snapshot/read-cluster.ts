// Reads the inventory of one cluster: its namespaces, workloads and running proxies.
import { collectMuchGarbage } from '../../adapters/node/garbage.ts';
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
  type InventoryWorkload,
  machinesOf,
  ownerIn,
} from '../../core/rollout/inventory/index.ts';
import { withoutUndefined } from '../../core/std/json.ts';
import { parseTimestamp } from '../../core/std/rfc3339.ts';
import {
  dataplaneModeKey,
  gatewayNameKey,
  injectKey,
  type Labels,
  managedGatewayKey,
  overridingKeys,
  ownerOf,
  prunedWith,
  qualifiedKind,
  selectableLabels,
  waypointController,
} from '../../core/workload/index.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { configurationsOf, entriesOf, namespacesOf, replicaSetsOf } from '../shared/cluster-objects.ts';
import type { Workload } from '../shared/lean-workload.ts';
import { list, metadataOnly, type Named } from '../shared/list-objects.ts';
import { factsOf, readWorkloads } from '../shared/workloads.ts';
import { decidingImage } from './deciding-image.ts';
import { installedRevisions } from './installed-revisions.ts';
import { readActivity } from './read-activity.ts';
import { countRunning, type Running, readProxies, withRunning } from './read-running.ts';
import type { FindLost } from './selecting.ts';

/** @param pods those that have not ended, if a `PodIndex` has them */
export async function readInventory(
  cluster: ApiServer,
  { kinds, ownerLabel, findLost }: Pick<Fleet, 'kinds' | 'ownerLabel'> & { readonly findLost?: FindLost | undefined },
  pods?: Iterable<Named>,
): Promise<ClusterInventory> {
  const [configurations, namespaces, replicaSets, proxies] = await Promise.all([
    configurationsOf(cluster),
    namespacesOf(cluster),
    replicaSetsOf(cluster),
    readProxies(cluster, pods),
  ]);
  const revisions = installedRevisions(configurations, namespaces);
  const objects = { configurations, namespaces, replicaSets, revisions, running: countRunning(proxies, replicaSets) };
  const known = await readKnown(cluster, { ...objects, kinds, ownerLabel, findLost });
  // The lists that were read are garbage now. V8 alone would keep more than 100 MB of it.
  collectMuchGarbage();
  return {
    revisions,
    ...(await readNodes(cluster)),
    activity: known.activity,
    namespaces: namespaces.map((each) => ({ name: each.name, labels: usedLabels(each.labels, ownerLabel) })),
    workloads: known.workloads,
    machines: machinesOf((await entriesOf(cluster)) ?? []),
  };
}

interface KnownOptions extends Pick<Fleet, 'kinds'> {
  readonly ownerLabel: string | undefined;
  readonly findLost: FindLost | undefined;
  readonly configurations: readonly Configuration[];
  readonly namespaces: readonly LabelledNamespace[];
  readonly replicaSets: readonly Named[];
  readonly revisions: ClusterInventory['revisions'];
  readonly running: ReadonlyMap<string, Running>;
}

async function readKnown(
  cluster: ApiServer,
  options: KnownOptions,
): Promise<Required<Pick<ClusterInventory, 'workloads' | 'activity'>>> {
  const { kinds, replicaSets, revisions, running, findLost } = options;
  const workloads = await readWorkloads(cluster, kinds, replicaSets);
  const summaries = summariesOf(workloads, await factsOf(cluster, workloads), options);
  const all = withRunning(summaries, running, (pods) =>
    findLost?.(
      { namespace: pods.namespace, labels: pods.labelSets[0] ?? {}, injected: undefined, ...factsOfPods(pods) },
      revisions,
    ),
  );
  return { workloads: all, activity: await readActivity(cluster, workloads, replicaSets) };
}

function factsOfPods(pods: Running | undefined) {
  return { running: [...(pods?.counts.keys() ?? [])], runningLabel: pods?.revision, labelSets: pods?.labelSets ?? [] };
}

/** Without the numbers of their running pods. */
function summariesOf(
  workloads: readonly Workload[],
  facts: readonly WorkloadFacts[],
  { configurations, namespaces, revisions, running, ownerLabel, findLost }: KnownOptions,
): readonly InventoryWorkload[] {
  const injectors = injectorsOf(configurations);
  const labels = new Map(namespaces.map((each) => [each.name, selectableLabels(each)]));
  return workloads.map((workload, index) => {
    const of = facts[index] as WorkloadFacts;
    const injected = matching(injectors, labels.get(of.namespace) ?? {}, of.podLabels ?? {})[0]?.revision;
    const pinnedImage = decidingImage(workload.pinnedImage, running.get(of.key)?.pinnedImage);
    const own = summaryOf({ ...workload, pinnedImage }, { facts: of, injected, ownerLabel });
    const summary = injected !== undefined && isAmbient(of, labels) ? { ...own, hasAmbientProxy: true } : own;
    const isGateway = summary.kind === 'Gateway';
    if (summary.outsideMesh && !isGateway) return summary;
    const proxy = { injected: isGateway ? of.templateProxy : injected, ...factsOfPods(running.get(of.key)) };
    const isIdle = summary.pods === 0 || summary.kind === 'CronJob';
    const lostWith = findLost?.({ namespace: of.namespace, labels: of.podLabels ?? {}, isIdle, ...proxy }, revisions);
    return lostWith === undefined ? summary : { ...summary, lostWith };
  });
}

/** Whether only the ambient mode keeps `fairway mutate` from changing it. Injectors ignore that mode. */
function isAmbient(facts: WorkloadFacts, namespaces: ReadonlyMap<string, Labels>): boolean {
  const { namespace, podLabels = {}, isOutside } = facts;
  if (podLabels[dataplaneModeKey] === 'ambient') return podLabels[injectKey] !== 'false';
  return isOutside !== true && namespaces.get(namespace)?.[dataplaneModeKey] === 'ambient';
}

async function readNodes(cluster: ApiServer): Promise<Pick<ClusterInventory, 'oldestNode' | 'nodesCreatedMs'>> {
  const created = (node: unknown): string => (node as Named).metadata.creationTimestamp ?? '';
  const times = (await list<string>(cluster, '/api/v1/nodes', metadataOnly, created)).toSorted();
  return { oldestNode: times.find(Boolean), nodesCreatedMs: times.flatMap((time) => parseTimestamp(time) ?? []) };
}

interface Found {
  readonly facts: WorkloadFacts;
  /** The revision whose injector selects its pods. */
  readonly injected: string | undefined;
  readonly ownerLabel: string | undefined;
}

/** Kubernetes accepts any 64-bit number, and a custom kind any value, which would make the snapshot invalid. Manifests yield a bigint for large ones. */
function countOf(value: unknown): number {
  const number = typeof value === 'object' ? 0 : Math.trunc(Number(value)) || 0;
  return Math.min(Math.max(number, 0), 2 ** 31 - 1);
}

function summaryOf(workload: Workload, { facts, injected, ownerLabel }: Found): InventoryWorkload {
  const { namespace, revision, isOutside: outsideMesh = false, podLabels = {}, unreached } = facts;
  const { metadata, spec, status } = workload;
  const [identity, controllerKind] = [identityOf(workload), controllerKindOf(workload)];
  const grace = spec?.template?.spec?.terminationGracePeriodSeconds;
  return {
    namespace,
    ...identity,
    pods: countOf(status?.desiredNumberScheduled ?? spec?.replicas ?? spec?.parallelism ?? 1),
    outsideMesh,
    ...withoutUndefined({
      owner: ownerIn([metadata.labels, podLabels], ownerLabel),
      revision: revision || undefined,
      injected: outsideMesh ? undefined : injected,
      templateProxy: outsideMesh || injected === undefined || workload.mayKeepProxy ? facts.templateProxy : undefined,
      installedWith: prunedWith(metadata.labels),
      ...(identity.kind === 'Gateway' ? { stuck: 'gateway' as const } : { stuck: unreached, controllerKind }),
      isWaypoint: metadata.labels?.[managedGatewayKey] === waypointController || undefined,
      ...versionLimits(workload),
      kindDependences: outsideMesh ? undefined : workload.kindDependences,
      namedServices: outsideMesh ? undefined : workload.namedServices,
      graceSeconds: grace === undefined ? undefined : countOf(grace),
    }),
  };
}

function versionLimits(workload: Workload) {
  const { pinnedImage, forwardsHooks, hasOutdatedAgent, rejections, mayDependOnKind, customInjection, isGateway } =
    workload;
  return { pinnedImage, forwardsHooks, hasOutdatedAgent, rejections, mayDependOnKind, customInjection, isGateway };
}

function controllerKindOf(workload: Workload): string | undefined {
  const controller = ownerOf(workload);
  return controller && (qualifiedKind(controller) ?? (controller.kind || undefined));
}

/** istiod creates the Deployment of a Gateway, and moves it with the Gateway's own label. The Gateways of other implementations have ordinary Deployments. */
function identityOf(workload: Workload): { readonly kind: string; readonly name: string } {
  const { name, labels = {} } = workload.metadata;
  const gateway = managedGatewayKey in labels ? labels[gatewayNameKey] : undefined;
  return gateway ? { kind: 'Gateway', name: gateway } : { kind: workload.kind, name };
}

/** Labels that decide about injection, and the one that names the owner. */
function usedLabels(labels: Labels, ownerLabel: string | undefined): ReadonlyMap<string, string> {
  const used = [...overridingKeys, dataplaneModeKey, ...(ownerLabel === undefined ? [] : [ownerLabel])];
  return new Map(used.flatMap((key) => (typeof labels[key] === 'string' ? [[key, labels[key]] as const] : [])));
}
