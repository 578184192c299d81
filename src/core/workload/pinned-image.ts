// The proxy image that a pod names itself. The injector of each revision uses it, so a new revision changes only the control plane.
import { maxAnnotationBytes } from '../std/annotation-limit.ts';
import { detachText } from '../std/detach.ts';
import { asList, asObject, type JsonValue, parseObject, textAt, valueAt } from '../std/json.ts';
import { probersVariable, startsForwardingHooks, supports, unsupportedProbers } from './agent-version.ts';
import { injectionStatusKey } from './labels.ts';
import { findContainerPath, ownProxyPath, proxyName, type Reader, rewritesHandlers } from './own-proxy.ts';

/** The annotation in which an injector saves the pod's own containers. */
export const overridesKey = 'proxy.istio.io/overrides';

/** The image of the pod's own container istio-proxy, else that of its annotation. `at` reads the pod's values by their path. */
export function pinnedImage(at: Reader): string | undefined {
  const annotation = (key: string) => at(['metadata', 'annotations', key]);
  const isInjected = annotation(injectionStatusKey) !== undefined;
  const own = isInjected ? savedImage(annotation(overridesKey)) : containerImage(at);
  return [own, annotation('sidecar.istio.io/proxyImage')].find(isImage);
}

/** Whether the pod names a proxy image whose agent exits if istiod sends the pod's HTTP or TCP hooks through it. */
export function hasOutdatedAgent(at: Reader): boolean {
  if (!mayHaveOutdatedAgent(at)) return false;
  const hasHook = (name: unknown, path: readonly string[]): boolean =>
    name !== proxyName && forwardedHooks.some((hook) => at([...path, 'lifecycle', ...hook]) !== undefined);
  return findContainerPath(at, hasHook) !== undefined;
}

/** Whether the pod names a proxy image whose agent would exit if the pod had HTTP or TCP hooks. */
export function mayHaveOutdatedAgent(at: Reader): boolean {
  const image = pinnedImage(at);
  return image !== undefined && !supports({ image }, 'lifecycleHook', 'istio') && rewritesHandlers(at);
}

/** Whether a pod starts with an istiod of the version `from`, but not with one of `to`. */
export function breaksAgent(at: Reader, versions: Parameters<typeof startsForwardingHooks>[0]): boolean {
  return startsForwardingHooks(versions) && hasOutdatedAgent(at);
}

/** Why a pod's agent would not start after its istiod changes from the version `from` to `to`; undefined if it would start. */
export function brokenAgentReason(
  at: Reader,
  versions: Parameters<typeof startsForwardingHooks>[0],
): string | undefined {
  if (breaksAgent(at, versions)) return brokenAgentText;
  return keepsUnsupportedProbers(at, versions.to) ? unsupportedProbersText : undefined;
}

/** Whether a pod template contains a proxy that forwards hooks, which the agent of Istio 1.24 does not support. */
export function forwardsHooks(at: Reader): boolean {
  return keepsUnsupportedProbers(at, '1.24.0');
}

/** A proxy that was injected in a file keeps its list of hooks and probes, because istiod changes only its image. An older agent may not support that list. */
function keepsUnsupportedProbers(at: Reader, version: string | undefined): boolean {
  const proxy = { image: `proxyv2:${version}` };
  const path = version === undefined || supports(proxy, 'lifecycleHook', 'istio') ? undefined : ownProxyPath(at);
  if (path === undefined || pinnedImage(at) !== undefined) return false;
  const variable = asList(at([...path, 'env']))
    .map(asObject)
    .find(({ name }) => name === probersVariable);
  return unsupportedProbers(proxy, textAt(variable ?? {}, 'value')).length > 0;
}

const unsupportedProbersText =
  'its injected proxy forwards hooks or probes that the agent of that revision does not support; inject its manifest again';

const forwardedHooks = ['postStart', 'preStop'].flatMap((hook) => ['httpGet', 'tcpSocket'].map((kind) => [hook, kind]));

/** The words for `hasOutdatedAgent`. */
export const brokenAgentText =
  'istiod 1.25 rewrites HTTP and TCP hooks, and the older agent in the pinned proxy image then exits';

const longestImage = 1000;

/** `pinnedImage` of a pod or template. A long name is cut, so that a program can keep the result for many objects. */
export function pinnedImageOf(pod: object): string | undefined {
  const image = pinnedImage((path) => valueAt(pod as JsonValue, path));
  return image && detachText(image.slice(0, longestImage));
}

/** The API server rejects a longer annotation, but only after its webhooks. */
function savedImage(annotation: unknown): unknown {
  if (typeof annotation !== 'string' || annotation.length > maxAnnotationBytes) return undefined;
  return pinnedImageOf({ spec: parseObject(annotation) });
}

function containerImage(at: Reader): unknown {
  const path = ownProxyPath(at);
  return path && at([...path, 'image']);
}

function isImage(value: unknown): value is string {
  return typeof value === 'string' && value !== '' && value !== 'auto';
}
