// A workload of a cluster, with only the fields that are used, each of a limited size.
import { type OwnerRecord, ownerRecord } from '../../core/admission/review/index.ts';
import { nodeKeepingAnnotations } from '../../core/rollout/reach/index.ts';
import { asObject, type JsonObject, type JsonValue, objectAt, valueAt } from '../../core/std/json.ts';
import {
  customInjectionOf,
  forwardsHooks,
  hasOutdatedAgent,
  injectedRevision,
  injectKey,
  isWindows,
  type KindDependence,
  type Labels,
  limitName,
  mayDependOnSidecarKind,
  mergeMetricsKey,
  namedServicesOf,
  namesGatewayTemplate,
  pinnedImageOf,
  proxyRevision,
  type Rejection,
  rejectionsOf,
  sidecarKindDependences,
  templatesKey,
  textMap,
} from '../../core/workload/index.ts';
import { leanConditions, leanMetadata, leanSelector, smallFields } from './lean-metadata.ts';
import type { Named } from './list-objects.ts';

export interface Workload extends Named {
  readonly kind: string;
  /** What Krispr remembers of it. */
  readonly record: OwnerRecord | undefined;
  readonly pinnedImage?: string | undefined;
  readonly hasOutdatedAgent?: true | undefined;
  /** The revision of a proxy that its template contains. */
  readonly templateProxy?: string | undefined;
  /** An injector may keep that proxy. */
  readonly mayKeepProxy?: true | undefined;
  readonly kindDependences?: readonly KindDependence[] | undefined;
  readonly forwardsHooks?: true | undefined;
  readonly rejections?: readonly Rejection[] | undefined;
  readonly mayDependOnKind?: true | undefined;
  readonly customInjection?: Labels | undefined;
  readonly namedServices?: readonly string[] | undefined;
  readonly isGateway?: true | undefined;
  readonly spec?: {
    readonly replicas?: number;
    readonly parallelism?: number;
    /** Of a Rollout whose template is in another workload. */
    readonly workloadRef?: { readonly kind?: string; readonly name?: string };
    readonly paused?: boolean;
    readonly manualSelector?: boolean;
    readonly podManagementPolicy?: string;
    readonly ordinals?: { readonly start?: number };
    readonly updateStrategy?: { readonly type?: string; readonly rollingUpdate?: { readonly partition?: number } };
    readonly selector?: { readonly matchLabels?: Readonly<Record<string, string>> };
    readonly template?: {
      readonly metadata?: Partial<Named['metadata']>;
      readonly spec?: { readonly hostNetwork?: boolean; readonly terminationGracePeriodSeconds?: number | bigint };
    };
  };
  readonly status?: {
    /** The number of pods of a DaemonSet. */
    readonly desiredNumberScheduled?: number;
    readonly currentRevision?: string;
    readonly updateRevision?: string;
    readonly conditions?: readonly { readonly type: string; readonly status: string }[];
  };
}

/** `path` is that of the pod template. */
export function leanWorkload(
  object: JsonObject,
  type: { readonly group: string; readonly kind: string },
  path: readonly string[],
): Workload {
  const [spec, status] = [objectAt(object, 'spec'), objectAt(object, 'status')];
  const template = asObject(valueAt<JsonValue>(object, path));
  // `istioctl kube-inject` annotates the Job of a CronJob instead of its pod. istiod then takes the proxy for the user's own.
  const ofJob = injectedRevision(metadataOf(objectAt(spec, 'jobTemplate')));
  const proxy = proxyRevision(metadataOf(template)) ?? ofJob;
  const risks = risksOf((at) => valueAt<JsonValue>(template, at));
  return {
    kind: type.kind,
    metadata: leanMetadata(objectAt(object, 'metadata'), templateCounters),
    spec: leanSpec(spec, template),
    status: leanStatus(status),
    ...pinnedOf(template),
    templateProxy: proxy && limitName(proxy),
    mayKeepProxy: ofJob !== undefined || risks.kindDependences?.includes('injected') || undefined,
    ...risks,
    record: ownerRecord(type, object),
  };
}

/** What can keep its pods from starting with another revision. */
function risksOf(at: (path: readonly string[]) => unknown) {
  const dependences = sidecarKindDependences(at);
  return {
    kindDependences: dependences.length > 0 ? dependences : undefined,
    mayDependOnKind: mayDependOnSidecarKind(at) || undefined,
    forwardsHooks: forwardsHooks(at) || undefined,
    rejections: rejectionsOf(at),
    customInjection: customInjectionOf(at),
    namedServices: namedServicesOf(at),
    isGateway: namesGatewayTemplate(at) || undefined,
  };
}

function pinnedOf(template: JsonObject): Pick<Workload, 'pinnedImage' | 'hasOutdatedAgent'> {
  const image = pinnedImageOf(template);
  if (image === undefined) return {};
  const isOutdated = hasOutdatedAgent((at) => valueAt(template, at));
  return { pinnedImage: image, hasOutdatedAgent: isOutdated || undefined };
}

/** Annotations in which controllers number the pod templates of a workload, from 1. */
export const templateCounters = [
  'deployment.kubernetes.io/revision',
  'deprecated.daemonset.template.generation',
  'rollout.argoproj.io/revision',
];

export const restartedKey = 'kubectl.kubernetes.io/restartedAt';

function leanSpec(spec: JsonObject, template: JsonObject): object {
  return {
    ...smallFields(spec, ['replicas', 'parallelism', 'paused', 'manualSelector', 'podManagementPolicy', 'ordinals']),
    updateStrategy: leanStrategy(objectAt(spec, 'updateStrategy')),
    ...leanSelector(spec),
    workloadRef:
      spec['workloadRef'] === undefined ? undefined : smallFields(objectAt(spec, 'workloadRef'), ['kind', 'name']),
    template: leanTemplate(template),
  };
}

/** In a custom kind, the partition can be any value. */
function leanStrategy(strategy: JsonObject): object {
  const { partition } = objectAt(strategy, 'rollingUpdate');
  return { ...smallFields(strategy, ['type']), ...(typeof partition === 'number' && { rollingUpdate: { partition } }) };
}

function leanStatus(status: JsonObject): object {
  return {
    ...smallFields(status, ['desiredNumberScheduled', 'currentRevision', 'updateRevision', 'phase']),
    conditions: leanConditions(status),
  };
}

function leanTemplate(template: JsonObject): object {
  const spec = objectAt(template, 'spec');
  const annotationKeys = [
    injectKey,
    templatesKey,
    mergeMetricsKey,
    restartedKey,
    ...Object.keys(nodeKeepingAnnotations),
  ];
  return {
    metadata: leanMetadata(objectAt(template, 'metadata'), annotationKeys),
    spec: {
      ...smallFields(spec, ['hostNetwork', 'terminationGracePeriodSeconds']),
      ...(isWindows((path) => valueAt(template, path)) && { os: { name: 'windows' } }),
    },
  };
}

function metadataOf({ metadata }: JsonObject) {
  const { labels, annotations } = asObject(metadata);
  return { labels: textMap(labels), annotations: textMap(annotations) };
}
