// Copies of metadata with a limited size. A tenant can put a megabyte into each object, and a list keeps thousands of copies.
import { asList, asObject, type JsonObject, objectAt, objectOf, textAt } from '../../core/std/json.ts';
import { keptBytes } from '../../core/std/kept-bytes.ts';
import { controllerReference, type Labels, limitName, qualifiedKind, textMap } from '../../core/workload/index.ts';
import type { Named } from './list-objects.ts';

/** About 70 usual labels. */
const labelBytes = 8192;
/** More than a valid value of any field that is copied, except selectors. */
const fieldBytes = 512;

/** @param annotationKeys the annotations that the caller reads */
export function leanMetadata(metadata: JsonObject, annotationKeys: readonly string[] = []): Named['metadata'] {
  const owner = controllerReference(metadata);
  const [apiVersion, kind, name] = ['apiVersion', 'kind', 'name'].map((key) => limitName(textAt(owner ?? {}, key)));
  const reference = owner && { kind, name, ...(qualifiedKind({ apiVersion, kind }) && { apiVersion }) };
  return {
    ...smallFields(metadata, ['name', 'namespace', 'creationTimestamp', 'deletionTimestamp']),
    labels: leanLabels(metadata['labels']),
    annotations: smallFields(objectAt(metadata, 'annotations'), annotationKeys),
    ownerReferences: reference === undefined ? [] : [{ ...reference, controller: true }],
  } as unknown as Named['metadata'];
}

/** If not all labels fit, those of Istio come first. */
export function leanLabels(all: unknown): Labels {
  const labels = textMap(all);
  if (keptBytes(labels) <= labelBytes) return labels;
  const isIstios = ([key]: readonly [string, string]): number => Number(key.includes('istio'));
  const entries = Object.entries(labels).sort((a, b) => isIstios(b) - isIstios(a));
  let bytes = 0;
  return objectOf(entries.filter(([key, value]) => (bytes += keptBytes({ [key]: value })) <= labelBytes));
}

/** Leaves out a field whose value is too large to be valid. */
export function smallFields(object: JsonObject, keys: readonly string[], mostBytes = fieldBytes): JsonObject {
  const fields: JsonObject = {};
  for (const key of keys)
    if (object[key] !== undefined && keptBytes(object[key]) <= mostBytes) fields[key] = object[key];
  return fields;
}

export function leanSelector(spec: JsonObject): JsonObject {
  return smallFields(spec, ['selector'], labelBytes);
}

const mostConditions = 20;

export function leanConditions(status: JsonObject): JsonObject[] {
  return asList(status['conditions'])
    .slice(0, mostConditions)
    .map((each) => smallFields(asObject(each), ['type', 'status'], 64));
}
