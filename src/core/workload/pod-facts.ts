// The fields of a pod, or of a pod template, that decide whether it is in the mesh.
import { type JsonObject, type JsonValue, valueAt } from '../std/json.ts';
import { dataplaneModeKey, injectKey, type Labels, labelText, revisionKey, textMap } from './labels.ts';
import { isWindows } from './windows.ts';

export interface PodFacts {
  readonly labels: Labels;
  readonly annotations: Labels;
  readonly hostNetwork: boolean;
  readonly isWindows: boolean;
}

/** The facts of a pod whose values `at` reads by their path of keys. */
export function podFacts(at: (path: readonly string[]) => unknown): PodFacts {
  return {
    labels: textMap(at(paths.labels)),
    annotations: textMap(at(paths.annotations)),
    hostNetwork: at(paths.hostNetwork) === true,
    isWindows: isWindows(at),
  };
}

const paths = {
  labels: ['metadata', 'labels'],
  annotations: ['metadata', 'annotations'],
  injectLabel: ['metadata', 'labels', injectKey],
  revision: ['metadata', 'labels', revisionKey],
  dataplaneMode: ['metadata', 'labels', dataplaneModeKey],
  injectAnnotation: ['metadata', 'annotations', injectKey],
  hostNetwork: ['spec', 'hostNetwork'],
} as const;

/**
 * As `podFacts`, but with only the labels and annotations that decide without the selectors of an injector. Faster for manifests, where
 * `at` builds each map that it returns.
 */
export function decidingPodFacts(at: (path: readonly string[]) => unknown): PodFacts {
  const injectLabel = at(paths.injectLabel);
  const dataplaneMode = at(paths.dataplaneMode);
  const injectAnnotation = at(paths.injectAnnotation);
  const revision = at(paths.revision);
  const labels: Record<string, string> = {};
  if (injectLabel !== undefined) labels[injectKey] = labelText(injectLabel);
  if (revision !== undefined) labels[revisionKey] = labelText(revision);
  if (dataplaneMode !== undefined) labels[dataplaneModeKey] = labelText(dataplaneMode);
  return {
    labels,
    annotations: injectAnnotation === undefined ? {} : { [injectKey]: labelText(injectAnnotation) },
    hostNetwork: at(paths.hostNetwork) === true,
    isWindows: isWindows(at),
  };
}

export function podFactsOf(pod: JsonObject): PodFacts {
  return podFacts((path) => valueAt<JsonValue>(pod, path));
}
