// Injection of a workload from a file: its pod template is replaced by the injected one.

import { clone, isObject, type JsonObject, type JsonValue, objectAt, textAt, valueAt } from '../../std/json.ts';
import { type InjectionPolicy, type KindTable, kindTable, templatePath } from '../../workload/index.ts';
import { hasTemplateElsewhere } from '../../workload/manifests/index.ts';
import type { InjectorConfig } from './config.ts';
import { type Because, decide } from './decide.ts';
import { inject } from './inject.ts';
import { withProxyConfig } from './mesh.ts';
import { type Owner, ownerOf } from './owner.ts';
import type { Injected, InjectRequest } from './params.ts';
import { applyPatch, diff } from './patch.ts';
import { type ProxyConfigs, podLayers } from './proxy-configs.ts';

export interface WorkloadRequest extends Omit<InjectRequest, 'pod' | 'owner' | 'namespace' | 'proxyEnv' | 'layers'> {
  /** ProxyConfig resources. `compat: istio` ignores them, as `istioctl kube-inject` does. */
  readonly proxyConfigs?: ProxyConfigs;
  readonly object: JsonObject;
  /** For objects that name no namespace. */
  readonly namespace: string;
  /** The kinds with a pod template. Default: the built-in ones. */
  readonly kinds?: KindTable;
}

export type WorkloadResult =
  | { readonly kind: 'injected'; readonly object: JsonObject; readonly warnings: readonly string[] }
  | { readonly kind: 'skipped'; readonly because: Because; readonly warnings: readonly string[] }
  /** The object has no pod template. */
  | { readonly kind: 'other' };

/** The paths to the parents of the pod's spec and metadata. */
interface Place {
  readonly spec: readonly string[];
  readonly metadata: readonly string[];
}

const builtInKinds = kindTable();

/** Kinds with a pod template that Istio's injector does not support (pkg/kube/inject/initializer.go). */
const unknownToIstio: ReadonlySet<string> = new Set(['PodTemplate', 'Rollout']);

type Subject = Pick<WorkloadRequest, 'object' | 'kinds' | 'namespace' | 'compat'>;

function placeOf({ object, compat, kinds = builtInKinds }: Subject): Place | undefined {
  const kind = textAt(object, 'kind') ?? '';
  const template = compat === 'istio' && unknownToIstio.has(kind) ? undefined : templatePath(kinds, object);
  if (template === undefined || hasTemplateElsewhere(kind, (path) => valueAt<JsonValue>(object, path)))
    return undefined;
  // Istio reads and writes the metadata of a CronJob's Job instead of its pod's.
  const metadata = compat === 'istio' && kind === 'CronJob' ? ['spec', 'jobTemplate'] : template;
  return { spec: template, metadata };
}

function at(object: JsonObject, path: readonly string[]): JsonObject | undefined {
  const value = valueAt<JsonValue>(object, path);
  return isObject(value) ? value : undefined;
}

function podOf(request: Subject) {
  const { object, compat } = request;
  const place = placeOf(request);
  if (place === undefined || at(object, [...place.spec, 'spec']) === undefined) return undefined;
  const metadata = objectAt(at(object, place.metadata) ?? {}, 'metadata');
  const pod: JsonObject = { metadata, spec: objectAt(at(object, place.spec) ?? {}, 'spec') };
  const own = textAt(metadata, 'namespace');
  const namespace = own ?? textAt(objectAt(object, 'metadata'), 'namespace') ?? request.namespace;
  return { place, pod, namespace, where: compat === 'istio' ? (own ?? '') : namespace };
}

/** The result for an object that gets no sidecar. It needs no configuration of an injector. Undefined if the object gets one. */
export function skippedWorkload(request: Subject): WorkloadResult | undefined {
  const found = podOf(request);
  if (found === undefined) return { kind: 'other' };
  const decision = decide(filePolicy, found.pod, found.where, request);
  return decision.inject ? undefined : { kind: 'skipped', because: decision.because, warnings: decision.warnings };
}

/** Injects one object of a file. @throws InjectError */
export function injectWorkload(request: WorkloadRequest): WorkloadResult {
  const { object, compat } = request;
  const found = podOf(request);
  if (found === undefined) return { kind: 'other' };
  const { place, pod, namespace, where } = found;
  // Istio reads the annotation before it decides whether to inject.
  if (compat === 'istio' && objectAt(pod, 'spec')['hostNetwork'] !== true) withOwnProxyConfig(request.config, pod);
  const decision = decide(filePolicy, pod, where, request);
  if (!decision.inject) return { kind: 'skipped', because: decision.because, warnings: decision.warnings };
  const config = compat === 'istio' ? withOwnProxyConfig(request.config, pod) : request.config;
  const target = { metadata: { ...objectAt(pod, 'metadata'), namespace } };
  const layers = podLayers(compat === 'istio' ? undefined : request.proxyConfigs, target, request);
  const result = inject({
    ...request,
    config,
    pod,
    namespace: '',
    owner: ownerInFile(object, namespace, compat),
    proxyEnv: {},
    layers,
  });
  return {
    kind: 'injected',
    object: merged(object, place, pod, result),
    warnings: [...decision.warnings, ...result.warnings],
  };
}

/** The policy and the selectors of an injector's configuration choose pods at admission. In files every workload is injected that does not opt out. */
const filePolicy: InjectionPolicy = { policy: 'enabled', neverInject: [], alwaysInject: [] };

/** For workloads in files, Istio applies the annotation to the settings of the mesh. Fairway treats it as at admission. */
function withOwnProxyConfig(config: InjectorConfig, pod: JsonObject): InjectorConfig {
  const annotation = textAt(objectAt(objectAt(pod, 'metadata'), 'annotations'), 'proxy.istio.io/config');
  return annotation === undefined ? config : { ...config, mesh: withProxyConfig(config.mesh, annotation) };
}

function ownerInFile(object: JsonObject, namespace: string, compat: InjectRequest['compat']): Owner {
  if (object['kind'] === 'Pod') return ownerOf(object);
  const metadata = objectAt(object, 'metadata');
  return {
    name: textAt(metadata, 'name') ?? '',
    namespace: compat === 'istio' ? (textAt(metadata, 'namespace') ?? '') : namespace,
    kind: textAt(object, 'kind') ?? '',
    apiVersion: textAt(object, 'apiVersion') ?? '',
  };
}

/** Applies the differences between the two pods to the object. Other fields keep their original form. */
function merged(object: JsonObject, place: Place, original: JsonObject, { before, pod: after }: Injected): JsonObject {
  const pod = applyPatch(clone(original), diff(before, after)) as JsonObject;
  const result = clone(object);
  setAt(result, place.metadata, 'metadata', objectAt(pod, 'metadata'));
  setAt(result, place.spec, 'spec', objectAt(pod, 'spec'));
  return result;
}

function setAt(object: JsonObject, path: readonly string[], key: string, value: JsonObject): void {
  const parent = at(object, path);
  if (parent !== undefined) parent[key] = value;
}
