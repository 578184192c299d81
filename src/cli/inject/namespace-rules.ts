// Warns if the API server will reject an injected pod. LimitRanges, ResourceQuotas and Namespaces come from the input.

import { defaultKubeletVersion, kubeletVersions } from '../../core/pod/lifecycle/index.ts';
import { annotationRefusals, type NamespaceRules, refusals, rulesOf } from '../../core/pod/refusal/index.ts';
import { findProxy, type JsonObject } from '../../core/sidecar/inject/index.ts';
import { type JsonValue, nameOf, objectAt, objectsAt, textAt, valueAt } from '../../core/std/json.ts';
import { type KindTable, templatePath } from '../../core/workload/index.ts';

export interface RefusalOptions {
  /** The objects of all sources that restrict pods. */
  readonly rules: readonly JsonObject[];
  readonly kinds: KindTable;
  /** The namespace of objects without one. */
  readonly namespace: string;
  readonly kubernetesMinor: number | undefined;
}

/** Why the API server rejects the pods of a workload after the injection, one sentence each. */
export function refusalWarnings(before: JsonObject, after: JsonObject, options: RefusalOptions): readonly string[] {
  const path = templatePath(options.kinds, after);
  if (path === undefined) return [];
  const partOf = (object: JsonObject, key: string) => objectAt(valueAt<JsonValue>(object, path) as JsonObject, key);
  const specOf = (object: JsonObject): JsonObject => withClaims(partOf(object, 'spec'), object);
  const namespace = textAt(objectAt(after, 'metadata'), 'namespace') ?? options.namespace;
  const rules: NamespaceRules = rulesOf(options.rules, namespace, options.namespace);
  const version = kubeletVersions.find((known) => known === `1.${options.kubernetesMinor}`) ?? defaultKubeletVersion;
  return [
    ...refusals({ before: specOf(before), after: specOf(after) }, rules, version),
    ...annotationRefusals({ before: partOf(before, 'metadata'), after: partOf(after, 'metadata') }),
    ...variableWarnings(specOf(after)),
  ];
}

/** Istio's template adds the variables of proxyMetadata to its own, and takes GOMEMLIMIT from the limits. */
function variableWarnings(spec: JsonObject): readonly string[] {
  const variables = objectsAt(findProxy({ spec }) ?? {}, 'env');
  return [...Map.groupBy(variables, nameOf)].flatMap(([name, some]) => {
    if (name === 'GOMEMLIMIT' && some.some((each) => 'value' in each))
      return `the proxy has its own ${name}, so the pods are rejected if istiod injects them again`;
    return some.length > 1 ? `the proxy has the variable ${name} twice, which server-side apply rejects` : [];
  });
}

/** A StatefulSet gives its pods a volume for each of its claims. */
function withClaims(spec: JsonObject, workload: JsonObject): JsonObject {
  const claims = objectsAt(objectAt(workload, 'spec'), 'volumeClaimTemplates').map((claim) => {
    const name = nameOf(objectAt(claim, 'metadata'));
    return { name, persistentVolumeClaim: { claimName: name } };
  });
  return claims.length === 0 ? spec : { ...spec, volumes: [...objectsAt(spec, 'volumes'), ...claims] };
}
