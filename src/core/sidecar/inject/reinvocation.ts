// The API server calls the injector again if a later webhook has changed the pod, but most webhooks are called only once. So the second
// injection must keep their changes to the injected containers, such as the image of a registry mirror or the credentials of a cloud.
import { asObject, clone, type JsonObject, nameOf, objectAt, objectsAt, sameJson, textAt } from '../../std/json.ts';
import { resourceAnnotationPattern } from '../../std/proxy-resources.ts';
import { parseQuantity } from '../../std/quantity.ts';
import { overridesKey } from '../../workload/index.ts';
import { containersOf, findContainer, findProxy, moveTo, proxyName } from './container.ts';
import type { Injected } from './params.ts';
import { annotationsOf, previousStatus } from './previous-injection.ts';
import { isSecondCall, markForSecondCall, sentAnnotations } from './second-call.ts';

// The annotations by which other webhooks can set the image, the resources and the volumes.
const containerSettings = [/^sidecar\.istio\.io\/proxyImage/, resourceAnnotationPattern];
const volumeSettings = /^(?:inject\.istio\.io\/templates|sidecar\.istio\.io\/(?:userVolume|bootstrapOverride))$/;

/**
 * Changes `pod` if the same revision has injected `before` during this request. A proxy from a manifest or a backup may be outdated.
 * Such a pod is only marked for the second call.
 * @param inject injects another pod in the same way
 */
export function keepWebhookChanges(
  { before, pod }: Injected,
  managedFields: readonly JsonObject[],
  inject: (pod: JsonObject) => Injected,
): void {
  const status = previousStatus(before);
  if (status === undefined || managedFields.length === 0) return;
  const sent = sentAnnotations(managedFields);
  markForSecondCall(pod, sent);
  if (!isSecondCall(before, sent) || status.revision !== previousStatus(pod)?.revision) return;
  const added = Object.keys(annotationsOf(before)).filter((key) => !sent.has(key));
  const injected = [...status.containers, ...status.initContainers];
  const stalePods = staleInputs(before, added).map((each) => inject(each).pod);
  for (const list of ['containers', 'initContainers'] as const)
    for (const container of containersOf(pod, list).filter((each) => injected.includes(nameOf(each)))) {
      const changed = findContainer(before, list, nameOf(container)) ?? proxyOfOtherKind(before, nameOf(container));
      const stale = stalePods.map((each) => findContainer(each, list, nameOf(container)) ?? {});
      Object.assign(container, withAdditions({ container, changed }), replacedFields({ container, changed }, stale));
    }
  if (!added.some((key) => volumeSettings.test(key))) keepVolumes({ before, pod });
  keepFirst({ before, pod });
}

/**
 * Returns copies of the pod without the annotations that an earlier injection may have ignored: those that a webhook added, and the
 * overrides, which istiod ignores if both injectors are on. Injecting a copy shows the stale values that the second call must replace.
 */
function staleInputs(pod: JsonObject, added: readonly string[]): readonly JsonObject[] {
  const settings = added.filter((key) => containerSettings.some((pattern) => pattern.test(key)));
  const groups = [settings, overridesKey in annotationsOf(pod) ? [overridesKey] : []].filter((keys) => keys.length > 0);
  return (groups.length > 1 ? [...groups, groups.flat()] : groups).map((keys) => {
    const copy = clone(pod);
    for (const key of keys) delete annotationsOf(copy)[key];
    return copy;
  });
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

/** The admission plugins LimitRanger and AlwaysPullImages run between both calls, and reject the pod if their changes are gone. */
function replacedFields(
  { container, changed }: Readonly<Record<'container' | 'changed', JsonObject>>,
  stale: readonly JsonObject[],
): JsonObject {
  const { image, imagePullPolicy, resources } = changed;
  const [own, old] = [objectAt(container, 'resources'), asObject(resources)];
  const hasStaleSize = stale.some((each) => hasResourcesOf(each, old));
  return {
    ...(image !== undefined && stale.every((each) => each['image'] !== image) && { image }),
    ...(imagePullPolicy === 'Always' && { imagePullPolicy }),
    ...(resources !== undefined && { resources: hasStaleSize ? mergedResources({ own, old }) : old }),
  };
}

/** `resources` may have further values, such as the defaults of a LimitRange. */
function hasResourcesOf(container: JsonObject, resources: JsonObject): boolean {
  return Object.entries(objectAt(container, 'resources')).every(([kind, values]) =>
    Object.entries(asObject(values)).every(([name, value]) => objectAt(resources, kind)[name] === value),
  );
}

/** Keeps the old values that `own` does not set, unless a request would exceed its limit. */
function mergedResources({ own, old }: Readonly<Record<'own' | 'old', JsonObject>>): JsonObject {
  const merged = (key: string): JsonObject => ({ ...objectAt(old, key), ...objectAt(own, key) });
  const [requests, limits] = [merged('requests'), merged('limits')];
  for (const name of Object.keys(limits)) {
    const [request = 0n, limit = 0n] = [requests, limits].map((each) => parseQuantity(textAt(each, name) ?? ''));
    if (request <= limit) continue;
    if (!(name in objectAt(own, 'limits'))) delete limits[name];
    else if (!(name in objectAt(own, 'requests'))) delete requests[name];
  }
  const filled = Object.entries({ limits, requests }).filter(([, values]) => Object.keys(values).length > 0);
  return { ...own, ...Object.fromEntries(filled) };
}
