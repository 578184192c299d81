// Where a pod moves to. The injector of the new revision says it: a server-side dry run creates the pod as a new one.
import { parseObject, textAt } from '../../std/json.ts';
import {
  firstChecking,
  hasFairwayAgent,
  injectedRevision,
  injectionStatusKey,
  isAtLeast,
  isRejectedPort,
  probersVariable,
  revisionKey,
  unsupportedProbers,
  versionOfImage,
} from '../../workload/index.ts';
import { proxyDefaults } from '../mesh/index.ts';
import { withoutInjectedProxy } from './injected-proxy.ts';
import { type Container, type Pod, proxyName, proxyOf } from './pod.ts';
import { addressKey, type Destination, recordKey, recordOf } from './record.ts';
import { repositoryOf } from './same-image.ts';
import { configOf, isSwitchedOn, variableOf } from './variables.ts';

/**
 * The pod as a new one, for a dry run.
 * @param revision undefined: as its owner would create it now
 * @param template the revision label in its owner's template, if that is known. Krispr may have given the pod another one
 */
export function asNewPod(
  pod: Pod,
  revision: string | undefined,
  template?: { readonly label: string | undefined },
): object {
  const { metadata, spec } = withoutInjectedProxy(pod);
  const { generateName, name, labels = {}, annotations = {}, ownerReferences = [] } = metadata;
  const from = recordOf(pod)?.from;
  const label = revision ?? (template ?? from ?? { label: labels[revisionKey] }).label;
  const original = { ...annotations, [addressKey]: from === undefined ? annotations[addressKey] : from.address };
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: {
      generateName: generateName ?? `${name}-`,
      labels: { ...labels, [revisionKey]: label },
      // Krispr does not review pods with this annotation, so that it keeps the requested revision.
      annotations: { ...original, [recordKey]: revision === undefined ? undefined : '{}', ...unanswered(annotations) },
      ownerReferences: ownerReferences.map((owner) => ({ ...owner, blockOwnerDeletion: false })),
    },
    spec: withoutResolved(spec),
  };
}

/** Kubernetes sets these fields. It rejects a new pod whose values differ from those of its PriorityClass or RuntimeClass, which may have changed. */
const resolvedFields = ['nodeName', 'ephemeralContainers', 'priority', 'preemptionPolicy', 'overhead'];
/** The API server has merged these into the selectors of affinities and topology spreads. It rejects a key that is in both places. */
const mergedFields = ['matchLabelKeys', 'mismatchLabelKeys'];

function withoutResolved(spec: Pod['spec']): unknown {
  const kept = Object.fromEntries(Object.entries(spec).filter(([key]) => !resolvedFields.includes(key)));
  return JSON.parse(JSON.stringify(kept, (key, value: unknown) => (mergedFields.includes(key) ? undefined : value)));
}

/**
 * Whether the image that the pod was created with comes from the repository of its present proxy, or of Istio's init container, which no move changes.
 * Otherwise an account that can write the pod's annotations could choose any image.
 */
export function isFromSameRepository(pod: Pod): boolean {
  const present = proxyOf(pod)?.image;
  const init = pod.spec.initContainers?.find(({ name }) => interceptors.includes(name));
  const trusted = [present, init?.image ?? present].map((image) => repositoryOf(image));
  return trusted.includes(repositoryOf(recordOf(pod)?.from.image ?? present));
}

/** The pod with the proxy that it was created with. */
export function asCreated(pod: Pod): Pod {
  const image = recordOf(pod)?.from.image ?? proxyOf(pod)?.image;
  const replaced = (each: Container): Container =>
    each.name === proxyName && image !== undefined ? { ...each, image } : each;
  const { containers, initContainers = [] } = pod.spec;
  const spec = {
    ...pod.spec,
    containers: containers.map(replaced),
    initContainers: initContainers.map(replaced),
  };
  return { ...pod, spec };
}

/** A revision that no injector has. Injectors replace it, and remove the old containers that the rest of the annotation describes. */
export const noInjector = 'fairway-no-injector';

function unanswered(annotations: Readonly<Record<string, string>>): Readonly<Record<string, string>> {
  const status = parseObject(annotations[injectionStatusKey] ?? '');
  return status === undefined ? {} : { [injectionStatusKey]: JSON.stringify({ ...status, revision: noInjector }) };
}

/** Undefined if no injector added a proxy. */
export function destinationOf(injected: Pod): Destination | undefined {
  const [revision, proxy] = [injectedRevision(injected.metadata), proxyOf(injected)];
  if (revision === undefined || revision === noInjector || variableOf(proxy, 'PROXY_CONFIG') === undefined)
    return undefined;
  // Injectors leave out defaults, such as the address of the revision `default`.
  const address = textAt({ ...proxyDefaults, ...configOf(proxy) }, 'discoveryAddress');
  if (proxy?.image === undefined || address === undefined) return undefined;
  return { revision, image: proxy.image, address };
}

/** Variables that must be the same for both proxies, with what they set. */
const shared = {
  TRUST_DOMAIN: 'trust domain',
  ISTIO_META_NETWORK: 'network',
  ISTIO_META_CLUSTER_ID: 'cluster name',
  ISTIO_META_INTERCEPTION_MODE: 'interception mode',
  PILOT_CERT_PROVIDER: 'certificate provider',
} as const;

/** Why the new revision's proxy cannot take over from the pod's own one; undefined if it can. */
export function incompatibility(pod: Pod, injected: Pod): string | undefined {
  const [own, next] = [proxyOf(pod), proxyOf(injected)];
  for (const [variable, meaning] of Object.entries(shared)) {
    const [before, after] = [variableOf(own, variable), variableOf(next, variable)];
    if (before !== after)
      return `the new revision has another ${meaning} (${after ?? 'none'} instead of ${before ?? 'none'})`;
  }
  const [roots, newRoots] = [rootsOf(pod), rootsOf(injected)];
  if (roots !== newRoots)
    return `the new revision has other root certificates (ConfigMap ${newRoots} instead of ${roots})`;
  if (rulesOf(pod) !== rulesOf(injected)) return 'the new revision redirects traffic by other rules';
  return olderAgent(own, next) ?? stricterAgent(own, next?.image ?? '');
}

/** Whether the pod accepts HBONE and a new pod would not. Callers continue to use it, so a move in place fails unless the new istiod supports it. */
export function dropsHbone(pod: Pod, injected: Pod): boolean {
  return acceptsHbone(pod) && !acceptsHbone(injected);
}

export function acceptsHbone(pod: Pod): boolean {
  return isSwitchedOn(pod, 'ISTIO_META_ENABLE_HBONE');
}

/** The dry run does not show this, because the first injector has replaced the annotation. */
function stricterAgent(own: Container | undefined, image: string): string | undefined {
  if (hasFairwayAgent(image) || !isAtLeast(versionOfImage(image), firstChecking.metricsPort)) return undefined;
  const port = textAt(parseObject(variableOf(own, 'ISTIO_PROMETHEUS_ANNOTATIONS') ?? '') ?? {}, 'port') ?? '';
  return isRejectedPort(port)
    ? 'the new revision rejects its prometheus.io/port; correct that before the pod restarts'
    : undefined;
}

/** A moved pod keeps its variables. If new pods have the entry too, the image has another agent than its version suggests. */
function olderAgent(own: Container | undefined, next: Container | undefined): string | undefined {
  const [kept = [], usual = []] = [own, next].map((proxy) =>
    unsupportedProbers({ image: next?.image ?? '' }, variableOf(proxy, probersVariable)),
  );
  const path = kept.find((each) => !usual.includes(each));
  return path && `the agent of the new revision is too old to start with its probe or hook ${path}`;
}

/** A running pod cannot get another volume, so the new proxy reads the roots of the old one. */
function rootsOf({ spec }: Pod): string {
  return spec.volumes?.find(({ name }) => name === 'istiod-ca-cert')?.configMap?.name ?? 'none';
}

const interceptors = ['istio-init', 'istio-validation'];

/** The arguments of the container that sets or checks the redirection of traffic, without those for its log. */
function rulesOf({ spec }: Pod): string {
  const found = (spec.initContainers ?? []).find(({ name }: Container) => interceptors.includes(name));
  return JSON.stringify((found?.args ?? []).filter((each) => !each.startsWith('--log_')));
}
