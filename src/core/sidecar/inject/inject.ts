// Injects the proxy into a pod (istio/istio pkg/kube/inject/webhook.go): reverts a previous injection, merges the
// templates and the user's own proxy container, and sets metrics, probes, hooks, the status annotation and the order of
// containers.

import { type JsonObject, nameOf, objectAt, textAt } from '../../std/json.ts';
import { checkAnnotations } from './annotations.ts';
import { containersOf, findContainer, proxyName, setContainers } from './container.ts';
import { contextOf, statusPortOf, withStatusPort } from './context.ts';
import { editable } from './editable.ts';
import { finish } from './finish.ts';
import { istioVersionOf } from './image.ts';
import { proxyConfigOf } from './mesh.ts';
import { applyOverrides, applyProxyUser } from './overrides.ts';
import type { Injected, InjectRequest } from './params.ts';
import { annotationsOf, strippedPod } from './previous-injection.ts';
import { chosenTemplates, isNative, render } from './render.ts';
import { normalize } from './schema/normalize.ts';
import { podType, wholePod } from './schema/schema.ts';
import { checkContainers, checkSize } from './size.ts';
import { keepSavedApplications, keptRulesWarning, undoInjection } from './undo-injection.ts';

/**
 * Returns the injected pod. The request's pod is not changed, but the result shares parts with it, and frozen parts with other results.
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
  // Annotations can add containers and set images.
  checkContainers(pod);
  applyProxyUser(pod, original, isTproxy(pod, proxyConfigOf(mesh)));
  const warnings = [
    ...dnsWarning(original),
    ...keptRulesWarning(before, request.revision),
    ...finish(context, { pod, original, template }),
  ];
  normalizeProxy(pod);
  if (original !== before) keepSavedApplications(before, pod);
  return { before, pod, warnings };
}

function originalOf(pod: JsonObject, request: InjectRequest): JsonObject {
  const templateOf = (undone: JsonObject) => renderFor(request, toClassicProxy(undone, request)).template;
  return toClassicProxy(undoInjection(pod, statusPortOf(request.config.mesh), templateOf), request);
}

function renderFor(request: InjectRequest, pod: JsonObject) {
  checkAnnotations(annotationsOf(pod) as Record<string, string>, istioVersionOf(request));
  const context = contextOf(request, pod);
  const stripped = withStatusPort(strippedPod(pod, statusPortOf(request.config.mesh), context.overrides), context);
  return { context, ...render({ request: context.request, mesh: context.mesh, pod, stripped }) };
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
