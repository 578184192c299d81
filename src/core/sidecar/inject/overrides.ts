// Applies the user's own istio-proxy or istio-init container on top of the injected one (istio/istio
// pkg/kube/inject/webhook.go). It is saved in an annotation for the next injection, and its user id is set in the init
// container's arguments.

import { encode } from '../../formats/gotypes/index.ts';
import { maxAnnotationBytes } from '../../std/annotation-limit.ts';
import { clone, isObject, type JsonObject, marshalJson, nameOf, objectAt, textAt } from '../../std/json.ts';
import { injectionStatusKey, overridesKey } from '../../workload/index.ts';
import { type ContainerList, containersOf, findContainer, findProxy, initName, validationName } from './container.ts';
import { strategicMerge } from './merge.ts';
import { type Overrides, previousStatus } from './previous-injection.ts';
import { normalize } from './schema/normalize.ts';
import { podType, wholePod } from './schema/schema.ts';
import { limitCopy } from './size.ts';

export interface Layers {
  /** The pod before injection. */
  readonly original: JsonObject;
  /** The result of the templates alone. */
  readonly template: JsonObject;
  /** Containers that a previous injection saved. */
  readonly saved: Overrides;
}

/** Returns the pod with the user's fields in the injected containers. */
export function applyOverrides(pod: JsonObject, layers: Layers): JsonObject {
  const injected = previousStatus(layers.original);
  const userContainers: Record<ContainerList, JsonObject[]> = { containers: [], initContainers: [] };
  let result = pod;
  for (const list of ['containers', 'initContainers'] as const) {
    for (const name of new Set(containersOf(layers.template, list).map(nameOf))) {
      if (injected?.[list].includes(name) === true) continue;
      const found = ownContainer(layers, list, name);
      if (found === undefined) continue;
      const overlay = clone(found);
      if (overlay['image'] === 'auto') delete overlay['image'];
      userContainers[list].push(overlay);
      result = overlaid(result, list, overlay);
    }
  }
  if (result !== pod) result = normalize(wholePod(), result, '');
  return hasStatus(layers.original) ? result : withSavedOverrides(result, userContainers);
}

function hasStatus(pod: JsonObject): boolean {
  return textAt(objectAt(objectAt(pod, 'metadata'), 'annotations'), injectionStatusKey) !== undefined;
}

/** The user's container with a name. That of a native sidecar may be in either list. */
function ownContainer({ saved, original }: Layers, list: ContainerList, name: string): JsonObject | undefined {
  const known = saved[list].find((container) => container['name'] === name);
  if (known !== undefined) return known;
  const classic = findContainer(original, 'containers', name);
  return list === 'containers' ? classic : (classic ?? findContainer(original, 'initContainers', name));
}

function overlaid(pod: JsonObject, list: ContainerList, container: JsonObject): JsonObject {
  const patch: JsonObject = { spec: { [list]: [encode(podType('Container'), clone(container))] } };
  return strategicMerge(wholePod(), pod, withoutNulls(patch));
}

/** Removes nulls, which would delete fields: here they mean fields that the user has not set. */
function withoutNulls(value: JsonObject): JsonObject {
  for (const [key, inner] of Object.entries(value)) {
    if (inner === null) delete value[key];
    else if (Array.isArray(inner)) for (const item of inner) if (isObject(item)) withoutNulls(item);
    if (isObject(inner)) withoutNulls(inner);
  }
  return value;
}

function withSavedOverrides(pod: JsonObject, userContainers: Overrides): JsonObject {
  const written: JsonObject = {};
  for (const list of ['containers', 'initContainers'] as const) {
    if (userContainers[list].length > 0)
      written[list] = userContainers[list].map((container) => encode(podType('Container'), container));
  }
  if (Object.keys(written).length === 0) return pod;
  const copy = { of: "the pod's own proxy containers", into: overridesKey, maxBytes: maxAnnotationBytes };
  const metadata = objectAt(pod, 'metadata');
  const annotations = { ...objectAt(metadata, 'annotations'), [overridesKey]: limitCopy(marshalJson(written), copy) };
  return { ...pod, metadata: { ...metadata, annotations } };
}

/** Uses the proxy's custom user id in the init container too. @param tproxy with TPROXY the proxy must run as root */
export function applyProxyUser(pod: JsonObject, original: JsonObject, tproxy: boolean): void {
  const securityContext = objectAt(findProxy(original) ?? {}, 'securityContext');
  const [uid, gid] = [securityContext['runAsUser'], securityContext['runAsGroup']];
  if (uid === undefined && gid === undefined) return;
  const init = findContainer(pod, 'initContainers', initName) ?? findContainer(pod, 'initContainers', validationName);
  if (init === undefined) return;
  const proxy = findProxy(pod);
  if (tproxy && uid !== undefined && proxy !== undefined) setIn(proxy, 'securityContext', { runAsUser: 0 });
  if (!tproxy && init['name'] === validationName) {
    setIn(init, 'securityContext', {
      ...(uid === undefined ? {} : { runAsUser: uid }),
      ...(gid === undefined ? {} : { runAsGroup: gid }),
    });
  }
  if (typeof uid === 'number' && uid !== 0) setUserArgument(init, uid);
}

function setIn(parent: JsonObject, key: string, members: JsonObject): void {
  parent[key] = { ...objectAt(parent, key), ...members };
}

/** Sets the user id whose traffic iptables does not redirect. It must not be 0. */
function setUserArgument(init: JsonObject, uid: number): void {
  const args = init['args'];
  const at = Array.isArray(args) ? args.indexOf('-u') : -1;
  if (!Array.isArray(args) || at < 0 || at + 1 >= args.length) return;
  init['args'] = args.map((arg, i) => (i === at + 1 ? String(uid) : arg));
}
