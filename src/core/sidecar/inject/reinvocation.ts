// The API server calls the injector again if a later webhook has changed the pod, but most webhooks are called only once. So the second
// injection must keep their changes to the injected containers, such as the image of a registry mirror or the credentials of a cloud.
import { asObject, type JsonObject, nameOf, objectAt, objectsAt, valueAt } from '../../std/json.ts';
import { injectionStatusKey } from '../../workload/index.ts';
import { containersOf, findContainer } from './container.ts';
import type { Injected } from './params.ts';
import { annotationsOf, previousStatus } from './previous-injection.ts';

/** Fields that other webhooks replace, with the annotations by which they can set them instead. */
const replaced = {
  image: /^sidecar\.istio\.io\/proxyImage/,
  resources: /^sidecar\.istio\.io\/proxy(?:CPU|Memory)/,
};

/** Changes `pod` if the same revision has injected `before` during this request. A proxy from a manifest or a backup may be outdated. */
export function keepWebhookChanges({ before, pod }: Injected, managedFields: readonly JsonObject[]): void {
  const status = previousStatus(before);
  if (status === undefined || status.revision !== previousStatus(pod)?.revision) return;
  const added = addedAnnotations(before, managedFields);
  if (!added.includes(injectionStatusKey)) return;
  for (const list of ['containers', 'initContainers'] as const)
    for (const container of containersOf(pod, list).filter((each) => status[list].includes(nameOf(each)))) {
      const changed = findContainer(before, list, nameOf(container)) ?? {};
      Object.assign(container, withAdditions({ container, changed }), replacedFields(changed, added));
    }
}

/** The annotations from webhooks. The API server records the client's fields in managedFields before it calls them. */
function addedAnnotations(pod: JsonObject, managedFields: readonly JsonObject[]): readonly string[] {
  if (managedFields.length === 0) return [];
  const path = ['fieldsV1', 'f:metadata', 'f:annotations'];
  const sent = new Set(managedFields.flatMap((entry) => Object.keys(asObject(valueAt(entry, path)))));
  return Object.keys(annotationsOf(pod)).filter((key) => !sent.has(`f:${key}`));
}

function withAdditions({ container, changed }: Readonly<Record<'container' | 'changed', JsonObject>>): JsonObject {
  const merged = { ...changed, ...container };
  for (const [list, key] of Object.entries({ env: 'name', volumeMounts: 'mountPath' })) {
    const own = objectsAt(container, list);
    const keys = new Set(own.map((item) => item[key]));
    if (list in merged) merged[list] = [...own, ...objectsAt(changed, list).filter((item) => !keys.has(item[key]))];
  }
  if ('securityContext' in merged)
    merged['securityContext'] = { ...objectAt(changed, 'securityContext'), ...objectAt(container, 'securityContext') };
  return merged;
}

function replacedFields(changed: JsonObject, annotations: readonly string[]): JsonObject {
  const fields: JsonObject = {};
  for (const [field, setting] of Object.entries(replaced))
    if (changed[field] !== undefined && !annotations.some((key) => setting.test(key))) fields[field] = changed[field];
  return fields;
}
