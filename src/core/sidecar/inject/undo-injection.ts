// Reverts a previous injection: removes the injected containers and volumes, and restores the user's own containers,
// probes and metrics. So a second injection, even with another revision, gives the same result as the first.

import { clone, type JsonObject, nameOf, objectAt, objectsAt, parseObject, textAt } from '../../std/json.ts';
import { injectionStatusKey, overridesKey, probersVariable, revisionName } from '../../workload/index.ts';
import {
  type ContainerList,
  containersOf,
  coreDumpName,
  findProxy,
  initName,
  proxyName,
  setContainers,
  validationName,
} from './container.ts';
import { annotationsOf, type Overrides, previousStatus, type Status, savedOverrides } from './previous-injection.ts';
import { restoreProbes } from './probes.ts';
import { restorePrometheus } from './prometheus.ts';
import { normalize } from './schema/normalize.ts';
import { wholePod } from './schema/schema.ts';

const lists: readonly ContainerList[] = ['containers', 'initContainers'];

/**
 * Returns the pod before its injection, or the pod itself if it was not injected. A container of the application that a template such as
 * `grpc-agent` has only extended stays as it is, because its owner may have changed it since then.
 * @param render returns the result of the templates for a pod. A container for which it has an image is not the application's
 */
export function undoInjection(
  pod: JsonObject,
  statusPort: number,
  render: (pod: JsonObject) => JsonObject,
): JsonObject {
  const status = previousStatus(pod);
  if (status === undefined) return pod;
  const kept = new Set(Object.values(savedOverrides(pod)).flat().filter(mayBeApplication).map(nameOf));
  const undone = undo(pod, { status, statusPort, kept });
  if (kept.size === 0) return undone;
  const template = render(undone);
  const own = lists.flatMap((list) => containersOf(template, list)).filter(({ image }) => image !== undefined);
  return undo(pod, { status, statusPort, kept: kept.difference(new Set(own.map(nameOf))) });
}

interface Undoing {
  readonly status: Status;
  readonly statusPort: number;
  /** The names of the containers that stay as they are. */
  readonly kept: ReadonlySet<string>;
}

function undo(pod: JsonObject, { status, statusPort, kept }: Undoing): JsonObject {
  const proxy = findProxy(pod) ?? {};
  const result = clone(pod);
  const annotations = annotationsOf(result);
  restorePrometheus(annotations, variableOf(proxy, 'ISTIO_PROMETHEUS_ANNOTATIONS'), statusPort);
  const injected = new Set([...status.containers, ...status.initContainers, proxyName]).difference(kept);
  for (const list of lists)
    setContainers(
      result,
      list,
      containersOf(result, list).filter((each) => !injected.has(nameOf(each))),
    );
  const table = parseObject(variableOf(proxy, probersVariable)) ?? {};
  for (const list of lists) for (const container of containersOf(result, list)) restoreProbes(container, table);
  restoreOverrides(savedOverrides(pod), result, kept);
  dropVolumes(result, new Set(status.volumes));
  delete annotations[injectionStatusKey];
  delete annotations[overridesKey];
  return normalize(wholePod(), result, '');
}

/** The application's containers now have the template's additions. Saving them again would make a second injection differ from the first. */
export function keepSavedApplications(before: JsonObject, pod: JsonObject): void {
  const [old, now] = [before, pod].map((each) => Object.values(savedOverrides(each)).flat());
  const isSame = old?.map(nameOf).join() === now?.map(nameOf).join();
  if (isSame && old?.some(mayBeApplication) === true)
    annotationsOf(pod)[overridesKey] = annotationsOf(before)[overridesKey] ?? '';
}

/** With Istio's CNI plugin, the template writes the traffic rules of its revision as annotations. These look like the owner's. */
export function keptRulesWarning(pod: JsonObject, revision: string): readonly string[] {
  const status = previousStatus(pod);
  const first = revisionName(status?.revision ?? '');
  if (status?.initContainers.includes(validationName) !== true || first === revisionName(revision)) return [];
  return [
    `the annotations traffic.sidecar.istio.io/* stay from the injection by ${first}; if the revisions have other traffic rules, inject the original manifest`,
  ];
}

function mayBeApplication(saved: JsonObject): boolean {
  const image = textAt(saved, 'image') ?? '';
  return (
    image !== '' && image !== 'auto' && ![proxyName, initName, validationName, coreDumpName].includes(nameOf(saved))
  );
}

function variableOf(container: JsonObject, name: string): string {
  const variable = objectsAt(container, 'env').find((each) => nameOf(each) === name);
  return textAt(variable ?? {}, 'value') ?? '';
}

/** Restores the user's own containers. The proxy goes to `containers`, even if it was injected as a native sidecar. */
function restoreOverrides(saved: Overrides, result: JsonObject, kept: ReadonlySet<string>): void {
  for (const list of lists) {
    const restored = saved[list].filter((each) => !kept.has(nameOf(each)));
    const byTarget = Map.groupBy(restored, (each) => (nameOf(each) === proxyName ? 'containers' : list));
    for (const [target, containers] of byTarget) {
      const own = new Map(containers.map((each) => [nameOf(each), withoutLostToken(each, result)]));
      const others = containersOf(result, target).filter((each) => !own.has(nameOf(each)));
      setContainers(result, target, [...others, ...clone([...own.values()])]);
    }
  }
}

/** Backup tools remove the volume with the service account's token and its mounts, but not a mount that is saved in the annotation. */
function withoutLostToken(container: JsonObject, pod: JsonObject): JsonObject {
  const mounts = objectsAt(container, 'volumeMounts');
  const token = mounts.map(nameOf).find((name) => name.startsWith('kube-api-access-'));
  if (token === undefined || objectsAt(objectAt(pod, 'spec'), 'volumes').map(nameOf).includes(token)) return container;
  return { ...container, volumeMounts: mounts.filter((each) => nameOf(each) !== token) };
}

/** Removes the injected volumes that the user's containers do not mount. */
function dropVolumes(pod: JsonObject, names: ReadonlySet<string>): void {
  const spec = objectAt(pod, 'spec');
  const mounts = lists
    .flatMap((list) => containersOf(pod, list))
    .flatMap((container) => objectsAt(container, 'volumeMounts'));
  const used = new Set(mounts.map(nameOf));
  const kept = objectsAt(spec, 'volumes').filter((volume) => used.has(nameOf(volume)) || !names.has(nameOf(volume)));
  if (kept.length > 0) spec['volumes'] = kept;
  else delete spec['volumes'];
}
