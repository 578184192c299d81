// Reads and writes AdmissionReviews (admission.k8s.io/v1, which every API server since 1.16 supports).
import { cutText } from '../../std/cut-text.ts';
import { asObject, isObject, type JsonObject, textAt } from '../../std/json.ts';
import { isNamespaceName } from '../../std/object-name.ts';

/** A pod about to be created. `pod.metadata` is a map, and so are its labels and annotations if they exist. */
export interface PodRequest {
  readonly uid: string;
  /** From the request, because the pod's metadata.namespace may be missing or wrong at admission. */
  readonly namespace: string;
  readonly pod: JsonObject;
  readonly dryRun: boolean;
}

export type Incoming =
  /** The review cannot be answered, because it has no uid. HTTP 400. */
  | { readonly kind: 'malformed'; readonly message: string }
  /** Allowed without a decision. */
  | { readonly kind: 'pass'; readonly uid: string; readonly because: PassReason }
  | { readonly kind: 'pod'; readonly request: PodRequest };

export type PassReason = 'operation' | 'resource' | 'subresource' | 'object';

export interface Answer {
  readonly uid: string;
  /** RFC 6902; empty for no change. */
  readonly patch: readonly { readonly op: string; readonly path: string; readonly value?: unknown }[];
  readonly warnings: readonly string[];
  /** Keys without the webhook's name: the API server puts it in front. */
  readonly audit: Readonly<Record<string, string>>;
  /** Why the pod is rejected. The client that creates it shows this message. */
  readonly rejection?: string;
}

const version = 'admission.k8s.io/v1';
/** Clients may truncate longer warnings (documentation of the API). */
const longestWarning = 120;
/** The API server passes on only 4,096 characters of warnings, so clients would not see more. */
const maxWarnings = 50;

/** Reads a parsed body. Never throws. */
export function readReview(body: unknown): Incoming {
  if (!isObject(body) || body['kind'] !== 'AdmissionReview') return malformed('not an AdmissionReview');
  if (body['apiVersion'] !== version) return malformed(`apiVersion is not ${version}`);
  const request = body['request'];
  if (!isObject(request)) return malformed('no request');
  const uid = textAt(request, 'uid');
  if (uid === undefined || uid === '') return malformed('request.uid is missing');
  const skipped = passReason(request);
  if (skipped !== undefined) return { kind: 'pass', uid, because: skipped };
  const pod = podOf(request['object']);
  const namespace = textAt(request, 'namespace');
  // Servers remember namespaces and use them in paths of requests, so invalid ones must not reach them.
  if (pod === undefined || namespace === undefined || !isNamespaceName(namespace))
    return { kind: 'pass', uid, because: 'object' };
  return { kind: 'pod', request: { uid, namespace, pod, dryRun: request['dryRun'] === true } };
}

/** The review to send back. `base64` encodes a text as UTF-8 and Base64, because core has no encoder. */
export function writeReview(answer: Answer, base64: (text: string) => string): JsonObject {
  const { uid, patch, warnings, audit, rejection } = answer;
  const changed = patch.length > 0 ? { patchType: 'JSONPatch', patch: base64(JSON.stringify(patch)) } : {};
  return {
    apiVersion: version,
    kind: 'AdmissionReview',
    response: {
      uid,
      allowed: rejection === undefined,
      ...(rejection === undefined ? {} : { status: { message: rejection } }),
      ...changed,
      ...(warnings.length > 0 ? { warnings: warnings.slice(0, maxWarnings).map(shortWarning) } : {}),
      ...(Object.keys(audit).length > 0 ? { auditAnnotations: audit } : {}),
    },
  };
}

function malformed(message: string): Incoming {
  return { kind: 'malformed', message };
}

function passReason(request: JsonObject): PassReason | undefined {
  if (request['operation'] !== 'CREATE') return 'operation';
  const subResource = request['subResource'];
  if (subResource !== undefined && subResource !== '') return 'subresource';
  const resource = asObject(request['resource']);
  const core = resource['group'] === undefined || resource['group'] === '';
  return core && resource['resource'] === 'pods' ? undefined : 'resource';
}

/** The pod, if its metadata, labels and annotations have valid types. A null map counts as absent. */
function podOf(object: unknown): JsonObject | undefined {
  if (!isObject(object)) return undefined;
  const metadata = object['metadata'];
  if (!isObject(metadata)) return undefined;
  return ['labels', 'annotations'].every((key) => isMapOrNothing(metadata[key])) ? object : undefined;
}

function isMapOrNothing(value: unknown): boolean {
  return value === undefined || value === null || isObject(value);
}

function shortWarning(text: string): string {
  const line = text.replace(/[\p{Cc}]+/gu, ' ');
  return line.length <= longestWarning ? line : `${cutText(line, longestWarning - 1)}…`;
}
