// Recognizes the injector's second call for one pod. The API server records the client's fields in managedFields before it calls
// webhooks, so an annotation that differs from that record comes from a webhook.
import { asObject, type JsonObject, valueAt } from '../../std/json.ts';
import { injectionStatusKey } from '../../workload/index.ts';
import { annotationsOf } from './previous-injection.ts';

/**
 * A pod that arrives injected already has the status annotation, so the first call adds this one. A pod from a backup may have both.
 * The first call then removes this one instead.
 */
const markKey = 'fairway.dev/reinjected';

/** The keys of the annotations that the client has sent. */
export function sentAnnotations(managedFields: readonly JsonObject[]): ReadonlySet<string> {
  const path = ['fieldsV1', 'f:metadata', 'f:annotations'];
  const fields = managedFields.flatMap((entry) => Object.keys(asObject(valueAt(entry, path))));
  return new Set(fields.map((field) => field.slice('f:'.length)));
}

export function isSecondCall(pod: JsonObject, sent: ReadonlySet<string>): boolean {
  return [injectionStatusKey, markKey].some((key) => Object.hasOwn(annotationsOf(pod), key) !== sent.has(key));
}

export function markForSecondCall(injected: JsonObject, sent: ReadonlySet<string>): void {
  if (!sent.has(injectionStatusKey)) return;
  if (sent.has(markKey)) delete annotationsOf(injected)[markKey];
  else annotationsOf(injected)[markKey] = 'true';
}
