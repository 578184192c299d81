// Whether the pod's own proxy may restart while a bridge serves the pod. The pod is not ready for about a second then.

import { controllerKey, type Labels, revisionKey, selects } from '../../workload/index.ts';
import { startKey } from './bridge.ts';
import { hasEnded, isPodReady, type Pod } from './pod.ts';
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

/** istiod sends requests only to the ready pods of its selector, and no setting changes that. */
export interface ServiceEntry {
  readonly metadata: { readonly name: string };
  readonly spec?: { readonly workloadSelector?: { readonly labels?: Labels } };
}

export type RestartPermission =
  | { readonly kind: 'now' }
  /** `busy` is a pod whose proxy restarts. */
  | { readonly kind: 'later'; readonly until: string; readonly busy: string }
  /** No other pod can take the pod's requests, and `service` (kind and name) cannot publish it while `other` starts, ends or moves. */
  | { readonly kind: 'alone'; readonly service: string; readonly other: string }
  | { readonly kind: 'never'; readonly because: string }
  /** First these Services have to publish the pod although it is not ready, because no other pod can take its requests. */
  | { readonly kind: 'publish'; readonly services: readonly Service[] };

export function servicesOf(pod: Pod, services: readonly Service[]): readonly Service[] {
  return services.filter(({ spec }) => isSelected(pod, spec?.selector));
}

export function entriesOf(pod: Pod, entries: readonly ServiceEntry[]): readonly ServiceEntry[] {
  return entries.filter(({ spec }) => isSelected(pod, spec?.workloadSelector?.labels));
}

function isSelected({ metadata: { labels = {} } }: Pod, selector: Labels = {}): boolean {
  return Object.keys(selector).length > 0 && selects({ matchLabels: selector }, labels);
}

/** The most pods of a Service that are not ready because their proxies restart. One always may. */
const restartingShare = 0.1;

interface NamespaceState {
  /** Those of the namespace. */
  readonly pods: readonly Pod[];
  readonly services: readonly Service[];
  readonly entries?: readonly ServiceEntry[];
  /** The names of the pods whose proxies restart. */
  readonly restarting: ReadonlySet<string>;
  readonly nowMs: number;
}

/** Few pods of a Service or a ServiceEntry restart their proxies at the same time. */
export function restartPermission(pod: Pod, state: NamespaceState): RestartPermission {
  const { entries = [] } = state;
  const permissions = [
    ...servicesOf(pod, state.services).map((service) => permissionOf(service, pod, state)),
    ...entriesOf(pod, entries).map((entry) => entryPermission(entry, pod, state)),
  ];
  if (permissions.length === 0) return replicaPermission(pod, state);
  const waiting = permissions.find(({ kind }) => kind !== 'now' && kind !== 'publish');
  const services = permissions.flatMap((each) => (each.kind === 'publish' ? each.services : []));
  return waiting ?? (services.length === 0 ? { kind: 'now' } : { kind: 'publish', services });
}

function entryPermission(entry: ServiceEntry, pod: Pod, state: NamespaceState): RestartPermission {
  if (!isPodReady(pod)) return { kind: 'now' };
  const others = othersOf(pod, state.pods).filter((each) => entriesOf(each, [entry]).length > 0);
  const { later, hasSubstitute } = turnAmong(others, state, (each) => hasSameLabels(each, pod));
  if (later !== undefined || hasSubstitute) return later ?? { kind: 'now' };
  const other = others.find((each) => hasSameLabels(each, pod))?.metadata.name;
  const service = `ServiceEntry ${entry.metadata.name}`;
  if (other !== undefined) return { kind: 'alone', service, other };
  return { kind: 'never', because: `no other pod can take its requests to ${service}` };
}

/** Other objects can send requests to the ready pods of a workload, for example an InferencePool. */
function replicaPermission(pod: Pod, state: NamespaceState): RestartPermission {
  const owner = controllerKey(pod.metadata);
  if (owner === undefined || !isPodReady(pod)) return { kind: 'now' };
  const others = othersOf(pod, state.pods).filter(({ metadata }) => controllerKey(metadata) === owner);
  return turnAmong(others, state, () => true).later ?? { kind: 'now' };
}

function othersOf({ metadata }: Pod, pods: readonly Pod[]): readonly Pod[] {
  return pods.filter((each) => each.metadata.name !== metadata.name && !hasEnded(each));
}

/** Whether one of the other pods can take the requests of a pod, and whether that has to wait for their restarts. */
function turnAmong(
  others: readonly Pod[],
  { restarting, nowMs }: NamespaceState,
  isSubstitute: (other: Pod) => boolean,
): { readonly hasSubstitute: boolean; readonly later?: RestartPermission } {
  const busy = others.filter((each) => restarting.has(each.metadata.name) || isRestarting(each, nowMs));
  const serving = others.filter((each) => isServing(each) && !busy.includes(each));
  const hasSubstitute = serving.some(isSubstitute);
  const first = busy[0]?.metadata.name;
  if (first === undefined || (hasSubstitute && busy.length < (serving.length + busy.length) * restartingShare))
    return { hasSubstitute };
  return { hasSubstitute, later: { kind: 'later', until: `the proxy of ${first} has restarted`, busy: first } };
}

function permissionOf(service: Service, pod: Pod, state: NamespaceState): RestartPermission {
  const { name } = pod.metadata;
  // The Service sends it no requests.
  if (!isPodReady(pod) && service.spec?.publishNotReadyAddresses !== true) return { kind: 'now' };
  const others = othersOf(pod, state.pods).filter((each) => servicesOf(each, [service]).length > 0);
  const isSubstitute = (each: Pod): boolean => !hasLoadBalancer(pod, service) && getsSameRequests(each, pod, service);
  const { later, hasSubstitute } = turnAmong(others, state, isSubstitute);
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
  const unready = others.find((each) => !isServing(each));
  if (unready !== undefined) return waitFor(unready.metadata.name);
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

/** Labels that differ between the replicas of a workload. */
const replicaKeys = [
  revisionKey,
  'statefulset.kubernetes.io/pod-name',
  'apps.kubernetes.io/pod-index',
  'batch.kubernetes.io/job-completion-index',
  'topology.kubernetes.io/region',
  'topology.kubernetes.io/zone',
];

/** Clients can choose among the pods of a Service: by a pod's own DNS name, by the node, or by labels in the subsets of a DestinationRule. */
function getsSameRequests(other: Pod, pod: Pod, { metadata, spec }: Service): boolean {
  if (pod.spec.subdomain === metadata.name) return false;
  const isLocal = spec?.internalTrafficPolicy === 'Local' || spec?.externalTrafficPolicy === 'Local';
  if (isLocal && other.spec.nodeName !== pod.spec.nodeName) return false;
  return hasSameLabels(other, pod);
}

function hasSameLabels(other: Pod, pod: Pod): boolean {
  return Object.entries(pod.metadata.labels ?? {}).every(
    ([key, value]) => replicaKeys.includes(key) || other.metadata.labels?.[key] === value,
  );
}

/** A proxy needs less time than this to start. */
const restartMs = 60_000;

/** Whether another call, maybe of another machine, has restarted its proxy just now. */
function isRestarting(pod: Pod, nowMs: number): boolean {
  const last = recordOf(pod)?.restartsMs?.at(-1);
  return last !== undefined && Math.abs(nowMs - last) < restartMs && !isPodReady(pod);
}

function isServing(pod: Pod): boolean {
  return isPodReady(pod) && pod.metadata.deletionTimestamp === undefined;
}

/** Records that a handover restarts the pod's own proxy now. */
export function restartedMetadata(pod: Pod, nowMs: number): object {
  const record = { ...recordOf(pod), restartsMs: [nowMs] };
  return { annotations: { [recordKey]: JSON.stringify(record), [startKey]: null } };
}
