// The environment of a proxy's container.
import { readYaml, YamlError } from '../../formats/yaml/index.ts';
import { parseGoBool } from '../../std/go-bool.ts';
import { asObject, type JsonObject } from '../../std/json.ts';
import { type Container, type Pod, proxyOf } from './pod.ts';

/** As in the kubelet, the last variable of a name wins. `proxyMetadata` can set a variable that the injector has set already. */
export function variableOf(container: Container | undefined, name: string): string | undefined {
  return container?.env?.findLast((each) => each.name === name)?.value;
}

/** Empty if it is invalid: an owner may have written it into the pod. */
export function configOf(proxy: Container | undefined): JsonObject {
  return parseConfig(variableOf(proxy, 'PROXY_CONFIG'));
}

/** The settings in the pod's annotation, which agents prefer to PROXY_CONFIG. Empty if it is invalid. */
export function annotatedConfigOf({ metadata }: Pod): JsonObject {
  return parseConfig(metadata.annotations?.['proxy.istio.io/config']);
}

function parseConfig(text = ''): JsonObject {
  try {
    return asObject(readYaml(text));
  } catch (error) {
    if (error instanceof YamlError) return {};
    throw error;
  }
}

/** Whether a boolean variable of the pod's own proxy is true. */
export function isSwitchedOn(pod: Pod, variable: string): boolean {
  return parseGoBool(variableOf(proxyOf(pod), variable) ?? '') === true;
}
