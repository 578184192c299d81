// The API server calls the injector again if a later webhook has changed the pod, but most webhooks are called only once. So the second
// injection must keep their changes to the injected containers, such as the image of a registry mirror or the credentials of a cloud.
import { asObject, clone, type JsonObject, nameOf, objectAt, objectsAt, sameJson, valueAt } from '../../std/json.ts';
import { injectionStatusKey, overridesKey } from '../../workload/index.ts';
import { containersOf, findContainer, findProxy, moveTo, proxyName } from './container.ts';
import type { Injected } from './params.ts';
import { annotationsOf, previousStatus } from './previous-injection.ts';

/** Fields that other webhooks replace, with the annotations by which they can set them instead. */
const replaced = {
  image: /^sidecar\.istio\.io\/proxyImage/,
  resources: /^sidecar\.istio\.io\/proxy(?:CPU|Memory)/,
};

/** The annotations by which other webhooks can set volumes. */
const volumeSettings = /^(?:inject\.istio\.io\/templates|sidecar\.istio\.io\/(?:userVolume|bootstrapOverride))$/;

/**
 * Changes `pod` if the same revision has injected `before` during this request. A proxy from a manifest or a backup may be outdated.
 * @param inject injects another pod in the same way
 */
export function keepWebhookChanges(
  { before, pod }: Injected,
  managedFields: readonly JsonObject[],
  inject: (pod: JsonObject) => Injected,
): void {
  const status = previousStatus(before);
  if (status === undefined || status.revision !== previousStatus(pod)?.revision) return;
  const added = addedAnnotations(before, managedFields);
  if (!added.includes(injectionStatusKey)) return;
  const injected = [...status.containers, ...status.initContainers];
  const reset = overridesKey in annotationsOf(before) ? inject(withoutOverrides(before)).pod : {};
  for (const list of ['containers', 'initContainers'] as const)
    for (const container of containersOf(pod, list).filter((each) => injected.includes(nameOf(each)))) {
      const changed = findContainer(before, list, nameOf(container)) ?? proxyOfOtherKind(before, nameOf(container));
      Object.assign(
        container,
        withAdditions({ container, changed }),
        replacedFields({ changed, reset: findContainer(reset, list, nameOf(container)) ?? {} }, added),
      );
    }
  if (!added.some((key) => volumeSettings.test(key))) keepVolumes({ before, pod });
  keepFirst({ before, pod });
}

/** istiod injects the pod again if both injectors are on, and resets what the pod itself has set for its proxy. That change must not be kept. */
function withoutOverrides(pod: JsonObject): JsonObject {
  const copy = clone(pod);
  delete annotationsOf(copy)[overridesKey];
  return copy;
}

/** A webhook has chosen another kind of sidecar, so the fields that depend on the kind are left out. */
function proxyOfOtherKind(before: JsonObject, name: string): JsonObject {
  const { restartPolicy: _policy, lifecycle: _hooks, ...rest } = findProxy(before) ?? {};
  return name === proxyName ? rest : {};
}

function keepVolumes({ before, pod }: Pick<Injected, 'before' | 'pod'>): void {
  const changed = new Map(objectsAt(objectAt(before, 'spec'), 'volumes').map((each) => [nameOf(each), each]));
  const spec = objectAt(pod, 'spec');
  if ('volumes' in spec) spec['volumes'] = objectsAt(spec, 'volumes').map((each) => changed.get(nameOf(each)) ?? each);
}

/** A native proxy may need the init containers that a webhook put before it: they copy a wrapper, or fetch certificates. */
function keepFirst({ before, pod }: Pick<Injected, 'before' | 'pod'>): void {
  if (findContainer(pod, 'initContainers', proxyName) === undefined) return;
  const names = containersOf(before, 'initContainers').map(nameOf);
  const first = names.slice(0, names.indexOf(proxyName) + 1);
  for (const name of first.toReversed()) moveTo(pod, 'initContainers', name, 'first');
  for (const name of first.slice(0, -1))
    keepStart(findContainer(pod, 'initContainers', name) ?? {}, findContainer(before, 'initContainers', name) ?? {});
}

/** The proxy starts only after an earlier sidecar's startup probe and postStart hook, so it cannot forward them. */
function keepStart(container: JsonObject, { startupProbe, lifecycle }: JsonObject): void {
  const { postStart } = asObject(lifecycle);
  if (startupProbe !== undefined) container['startupProbe'] = startupProbe;
  if (postStart !== undefined) objectAt(container, 'lifecycle')['postStart'] = postStart;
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
  for (const field of ['securityContext', 'lifecycle'])
    if (field in merged) merged[field] = { ...objectAt(changed, field), ...objectAt(container, field) };
  // A wrapper, such as one that loads secrets, has the original command in its arguments.
  const { command, args = [] } = changed;
  return command === undefined || sameJson(command, container['command']) ? merged : { ...merged, command, args };
}

function replacedFields(
  { changed, reset }: Readonly<Record<'changed' | 'reset', JsonObject>>,
  annotations: readonly string[],
): JsonObject {
  const fields: JsonObject = {};
  for (const [field, setting] of Object.entries(replaced))
    if (
      changed[field] !== undefined &&
      !sameJson(changed[field], reset[field]) &&
      !annotations.some((key) => setting.test(key))
    )
      fields[field] = changed[field];
  return fields;
}
