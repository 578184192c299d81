// Reads what a previous injection left in a pod: the status annotation, and the annotation with the user's own
// containers. Also removes the injected containers, so that templates get the original pod.

import { clone, type JsonObject, nameOf, objectAt, objectsAt, parseObject, textAt } from '../../std/json.ts';
import { injectionStatusKey, overridesKey } from '../../workload/index.ts';
import { type ContainerList, containersOf, setContainers } from './container.ts';
import { InjectError } from './error.ts';
import { clearPrometheus, prometheusPort } from './prometheus.ts';
import { normalize } from './schema/normalize.ts';
import { podType } from './schema/schema.ts';

export interface Status {
  readonly containers: readonly string[];
  readonly initContainers: readonly string[];
  readonly volumes: readonly string[];
  readonly imagePullSecrets: readonly string[];
  readonly revision: string;
}

/** Parses the status annotation; undefined if it is missing or invalid. */
export function previousStatus(pod: JsonObject): Status | undefined {
  const text = textAt(annotationsOf(pod), injectionStatusKey);
  const data = text === undefined ? undefined : parseObject(text);
  if (data === undefined) return undefined;
  return {
    containers: textsIn(data, 'containers'),
    initContainers: textsIn(data, 'initContainers'),
    volumes: textsIn(data, 'volumes'),
    imagePullSecrets: textsIn(data, 'imagePullSecrets'),
    revision: textAt(data, 'revision') ?? '',
  };
}

export function annotationsOf(pod: JsonObject): JsonObject {
  return objectAt(objectAt(pod, 'metadata'), 'annotations');
}

function textsIn(data: JsonObject, key: string): readonly string[] {
  const value = data[key];
  return Array.isArray(value) ? value.filter((item) => typeof item === 'string') : [];
}

export type Overrides = Readonly<Record<ContainerList, readonly JsonObject[]>>;

/** The user's own versions of injected containers, which a previous injection saved. @throws InjectError */
export function savedOverrides(pod: JsonObject): Overrides {
  const text = textAt(annotationsOf(pod), overridesKey);
  const data = text === undefined ? {} : parseObject(text);
  if (data === undefined) throw new InjectError(`the annotation ${overridesKey} is not JSON`);
  const read = (list: ContainerList) =>
    objectsAt(data, list).map((container) => normalize(podType('Container'), container, `${overridesKey} ${list}`));
  return { containers: read('containers'), initContainers: read('initContainers') };
}

/** The pod without injected containers, for templates. It may share parts with `pod`, so it must not be changed. */
export function strippedPod(pod: JsonObject, statusPort: number, overrides: Overrides): JsonObject {
  const status = previousStatus(pod);
  if (status === undefined && overrides.containers.length + overrides.initContainers.length === 0) return pod;
  const stripped = clone(pod);
  if (status !== undefined) {
    for (const list of ['containers', 'initContainers'] as const) removeNamed(stripped, list, new Set(status[list]));
    if (prometheusPort(annotationsOf(stripped)) === String(statusPort)) clearPrometheus(annotationsOf(stripped));
    delete annotationsOf(stripped)[injectionStatusKey];
  }
  for (const list of ['containers', 'initContainers'] as const) {
    const present = containersOf(stripped, list);
    const names = new Set(present.map((container) => container['name']));
    const missing = overrides[list].filter((own) => !names.has(own['name']));
    if (missing.length > 0) setContainers(stripped, list, [...present, ...missing.map(clone)]);
  }
  return stripped;
}

function removeNamed(pod: JsonObject, list: ContainerList, names: ReadonlySet<string>): void {
  if (names.size === 0) return;
  setContainers(
    pod,
    list,
    containersOf(pod, list).filter((container) => !names.has(nameOf(container))),
  );
}
