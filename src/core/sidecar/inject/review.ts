// Injects the pod of an admission request. The admission server calls it.

import { clone, isObject, type JsonObject, objectAt, objectsAt, textAt } from '../../std/json.ts';
import { decide } from './decide.ts';
import { InjectError } from './error.ts';
import { inject } from './inject.ts';
import { dropAssignedUser } from './openshift.ts';
import { ownerOf } from './owner.ts';
import type { InjectRequest } from './params.ts';
import { diff, type PatchOperation } from './patch.ts';
import { type ProxyConfigs, podLayers } from './proxy-configs.ts';
import { keepWebhookChanges } from './reinvocation.ts';

/** The server's data in addition to the request. */
export interface ReviewContext extends Omit<InjectRequest, 'pod' | 'owner' | 'namespace' | 'layers'> {
  /** The cluster's ProxyConfig resources. */
  readonly proxyConfigs?: ProxyConfigs;
  /** Ignore user ids that OpenShift has assigned to the proxy. */
  readonly openshift?: boolean;
}

export type ReviewResult =
  /** The pod is allowed. The patch may be empty. */
  | { readonly kind: 'injected'; readonly patch: readonly PatchOperation[]; readonly warnings: readonly string[] }
  | { readonly kind: 'skipped'; readonly because: string; readonly warnings: readonly string[] }
  /** The pod is rejected, regardless of the failure policy. Its creator sees the message. */
  | { readonly kind: 'rejected'; readonly message: string };

/** Injects the pod of a request (`request.object`, `request.namespace`). Never throws for invalid input. */
export function injectReview(request: JsonObject, context: ReviewContext): ReviewResult {
  const { object } = request;
  if (!isObject(object)) return { kind: 'rejected', message: 'the request contains no pod' };
  try {
    return injectPod(shallow(object), textAt(request, 'namespace') ?? '', context);
  } catch (error) {
    if (error instanceof InjectError) return { kind: 'rejected', message: error.message };
    throw error;
  }
}

/** Copies the parts that `injectPod` changes. */
function shallow(object: JsonObject): JsonObject {
  return { ...object, metadata: { ...objectAt(object, 'metadata') } };
}

function injectPod(object: JsonObject, requested: string, context: ReviewContext): ReviewResult {
  const metadata = objectAt(object, 'metadata');
  const namespace = requested || (textAt(metadata, 'namespace') ?? '');
  if (!textAt(metadata, 'namespace')) metadata['namespace'] = namespace;
  const managedFields = objectsAt(metadata, 'managedFields');
  // It is large, and templates do not need it.
  delete metadata['managedFields'];
  const pod = context.openshift === true ? clone(object) : object;
  const decision = decide(context.config, pod, namespace, context);
  if (!decision.inject) return { kind: 'skipped', because: decision.because, warnings: decision.warnings };
  if (context.openshift === true) dropAssignedUser(pod);
  const layers = podLayers(context.proxyConfigs, pod, context);
  const injectOne = (one: JsonObject) => inject({ ...context, pod: one, namespace, owner: ownerOf(pod), layers });
  const result = injectOne(pod);
  keepWebhookChanges(result, managedFields, injectOne);
  const patch = diff(result.before, result.pod);
  return { kind: 'injected', patch, warnings: [...decision.warnings, ...result.warnings] };
}

/** The pod's name for logs. It may only have a prefix yet: `namespace/prefix-*`. */
export function displayName(pod: JsonObject, namespace: string): string {
  const metadata = objectAt(pod, 'metadata');
  const name = textAt(metadata, 'name') || `${textAt(metadata, 'generateName') ?? ''}*`;
  return `${namespace}/${name}`;
}
