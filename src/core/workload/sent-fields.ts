// Distinguishes the fields that the creator of a pod has sent from those that webhooks have added. managedFields contain only the former.
import { type JsonObject, objectAt, objectsAt, valueAt } from '../std/json.ts';
import { nativeSidecarKey } from './native-sidecars.ts';

/** @param path in the form of `fieldsV1` */
export function wasSent(pod: JsonObject, path: readonly string[]): boolean {
  const entries = objectsAt(objectAt(pod, 'metadata'), 'managedFields');
  return entries.some((entry) => valueAt(entry, ['fieldsV1', ...path]) !== undefined);
}

/** Whether a webhook has chosen the pod's kind of sidecar. If that was Krispr, the next deploy ends that choice. */
export function hasKeptKind(pod: JsonObject): boolean {
  const isAnnotated = valueAt(pod, ['metadata', 'annotations', nativeSidecarKey]) !== undefined;
  return (
    isAnnotated && wasSent(pod, ['f:spec']) && !wasSent(pod, ['f:metadata', 'f:annotations', `f:${nativeSidecarKey}`])
  );
}
