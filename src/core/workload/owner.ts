// Owner references of pods and of the objects that own them.
import { asList, asObject, isObject, type JsonObject, nameOf, textAt } from '../std/json.ts';

/** The owner reference that is marked as the controller; an object has at most one. */
export function controllerReference(metadata: JsonObject): JsonObject | undefined {
  return asList(metadata['ownerReferences'])
    .filter(isObject)
    .find(({ controller }) => controller === true);
}

/** The controller of an object as `Kind/name`; undefined if it has none. */
export function controllerKey(metadata: unknown): string | undefined {
  const owner = controllerReference(asObject(metadata));
  return owner && `${textAt(owner, 'kind')}/${nameOf(owner)}`;
}

/** Like `controllerKey`, but a pod without a controller is its own workload: `Pod/name`. */
export function podOwnerKey(metadata: { readonly name: string }): string {
  return controllerKey(metadata) ?? `Pod/${metadata.name}`;
}

/** Deployments and Argo Rollouts append the value of such a label to the name of a ReplicaSet. */
export const templateHashKeys: readonly string[] = ['pod-template-hash', 'rollouts-pod-template-hash'];

/** The name of the workload that has created a ReplicaSet, from the labels of one of its pods. */
export function nameWithoutHash(replicaSet: string, labels: Readonly<Record<string, string>> = {}): string | undefined {
  const suffix = templateHashKeys.map((key) => `-${labels[key]}`).find((each) => replicaSet.endsWith(each));
  return suffix && replicaSet.slice(0, -suffix.length);
}
