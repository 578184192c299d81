// Counts the running proxies of each workload.
import { type InventoryWorkload, workloadKey } from '../../core/rollout/inventory/index.ts';
import { hasUnfinishedCall, isGoingBack, startKey } from '../../core/sidecar/handover/index.ts';
import { asObject, valueAt, withoutUndefined } from '../../core/std/json.ts';
import {
  type Controller,
  controllersAbove,
  directController,
  gatewayNameKey,
  haveSameOwnLabels,
  injectedRevision,
  type Labels,
  moverKey,
  namedServicesOf,
  neededFirstRevision,
  pinnedImageOf,
  proxyRevision,
  qualifiedKind,
  revisionKey,
  validRevisionName,
} from '../../core/workload/index.ts';
import { deploymentConfigKey } from '../../core/workload/manifests/index.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { list, metadataOnly, type Named } from '../shared/list-objects.ts';
import { customInjectionOfPod, runningPods } from '../shared/pods.ts';
import { decidingImage } from './deciding-image.ts';

export interface Running
  extends Pick<InventoryWorkload, 'namespace' | 'kind' | 'name' | 'revision' | 'controllerKind' | 'customInjection'> {
  readonly counts: Map<string, number>;
  /** The different labels of its pods. An operator may give one pod `role: primary`. */
  readonly labelSets: Labels[];
  namedServices?: readonly string[];
  /** The `decidingImage` of the proxy images that its pods name. A webhook or an earlier template may have set it. */
  pinnedImage?: string | undefined;
  renewing?: Map<string, number>;
  moving?: Map<string, number>;
  unfinishedMoves?: number;
  hasUnfinishedCall?: true;
  isBridged?: true;
}

/** What is counted of a pod. Its controller is still the direct one, so that pods and ReplicaSets can be listed at the same time. */
interface PodProxy {
  readonly namespace: string;
  readonly controller: Controller;
  readonly label: string | undefined;
  /** Pods of one controller share equal labels, to save memory. */
  readonly labels: Labels;
  readonly customInjection: Labels | undefined;
  readonly namedServices: readonly string[] | undefined;
  readonly pinnedImage: string | undefined;
  readonly proxy: string;
  /** The revision where it renews its certificates; with a separate CA, that of `proxy`. */
  readonly renewsAt: string;
  readonly move: 'call' | 'moving' | 'bridged' | 'unfinished' | undefined;
}

/** One for each running pod; undefined if it has no proxy. @param pods those that have not ended, if they are known */
export async function readProxies(
  cluster: ApiServer,
  pods: Iterable<Named> | undefined,
): Promise<Iterable<PodProxy | undefined>> {
  if (pods !== undefined) return Iterator.from(pods).map(proxyOf);
  const labelSets = new Map<string, Labels[]>();
  return await list(cluster, runningPods, metadataOnly, (pod) => {
    const proxy = proxyOf(pod as Named);
    if (proxy === undefined) return undefined;
    const key = `${proxy.namespace}/${proxy.controller.kind}/${proxy.controller.name}`;
    const known = labelSets.getOrInsert(key, []);
    return { ...proxy, labels: intern(proxy.labels, known) };
  });
}

/** An operator may give each pod a label with its name. */
const mostLabelSets = 16;

/** Adds the labels to `known` if they are new, and returns those that stand for them. */
function intern(labels: Labels, known: Labels[]): Labels {
  const found = known.find((each) => haveSameOwnLabels(each, labels)) ?? known[mostLabelSets - 1];
  if (found === undefined) known.push(labels);
  return found ?? labels;
}

function proxyOf({ metadata }: Named): PodProxy | undefined {
  const recorded = proxyRevision(metadata);
  if (recorded === undefined) return undefined;
  const { namespace = '', labels = {} } = metadata;
  // An injected pod with this label belongs to a Deployment that its owner has written.
  const gateway = injectedRevision(metadata) === undefined ? labels[gatewayNameKey] || undefined : undefined;
  const controller = gateway === undefined ? directController({ metadata }) : { kind: 'Gateway', name: gateway };
  return {
    namespace,
    controller,
    labels,
    label: labels[revisionKey] || undefined,
    customInjection: customInjectionOfPod({ metadata }),
    namedServices: namedServicesOf((path) => valueAt(asObject({ metadata }), path)),
    pinnedImage: pinnedImageOf({ metadata }),
    proxy: validRevisionName(recorded),
    renewsAt: validRevisionName(neededFirstRevision(metadata) ?? recorded),
    move: moveOf(metadata),
  };
}

function moveOf(metadata: Named['metadata']): PodProxy['move'] {
  const { annotations = {} } = metadata;
  if (hasUnfinishedCall({ metadata })) return 'call';
  // Until its bridge has started, a pod of `fairway move` has only its old proxy.
  if (annotations[startKey] !== undefined || annotations[moverKey] === 'moving') return 'moving';
  if (annotations[moverKey] !== undefined) return 'bridged';
  return isGoingBack({ metadata }) ? 'unfinished' : undefined;
}

/** The proxies by their workload. */
export function countRunning(
  proxies: Iterable<PodProxy | undefined>,
  replicaSets: readonly Named[],
): Map<string, Running> {
  const topOf = controllersAbove(replicaSets);
  const found = new Map<string, Running>();
  for (const pod of proxies) {
    if (pod === undefined) continue;
    const { namespace, controller, label: revision, labels, customInjection } = pod;
    const { kind, name = '', apiVersion } = topOf(namespace, controller);
    const key = workloadKey({ namespace, kind, name });
    const workload = found.get(key) ?? {
      namespace,
      kind,
      name,
      labelSets: [],
      counts: new Map(),
      ...withoutUndefined({ revision, customInjection, controllerKind: qualifiedKind({ apiVersion, kind }) }),
    };
    addProxy(workload, pod);
    intern(labels, workload.labelSets);
    found.set(key, workload);
  }
  return found;
}

function addProxy(workload: Running, { proxy, renewsAt, move, namedServices, pinnedImage }: PodProxy): void {
  workload.pinnedImage = decidingImage(workload.pinnedImage, pinnedImage);
  increment(proxy, workload.counts);
  if (namedServices !== undefined) workload.namedServices = union(workload.namedServices, namedServices);
  if (renewsAt !== proxy) workload.renewing = increment(renewsAt, workload.renewing);
  if (move === 'call') workload.hasUnfinishedCall = true;
  if (move === 'bridged') workload.isBridged = true;
  if (move === 'call' || move === 'moving') workload.moving = increment(proxy, workload.moving);
  if (move !== undefined) workload.unfinishedMoves = (workload.unfinishedMoves ?? 0) + 1;
}

function union(known: readonly string[] | undefined, more: readonly string[]): readonly string[] {
  return [...new Set([...(known ?? []), ...more])];
}

function increment(revision: string, counts = new Map<string, number>()): Map<string, number> {
  return counts.set(revision, (counts.get(revision) ?? 0) + 1);
}

/** The workloads with their running proxies, then pods without an owner and those of operators. */
export function withRunning(
  known: readonly InventoryWorkload[],
  running: ReadonlyMap<string, Running>,
  lostOf: (pods: Running) => InventoryWorkload['lostWith'],
): readonly InventoryWorkload[] {
  const byKey = new Map(known.map((each) => [workloadKey(each), each]));
  const others = [...running].filter(([key]) => !byKey.has(key));
  const counted = known.map((workload) => {
    const found = running.get(workloadKey(workload));
    return found === undefined ? workload : { ...workload, ...countsOf(found, workload.namedServices) };
  });
  // The pods of a DeploymentConfig count under its ReplicationController, as in the mover.
  const configOf = (found: Running) => byKey.get(deploymentConfigKey(workloadKey(found)));
  const factsOf = (found: Running) => ({ lostWith: lostOf(found), stuck: configOf(found)?.stuck });
  return [...counted, ...others.map(([, found]) => ({ ...hidden(found), ...withoutUndefined(factsOf(found)) }))];
}

function countsOf(found: Running, templateServices?: readonly string[]): Partial<InventoryWorkload> {
  const { counts, renewing, moving, unfinishedMoves } = found;
  return withoutUndefined({
    running: Object.fromEntries(counts),
    renewing: renewing && Object.fromEntries(renewing),
    moving: moving && Object.fromEntries(moving),
    namedServices: found.namedServices && union(templateServices, found.namedServices),
    unfinishedMoves,
    hasUnfinishedCall: found.hasUnfinishedCall,
    isBridged: found.isBridged,
  });
}

function hidden(found: Running): InventoryWorkload {
  const { namespace, kind, name, revision, controllerKind, customInjection, pinnedImage, counts } = found;
  const pods = [...counts.values()].reduce((sum, count) => sum + count, 0);
  const optional = withoutUndefined({ revision, controllerKind, customInjection, pinnedImage });
  return { namespace, kind, name, ...optional, pods, outsideMesh: false, ...countsOf(found) };
}
