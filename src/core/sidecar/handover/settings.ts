// The settings of a proxy: its variables, and the fields of its PROXY_CONFIG. Kubernetes cannot change them in a running pod, so a moved pod keeps them.
import type { Problem } from '../../std/errors.ts';
import { type JsonObject, nameOf, objectsAt, sameJson } from '../../std/json.ts';
import { probersVariable } from '../../workload/index.ts';
import { savedProxy } from './injected-proxy.ts';
import { type Container, type Pod, proxyName, proxyOf } from './pod.ts';
import { configOf } from './variables.ts';

/** They describe the pod, or contain addresses. PROXY_CONFIG is compared by its fields. */
const ignoredVariables = [
  'CA_ADDR',
  'ISTIO_META_APP_CONTAINERS',
  'ISTIO_META_OWNER',
  'ISTIO_META_POD_PORTS',
  'ISTIO_META_WORKLOAD_NAME',
  'ISTIO_PROMETHEUS_ANNOTATIONS',
  'OTEL_RESOURCE_ATTRIBUTES',
  'PROXY_CONFIG',
  probersVariable,
];
/** A move changes the first two. Each entry of the last one is also a variable. */
const ignoredFields = ['discoveryAddress', 'image', 'proxyMetadata'];

/**
 * A warning if a new pod gets other settings. It has no values, because they can be secret.
 * @param injected the pod as the new revision's injector would create it
 */
export function stayingSettings(pod: Pod, injected: Pod, namespace: string): readonly Problem[] {
  const [own, next] = [proxyOf(pod), proxyOf(injected)];
  const ignored = new Set([...ignoredVariables, ...ownVariables(pod), ...commonVariables(injected)]);
  const names = [
    ...differingKeys([own, next].map(valuesOf)).filter((name) => !ignored.has(name) && !name.startsWith('FAIRWAY_')),
    ...differingKeys([own, next].map(configOf)).filter((name) => !ignoredFields.includes(name)),
  ];
  if (names.length === 0) return [];
  return [
    {
      code: 'settings-stay',
      severity: 'warning',
      path: namespace,
      message: `moved pods keep their proxy settings, but new pods get other values for ${names.join(', ')}`,
      hint: 'restart a workload to test the new settings, and all workloads that need them',
    },
  ];
}

/** The variables of the workload's own container istio-proxy. They are the same with each revision. */
function ownVariables(pod: Pod): readonly string[] {
  return objectsAt(savedProxy(pod) ?? {}, 'env').map(nameOf);
}

/** Other webhooks add these to all containers. */
function commonVariables(pod: Pod): readonly string[] {
  const values = valuesOf(proxyOf(pod));
  const others = pod.spec.containers.flatMap(({ name, env = [] }) => (name === proxyName ? [] : env));
  return others.filter(({ name, value }) => value !== undefined && value === values[name]).map(({ name }) => name);
}

/** The last variable of a name wins. References, such as that to the pod's address, count as empty. */
function valuesOf(proxy: Container | undefined): JsonObject {
  return Object.fromEntries((proxy?.env ?? []).map(({ name, value = '' }) => [name, value]));
}

function differingKeys([before = {}, after = {}]: readonly JsonObject[]): readonly string[] {
  return Object.keys({ ...before, ...after })
    .filter((key) => !sameJson(before[key] ?? '', after[key] ?? ''))
    .toSorted();
}
