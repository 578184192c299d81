// The mesh configuration in a ConfigMap of a control plane.
import { readYaml, YamlError } from '../formats/yaml/index.ts';
import { asObject, type JsonObject, objectAt, textAt } from '../std/json.ts';
import { isNamespaceName } from '../std/object-name.ts';

/** Undefined if it is invalid. istiod does not use a mesh configuration that it cannot parse. */
export function meshConfigOf(configMap: JsonObject): JsonObject | undefined {
  try {
    return asObject(readYaml(textAt(objectAt(configMap, 'data'), 'mesh') ?? '{}'));
  } catch (error) {
    if (error instanceof YamlError) return undefined;
    throw error;
  }
}

/** The namespace whose configuration applies to the whole mesh, if the ConfigMap names a valid one. */
export function rootNamespaceOf(configMap: JsonObject): string | undefined {
  const name = textAt(meshConfigOf(configMap) ?? {}, 'rootNamespace') ?? '';
  return isNamespaceName(name) ? name : undefined;
}

/** Whether the injector merges the metrics of applications by default. Undefined for other ConfigMaps. */
export function mergesMetrics(configMap: JsonObject): boolean | undefined {
  if (textAt(objectAt(configMap, 'data'), 'mesh') === undefined) return undefined;
  return meshConfigOf(configMap)?.['enablePrometheusMerge'] !== false;
}
