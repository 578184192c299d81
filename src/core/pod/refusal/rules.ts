// The input of the checks: the pod before and after its injection, and the rules of its namespace.

import { type JsonObject, nameOf, objectAt, objectsAt, textAt } from '../../std/json.ts';

/** What restricts the pods of one namespace. */
export interface NamespaceRules {
  readonly limitRanges: readonly JsonObject[];
  readonly quotas: readonly JsonObject[];
  /** The label `pod-security.kubernetes.io/enforce` of the namespace. */
  readonly securityLevel: string;
}

export const ruleKinds: ReadonlySet<string> = new Set(['LimitRange', 'Namespace', 'ResourceQuota']);

/** The rules of a namespace. `objects` without a namespace belong to `fallback`. */
export function rulesOf(objects: readonly JsonObject[], namespace: string, fallback = ''): NamespaceRules {
  const isHere = (object: JsonObject): boolean =>
    (textAt(objectAt(object, 'metadata'), 'namespace') ?? fallback) === namespace;
  const ofKind = (kind: string): readonly JsonObject[] => objects.filter((object) => object['kind'] === kind);
  const own = ofKind('Namespace').find((object) => nameOf(objectAt(object, 'metadata')) === namespace) ?? {};
  return {
    limitRanges: ofKind('LimitRange').filter(isHere),
    quotas: ofKind('ResourceQuota').filter(isHere),
    securityLevel: textAt(objectAt(objectAt(own, 'metadata'), 'labels'), 'pod-security.kubernetes.io/enforce') ?? '',
  };
}

export interface Injection {
  /** The specs of the original pod and of the injected one. */
  readonly before: JsonObject;
  readonly after: JsonObject;
}

/** An injector replaces these, or merges them with its template, also if the pod had them before. */
const ofInjector: ReadonlySet<string> = new Set(['istio-proxy', 'istio-init', 'istio-validation']);

export function addedContainers({ before, after }: Injection): readonly JsonObject[] {
  const known = new Set(containersOf(before).map(nameOf)).difference(ofInjector);
  return containersOf(after).filter((container) => !known.has(nameOf(container)));
}

export function containersOf(spec: JsonObject): readonly JsonObject[] {
  return [...objectsAt(spec, 'initContainers'), ...objectsAt(spec, 'containers')];
}
