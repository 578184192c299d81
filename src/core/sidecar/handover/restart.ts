// Whether the pod's own proxy may restart while a bridge serves the pod. The pod is not ready for about a second then.

import { controllerKey, type Labels, selects } from '../../workload/index.ts';
import { startKey } from './bridge.ts';
import { maySelectEndpoint } from './node-subsets.ts';
import { type Peer, type PodsState, peersOf } from './peers.ts';
import { isPodReady, type Pod } from './pod.ts';
import { recordKey, recordOf } from './record.ts';

/** Annotation of a Service whose `publishNotReadyAddresses` a move has set: the name of the pod. */
export const publishedForKey = 'fairway.dev/published-for';

export interface Service {
  readonly metadata: {
    readonly name: string;
    readonly resourceVersion?: string;
    readonly labels?: Readonly<Record<string, string>>;
    readonly annotations?: Readonly<Record<string, string>>;
  };
  readonly spec?: {
    readonly type?: string;
    readonly selector?: Readonly<Record<string, string>>;
    readonly internalTrafficPolicy?: string;
    readonly externalTrafficPolicy?: string;
    readonly publishNotReadyAddresses?: boolean;
  };
}

export interface ServiceEntry {
  readonly metadata: { readonly name: string };
  readonly spec?: { readonly workloadSelector?: { readonly labels?: Labels } };
}

export type RestartPermission =
  /** `isContested`: see `hasRivals`. */
  | { readonly kind: 'now'; readonly isContested?: true }
  /** `busy` is a pod whose proxy restarts. With `untilMs`, it is unavailable at least until then. */
  | { readonly kind: 'later'; readonly until: string; readonly busy: string; readonly untilMs?: number }
  /** No other pod can take the pod's requests, and `service` (kind and name) cannot publish it while `other` starts, ends or moves. */
  | { readonly kind: 'alone'; readonly service: string; readonly other: string }
  | { readonly kind: 'never'; readonly because: string }
  /** First these Services have to publish the pod although it is not ready, because no other pod can take its requests. */
  | { readonly kind: 'publish'; readonly services: readonly Service[] };

/** Kubernetes ignores the selector of an ExternalName Service. */
export function servicesOf(pod: Pod, services: readonly Service[]): readonly Service[] {
  return services.filter(({ spec }) => spec?.type !== 'ExternalName' && isSelected(pod, spec?.selector));
}

/**
 * istiod removes the inbound filter chain of a ServiceEntry while its pod is not ready. The bridge would then cut the connections that it has accepted.
 * @returns why the pod's own proxy must not restart; undefined if no ServiceEntry prevents it
 */
export function entryObstacle(pod: Pod, entries: readonly ServiceEntry[]): string | undefined {
  const entry =
    isPodReady(pod) && entries.find(({ spec }) => maySelectEndpoint(spec?.workloadSelector?.labels ?? {}, pod));
  if (!entry) return undefined;
  return `a restart of its proxy would cut connections through ServiceEntry ${entry.metadata.name}`;
}

function isSelected({ metadata: { labels = {} } }: Pod, selector: Labels = {}): boolean {
  return Object.keys(selector).length > 0 && selects({ matchLabels: selector }, labels);
}

/** The most pods of a Service that are not ready because their proxies restart. One always may. */
export const restartingShare = 0.1;

interface NamespaceState extends PodsState {
  readonly services: readonly Service[];
  /** The Services with a subset that selects the pod by its node; `*` for all. */
  readonly nodeSubsets?: Names;
}

type Names = readonly string[];

/** Each label of each selector is compared with each pod. More would block the moves of other namespaces for seconds. */
const mostComparisons = 1_000_000;

/** Few pods of a Service restart their proxies at the same time. */
export function restartPermission(pod: Pod, state: NamespaceState): RestartPermission {
  const own = servicesOf(pod, state.services);
  const labels = own.reduce((sum, { spec }) => sum + Object.keys(spec?.selector ?? {}).length, 0);
  if (labels * state.pods.length > mostComparisons)
    return { kind: 'never', because: `its namespace has too many pods for the ${own.length} Services that select it` };
  const peers = peersOf(pod, state);
  if (own.length === 0) return replicaPermission(pod, peers);
  const permissions = own.map((service) => permissionOf(service, pod, peers, state.nodeSubsets ?? []));
  const waiting = permissions.find(({ kind }) => kind !== 'now' && kind !== 'publish');
  const services = permissions.flatMap((each) => (each.kind === 'publish' ? each.services : []));
  return waiting ?? (services.length === 0 ? { kind: 'now' } : { kind: 'publish', services });
}

/** Other objects can send requests to the ready pods of a workload, for example an InferencePool. */
function replicaPermission(pod: Pod, peers: readonly Peer[]): RestartPermission {
  const owner = controllerKey(pod.metadata);
  if (owner === undefined || !isPodReady(pod)) return { kind: 'now' };
  const others = peers.filter((each) => controllerKey(each.pod.metadata) === owner);
  return turnAmong(others, () => true).later ?? { kind: 'now' };
}

/** Whether one of the other pods can take the requests of a pod, and whether that has to wait for their restarts. */
function turnAmong(
  others: readonly Peer[],
  isSubstitute: (other: Peer) => boolean,
): { readonly hasSubstitute: boolean; readonly later?: RestartPermission } {
  const busy = others.filter((each) => each.isBusy);
  const serving = others.filter((each) => each.isServing && !each.isBusy);
  const hasSubstitute = serving.some(isSubstitute);
  const first = busy[0]?.name;
  if (first === undefined || (hasSubstitute && busy.length < (serving.length + busy.length) * restartingShare))
    return { hasSubstitute };
  return { hasSubstitute, later: { kind: 'later', until: `the proxy of ${first} has restarted`, busy: first } };
}

function permissionOf(service: Service, pod: Pod, peers: readonly Peer[], subsets: Names): RestartPermission {
  const { name } = pod.metadata;
  // The Service sends it no requests.
  if (!isPodReady(pod) && service.spec?.publishNotReadyAddresses !== true) return { kind: 'now' };
  const others = peers.filter((each) => isSelected(each.pod, service.spec?.selector));
  const isSubstitute = (each: Peer): boolean =>
    !hasLoadBalancer(pod, service) && getsSameRequests(each, pod, service, subsets);
  const { later, hasSubstitute } = turnAmong(others, isSubstitute);
  if (later !== undefined) return later;
  const isPublishing = service.spec?.publishNotReadyAddresses === true;
  const publishedFor = isPublishing ? service.metadata.annotations?.[publishedForKey] : undefined;
  if (hasSubstitute || (isPublishing && publishedFor === undefined)) return { kind: 'now' };
  const waitFor = (other: string): RestartPermission => ({
    kind: 'alone',
    service: `Service ${service.metadata.name}`,
    other,
  });
  // A Service publishes all of its pods, so one that starts or ends would lose requests.
  const unready = others.find((each) => !each.isServing);
  if (unready !== undefined) return waitFor(unready.name);
  // The move of another pod would restore the Service too early.
  if (publishedFor !== undefined && publishedFor !== name) return waitFor(publishedFor);
  return isPublishing ? { kind: 'now' } : { kind: 'publish', services: [service] };
}

/** Annotations of a Service whose pods are targets of a load balancer of AWS or Google. */
const targetKeys = ['alb.ingress.kubernetes.io/target-type', 'cloud.google.com/neg-status'];

/**
 * A load balancer removes a pod that is not ready, and needs minutes to add it again. The pod is ready long before, so
 * the next pod would follow, and soon none would be left. Load balancers are the usual reason for readiness gates.
 */
function hasLoadBalancer({ spec: { readinessGates = [] } }: Pod, { metadata, spec }: Service): boolean {
  const isTarget = targetKeys.some((key) => metadata.annotations?.[key] !== undefined);
  return spec?.type === 'LoadBalancer' || isTarget || readinessGates.length > 0;
}

/** Clients can choose among the pods of a Service: by a pod's own DNS name, by the node, or by labels in the subsets of a DestinationRule. */
function getsSameRequests(other: Peer, pod: Pod, { metadata, spec }: Service, subsets: Names): boolean {
  if (pod.spec.subdomain === metadata.name) return false;
  const isLocal = spec?.internalTrafficPolicy === 'Local' || spec?.externalTrafficPolicy === 'Local';
  const isByNode = isLocal || subsets.includes(metadata.name) || subsets.includes('*');
  if (isByNode && other.pod.spec.nodeName !== pod.spec.nodeName) return false;
  return other.hasSameLabels;
}

/** The annotation with which a call announces the restart of the pod's own proxy. Without a time, it withdraws the announcement. */
export function announcement(pod: Pod, announcedMs: number | undefined): Readonly<Record<string, string>> {
  return { [recordKey]: JSON.stringify({ ...recordOf(pod), announcedMs }) };
}

/** `restartedMetadata` gives the announcement the time of the restart, so both times are equal from then on. */
export function hasBegunAnnouncedRestart(pod: Pod): boolean {
  const { announcedMs, restartedMs } = recordOf(pod) ?? {};
  return announcedMs !== undefined && announcedMs === restartedMs;
}

/**
 * Records that a handover restarts the pod's own proxy now. An announcement stays until the new proxy has settled,
 * because the kubelet reports a restarted container as ready for a moment before it probes it.
 */
export function restartedMetadata(pod: Pod, nowMs: number): object {
  const { previous, ...before } = recordOf(pod) ?? {};
  // A later call compares images to find out whether the proxy has restarted. With equal images, only a missing `previous` shows that.
  const isKept = previous?.image !== recordOf(pod)?.image;
  const announcedMs = recordOf(pod)?.announcedMs === undefined ? undefined : nowMs;
  const record = { ...before, ...(isKept && { previous }), announcedMs, restartedMs: nowMs };
  return { annotations: { [recordKey]: JSON.stringify(record), [startKey]: null } };
}
