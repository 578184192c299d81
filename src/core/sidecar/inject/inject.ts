// Injects the proxy into a pod (istio/istio pkg/kube/inject/webhook.go): reverts a previous injection, merges the
// templates and the user's own proxy container, and sets metrics, probes, hooks, the status annotation and the order of
// containers.

import { parseGoBool } from '../../std/go-bool.ts';
import {
  type JsonObject,
  type JsonValue,
  marshalJson,
  nameOf,
  objectAt,
  objectsAt,
  sameJson,
  textAt,
  valueAt,
} from '../../std/json.ts';
import { injectionStatusKey } from '../../workload/index.ts';
import { proxyDefaults } from '../mesh/index.ts';
import { checkAnnotations } from './annotations.ts';
import { addEnv, containersOf, findContainer, findProxy, proxyName, setContainers } from './container.ts';
import { setDrainDeadline } from './drain-time.ts';
import { editable } from './editable.ts';
import { fixLabels } from './labels.ts';
import { proxyConfigOfLifecycle, respectPodExitOnZero, setLifecycle } from './lifecycle.ts';
import type { ProxyLifecycle } from './lifecycle-options.ts';
import { type Mesh, proxyConfigOf, withLayers, withProxyConfig } from './mesh.ts';
import { orderContainers } from './order.ts';
import { applyOverrides, applyProxyUser } from './overrides.ts';
import type { Injected, InjectRequest } from './params.ts';
import { podWarnings } from './pod-warnings.ts';
import { annotationsOf, type Overrides, savedOverrides, strippedPod } from './previous-injection.ts';
import { rewriteProbes } from './probes.ts';
import { addSecurePort, mergePrometheus, prometheusPort } from './prometheus.ts';
import { chosenTemplates, isNative, render } from './render.ts';
import { normalize } from './schema/normalize.ts';
import { podType, wholePod } from './schema/schema.ts';
import { checkSize } from './size.ts';
import { keepSavedApplications, undoInjection } from './undo-injection.ts';

/**
 * Returns the injected pod. The request's pod is not changed, but the result shares parts with it.
 * @throws InjectError if the pod cannot be injected
 */
export function inject(request: InjectRequest): Injected {
  checkSize(request.pod, chosenTemplates(request, request.pod).length);
  const before = editable(normalize(wholePod(), request.pod, ''));
  if (request.namespace !== '') objectAt(before, 'metadata')['namespace'] ??= request.namespace;
  const original = request.compat === 'fairway' ? originalOf(before, request) : before;
  const { context, pod: merged, template } = renderFor(request, original);
  const { mesh, overrides } = context;
  const pod = editable(applyOverrides(merged, { original, template, saved: overrides }));
  applyProxyUser(pod, original, isTproxy(pod, proxyConfigOf(mesh)));
  const warnings = [...dnsWarning(original), ...finish(context, { pod, original, template })];
  normalizeProxy(pod);
  if (original !== before) keepSavedApplications(before, pod);
  return { before, pod, warnings };
}

function originalOf(pod: JsonObject, request: InjectRequest): JsonObject {
  const templateOf = (undone: JsonObject) => renderFor(request, toClassicProxy(undone, request)).template;
  return toClassicProxy(undoInjection(pod, statusPortOf(request.config.mesh), templateOf), request);
}

function renderFor(request: InjectRequest, pod: JsonObject) {
  checkAnnotations(annotationsOf(pod) as Record<string, string>);
  const context = contextOf(request, pod);
  const stripped = withStatusPort(strippedPod(pod, statusPortOf(request.config.mesh), context.overrides), context);
  return { context, ...render({ request: context.request, mesh: context.mesh, pod, stripped }) };
}

function statusPortOf(mesh: Mesh): number {
  return Number(proxyConfigOf(mesh)['statusPort'] ?? 0);
}

const statusPortKey = 'status.sidecar.istio.io/port';

/** The agent follows the pod's ProxyConfig too, which Istio's injector ignores. */
function agentPort(pod: JsonObject, { request, mesh, isFairway }: Context): number {
  return Number(textAt(annotationsOf(pod), statusPortKey) ?? statusPortOf(isFairway ? mesh : request.config.mesh));
}

/** The pod for templates, which exclude the agent's port from interception only if it is in the annotation or in their values. */
function withStatusPort(pod: JsonObject, context: Context): JsonObject {
  const port = agentPort(pod, context);
  const isUsual = port === proxyDefaults['statusPort'] && port === statusPortOf(context.request.config.mesh);
  if (isUsual || !context.isFairway) return pod;
  const annotations = { [statusPortKey]: String(port), ...annotationsOf(pod) };
  return { ...pod, metadata: { ...objectAt(pod, 'metadata'), annotations } };
}

/** Without native sidecars, moves the user's own proxy from the init containers to the containers. */
function toClassicProxy(pod: JsonObject, request: InjectRequest): JsonObject {
  if (isNative(request, pod) || findContainer(pod, 'containers', proxyName) !== undefined) return pod;
  const proxy = findContainer(pod, 'initContainers', proxyName);
  if (proxy === undefined) return pod;
  const { restartPolicy: _native, ...classic } = proxy;
  const others = (list: 'containers' | 'initContainers') => containersOf(pod, list).filter((each) => each !== proxy);
  const spec = { ...objectAt(pod, 'spec'), containers: [...others('containers'), classic] };
  const rest = others('initContainers');
  return { ...pod, spec: rest.length > 0 ? { ...spec, initContainers: rest } : without(spec, 'initContainers') };
}

function without(object: JsonObject, key: string): JsonObject {
  const { [key]: _gone, ...rest } = object;
  return rest;
}

/** Converts the proxy container, which was changed after merging, to canonical form, like the rest of the pod. */
function normalizeProxy(pod: JsonObject): void {
  for (const list of ['containers', 'initContainers'] as const) {
    const containers = containersOf(pod, list);
    if (!containers.some((each) => nameOf(each) === proxyName)) continue;
    setContainers(
      pod,
      list,
      containers.map((each) => (nameOf(each) === proxyName ? normalize(podType('Container'), each, proxyName) : each)),
    );
  }
  const metadata = objectAt(pod, 'metadata');
  if (Object.keys(objectAt(metadata, 'labels')).length === 0) delete metadata['labels'];
}

/** The request with everything that is decided before rendering. */
interface Context {
  readonly request: InjectRequest;
  readonly mesh: Mesh;
  /** The user's own containers, which a previous injection saved. */
  readonly overrides: Overrides;
  /** Whether to apply the fixes in docs/reference/istio-differences.md. */
  readonly isFairway: boolean;
  readonly isNative: boolean;
  readonly holdsApplication: boolean;
}

function contextOf(original: InjectRequest, pod: JsonObject): Context {
  const isFairway = original.compat === 'fairway';
  const request = withProxyEnv(isFairway ? withGeneratedName(original, pod) : original, pod);
  const annotation = textAt(annotationsOf(pod), 'proxy.istio.io/config');
  const mesh = isFairway
    ? fairwayMesh(request, annotation)
    : withLayers(request.config.mesh, annotation, request.layers);
  const native = isNative(request, pod);
  return {
    request: isFairway ? { ...request, nativeSidecars: native } : request,
    mesh,
    overrides: savedOverrides(pod),
    isFairway,
    isNative: native,
    holdsApplication: isFairway ? holdsFairway(request, mesh, annotation) : holdsIstio(request, mesh),
  };
}

/** The mesh with the drain settings of fairway.yml, which the pod's annotation and ProxyConfig resources override. */
function fairwayMesh({ config, lifecycle = {}, layers }: InjectRequest, annotation: string | undefined): Mesh {
  const meshWith = (options: ProxyLifecycle): Mesh =>
    withLayers(withProxyConfig(config.mesh, proxyConfigOfLifecycle(options)), annotation, layers);
  const mesh = meshWith(lifecycle);
  const effective = respectPodExitOnZero(lifecycle, proxyConfigOf(mesh));
  return effective === lifecycle ? mesh : meshWith(effective);
}

/** Uses the prefix of a generated name for a pod that has no name yet. */
function withGeneratedName(request: InjectRequest, pod: JsonObject): InjectRequest {
  const prefix = textAt(objectAt(pod, 'metadata'), 'generateName')?.replace(/-$/, '') ?? '';
  return request.owner.name === '' ? { ...request, owner: { ...request.owner, name: prefix } } : request;
}

/**
 * Sets cluster and network. The webhook's URL overrides the Helm values, and the pod's label overrides both for the
 * network.
 */
function withProxyEnv(request: InjectRequest, pod: JsonObject): InjectRequest {
  const { values } = request.config;
  const cluster =
    request.proxyEnv['ISTIO_META_CLUSTER_ID'] || valueAt<JsonValue>(values, ['global', 'multiCluster', 'clusterName']);
  const label = textAt(objectAt(objectAt(pod, 'metadata'), 'labels'), 'topology.istio.io/network');
  const network =
    label ?? (request.proxyEnv['ISTIO_META_NETWORK'] || valueAt<JsonValue>(values, ['global', 'network']));
  return {
    ...request,
    proxyEnv: {
      ...request.proxyEnv,
      ...(typeof cluster === 'string' && cluster !== '' ? { ISTIO_META_CLUSTER_ID: cluster } : {}),
      ...(typeof network === 'string' && network !== '' ? { ISTIO_META_NETWORK: network } : {}),
    },
  };
}

function holdsIstio({ config }: InjectRequest, mesh: Mesh): boolean {
  const values = valueAt<JsonValue>(config.values, ['global', 'proxy', 'holdApplicationUntilProxyStarts']);
  return proxyConfigOf(mesh)['holdApplicationUntilProxyStarts'] === true || values === true;
}

/** The pod's annotation, else fairway.yml, else Istio's configuration. */
function holdsFairway(request: InjectRequest, mesh: Mesh, annotation: string | undefined): boolean {
  if (
    annotation !== undefined &&
    /holdApplicationUntilProxyStarts|hold_application_until_proxy_starts/.test(annotation)
  ) {
    return proxyConfigOf(mesh)['holdApplicationUntilProxyStarts'] === true;
  }
  return request.lifecycle?.hold ?? holdsIstio(request, mesh);
}

function dnsWarning(pod: JsonObject): readonly string[] {
  const policy = textAt(objectAt(pod, 'spec'), 'dnsPolicy') ?? '';
  if (policy === '' || policy === 'ClusterFirst') return [];
  return [`dnsPolicy is ${policy}, not ClusterFirst: the proxy may not find its control plane`];
}

function isTproxy(pod: JsonObject, proxyConfig: JsonObject): boolean {
  return (
    proxyConfig['interceptionMode'] === 'TPROXY' || annotationsOf(pod)['sidecar.istio.io/interceptionMode'] === 'TPROXY'
  );
}

interface Stage {
  readonly pod: JsonObject;
  readonly original: JsonObject;
  readonly template: JsonObject;
}

function finish(context: Context, stage: Stage): readonly string[] {
  const { pod, original, template } = stage;
  const { request } = context;
  const metadata = objectAt(pod, 'metadata');
  metadata['annotations'] ??= {};
  metadata['labels'] ??= {};
  overwriteEnv(pod, request.proxyEnv);
  mergeMetrics(pod, context);
  addSecurePort(pod);
  const warnings = [...rewrite(context, pod, original)];
  if (context.isFairway) warnings.push(...applyFixes(context, stage));
  setMetadata(request, pod, context.isFairway ? withoutUserVolumes(stage) : template);
  orderContainers(pod, context.holdsApplication);
  return warnings;
}

/** Istio's injector names the port of the mesh, also if the pod's agent has another one, or none. */
function mergeMetrics(pod: JsonObject, context: Context): void {
  const { mesh } = context.request.config;
  // `mergePrometheus` would reject the port of the mesh as reserved.
  if (prometheusPort(annotationsOf(pod)) === String(statusPortOf(mesh))) return;
  const port = context.isFairway ? agentPort(pod, context) : statusPortOf(mesh);
  if (port !== 0) mergePrometheus(pod, mesh.config, port);
}

function rewrite(context: Context, pod: JsonObject, original: JsonObject): readonly string[] {
  const { request } = context;
  const annotations = annotationsOf(pod);
  const annotation = parseGoBool(textAt(annotations, 'sidecar.istio.io/rewriteAppHTTPProbers') ?? '');
  if (
    !(
      annotation ??
      valueAt<JsonValue>(request.config.values, ['sidecarInjectorWebhook', 'rewriteAppHTTPProbe']) === true
    )
  )
    return [];
  const meshPort = statusPortOf(request.config.mesh);
  return rewriteProbes(pod, {
    meshPort,
    statusPort: agentPort(pod, context),
    isReinjected: annotationsOf(original)[injectionStatusKey] !== undefined,
    compat: request.compat,
  });
}

/** Applies what Fairway does differently from Istio or in addition to it. */
function applyFixes(context: Context, { pod, original, template }: Stage): readonly string[] {
  const { request } = context;
  fixLabels(pod, template);
  dropSecondSources(pod);
  const annotations = annotationsOf(pod);
  const statusPort = agentPort(pod, context);
  const isSidecar = findContainer(template, 'initContainers', proxyName) !== undefined;
  const warnings = setLifecycle(pod, {
    options: request.lifecycle ?? {},
    native: context.isNative && isSidecar,
    holds: context.holdsApplication,
    statusPort,
    annotations,
    template,
    userProxy: findProxy(original),
  });
  setDrainDeadline(pod);
  return [...warnings, ...podWarnings(pod)];
}

/** A volume can have only one source. Another one, such as the CSI driver of SPIRE, replaces the template's emptyDir. */
function dropSecondSources(pod: JsonObject): void {
  for (const volume of objectsAt(objectAt(pod, 'spec'), 'volumes'))
    if (Object.entries(volume).some(([key, value]) => key !== 'name' && key !== 'emptyDir' && value !== null))
      delete volume['emptyDir'];
}

/** Sets cluster and network at the end of the proxy's environment, in order, and replaces values from the templates. */
function overwriteEnv(pod: JsonObject, env: Readonly<Record<string, string>>): void {
  const proxy = findProxy(pod);
  const names = Object.keys(env).sort();
  if (proxy === undefined || names.length === 0) return;
  proxy['env'] = objectsAt(proxy, 'env').filter((each) => !names.includes(nameOf(each)));
  for (const name of names) addEnv(proxy, name, env[name] ?? '');
}

/** The template without the volumes that have fields of the user, because the next injection removes all that the status lists. */
function withoutUserVolumes({ pod, original, template }: Stage): JsonObject {
  const volumesOf = (each: JsonObject) => objectsAt(objectAt(each, 'spec'), 'volumes');
  const own = new Set(volumesOf(original).map(nameOf));
  const volumes = volumesOf(template).filter(
    (volume) => !own.has(nameOf(volume)) || volumesOf(pod).some((merged) => sameJson(merged, volume)),
  );
  return { spec: { ...objectAt(template, 'spec'), volumes } };
}

function setMetadata(request: InjectRequest, pod: JsonObject, template: JsonObject): void {
  const network = request.proxyEnv['ISTIO_META_NETWORK'];
  if (network !== undefined) objectAt(objectAt(pod, 'metadata'), 'labels')['topology.istio.io/network'] = network;
  const annotations = annotationsOf(pod);
  annotations[injectionStatusKey] = statusText(template, request.revision);
  Object.assign(annotations, request.injectedAnnotations ?? request.config.injectedAnnotations);
}

/** The names of what the templates added, for the next injection. */
function statusText(template: JsonObject, revision: string): string {
  const spec = objectAt(template, 'spec');
  const names = (key: string) => {
    const list = objectsAt(spec, key).map((item) => nameOf(item));
    return list.length === 0 ? null : list;
  };
  return marshalJson({
    initContainers: names('initContainers'),
    containers: names('containers'),
    volumes: names('volumes'),
    imagePullSecrets: names('imagePullSecrets'),
    revision: revision === '' ? 'default' : revision,
  });
}
