// Whether the pod's own proxy may restart while a bridge serves the pod. The pod is not ready for about a second then.

import { parseTimestamp } from '../../std/rfc3339.ts';
import { revisionKey, selects } from '../../workload/index.ts';
import { startKey } from './bridge.ts';
import {
  type Container,
  hasEnded,
  isPodReady,
  type Pod,
  proxyListOf,
  proxyName,
  proxyOf,
  proxyStatusOf,
  variableOf,
} from './pod.ts';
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

export type RestartPermission =
  | { readonly kind: 'now' }
  /** `busy` is a pod whose proxy restarts. */
  | { readonly kind: 'later'; readonly until: string; readonly busy: string }
  /** No other pod can take the pod's requests, and its Service cannot publish it while `other` starts, ends or moves. */
  | { readonly kind: 'alone'; readonly service: string; readonly other: string }
  /** First these Services have to publish the pod although it is not ready, because no other pod can take its requests. */
  | { readonly kind: 'publish'; readonly services: readonly Service[] };

export function servicesOf(pod: Pod, services: readonly Service[]): readonly Service[] {
  const { labels = {} } = pod.metadata;
  return services.filter(({ spec: { selector = {} } = {} }) => {
    return Object.keys(selector).length > 0 && selects({ matchLabels: selector }, labels);
  });
}

/** The most pods of a Service that are not ready because their proxies restart. One always may. */
const restartingShare = 0.1;

interface NamespaceState {
  /** Those of the namespace. */
  readonly pods: readonly Pod[];
  readonly services: readonly Service[];
  /** The names of the pods whose proxies restart. */
  readonly restarting: ReadonlySet<string>;
  readonly nowMs: number;
}

/** Few pods of a Service restart their proxies at the same time. */
export function restartPermission(pod: Pod, state: NamespaceState): RestartPermission {
  const permissions = servicesOf(pod, state.services).map((service) => permissionOf(service, pod, state));
  const waiting = permissions.find(({ kind }) => kind === 'later' || kind === 'alone');
  const services = permissions.flatMap((each) => (each.kind === 'publish' ? each.services : []));
  return waiting ?? (services.length === 0 ? { kind: 'now' } : { kind: 'publish', services });
}

function permissionOf(service: Service, pod: Pod, { pods, restarting, nowMs }: NamespaceState): RestartPermission {
  const { name } = pod.metadata;
  // The Service sends it no requests.
  if (!isPodReady(pod) && service.spec?.publishNotReadyAddresses !== true) return { kind: 'now' };
  const others = pods.filter(
    (each) => each.metadata.name !== name && !hasEnded(each) && servicesOf(each, [service]).length > 0,
  );
  const busy = others.filter((each) => restarting.has(each.metadata.name) || isRestarting(each, nowMs));
  const serving = others.filter((each) => isServing(each) && !busy.includes(each));
  const hasSubstitute = !hasLoadBalancer(pod, service) && serving.some((each) => getsSameRequests(each, pod, service));
  const first = busy[0]?.metadata.name;
  if (first !== undefined && (!hasSubstitute || busy.length >= (serving.length + busy.length) * restartingShare))
    return { kind: 'later', until: `the proxy of ${first} has restarted`, busy: first };
  const isPublishing = service.spec?.publishNotReadyAddresses === true;
  const publishedFor = isPublishing ? service.metadata.annotations?.[publishedForKey] : undefined;
  if (hasSubstitute || (isPublishing && publishedFor === undefined)) return { kind: 'now' };
  const waitFor = (other: string): RestartPermission => ({ kind: 'alone', service: service.metadata.name, other });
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

/** The kubelet waits longer before each restart within this time. */
const backOffMs = 10 * 60_000;

/** Why the pod's own proxy must not restart, so that the bridge has to stay; undefined if it may. */
export function restartObstacle(pod: Pod, nowMs: number): string | undefined {
  const lasting = lastingObstacle(pod, recordOf(pod)?.image);
  if (lasting !== undefined) return lasting;
  const leftMs = Math.min(secondLastRestartMs(pod), nowMs) + backOffMs - nowMs;
  // A pod whose proxy is in a crash loop is not ready anyway, so a delay does no harm.
  if (leftMs > 0 && proxyStatusOf(pod)?.state?.waiting === undefined) {
    const minutes = Math.ceil(leftMs / 60_000);
    return `the kubelet would delay the third restart of the proxy within 10 minutes; run the command again in ${minutes} minutes`;
  }
  return undefined;
}

/** An obstacle to a restart with this image that lasts as long as the pod, and is known before the move. */
export function lastingObstacle(pod: Pod, image: string | undefined): string | undefined {
  const { restartPolicy = 'Always' } = pod.spec;
  if (restartPolicy !== 'Always' && proxyListOf(pod) === 'containers' && proxyOf(pod)?.image === image)
    return `the pod has restartPolicy ${restartPolicy}, so the kubelet restarts its proxy only with another image`;
  const strict = [...pod.spec.containers, ...(pod.spec.initContainers ?? [])].find(hasStrictProbe);
  if (strict !== undefined)
    return `the liveness probe of ${strict.name} passes through the proxy and can fail within ${restartSeconds} seconds, so the application could restart too`;
  if (variableOf(proxyOf(pod), 'ISTIO_META_DNS_CAPTURE') === 'true')
    return 'the proxy answers the DNS queries of the application, which would fail during its restart';
  return undefined;
}

/** How long a proxy usually does not answer probes during its restart. */
const restartSeconds = 5;

/** The first of the failed probes can come at once. An `exec` probe runs in the container, and does not pass through the proxy. */
function hasStrictProbe({ name, livenessProbe }: Container): boolean {
  const { exec, failureThreshold = 3, periodSeconds = 10 } = livenessProbe ?? {};
  return name !== proxyName && exec === undefined && (failureThreshold - 1) * periodSeconds < restartSeconds;
}

/** Reads the kubelet's status, because the record of a move lacks crashes and is deleted when the pod goes back. */
function secondLastRestartMs(pod: Pod): number {
  const { restartCount = 0, lastState } = proxyStatusOf(pod) ?? {};
  const startedAt = restartCount < 2 ? undefined : lastState?.terminated?.startedAt;
  return parseTimestamp(startedAt) ?? Number.NEGATIVE_INFINITY;
}

/** Records that a handover restarts the pod's own proxy now. */
export function restartedMetadata(pod: Pod, nowMs: number): object {
  const record = { ...recordOf(pod), restartsMs: [nowMs] };
  return { annotations: { [recordKey]: JSON.stringify(record), [startKey]: null } };
}
