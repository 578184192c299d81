// Takes the injected proxy out of a pod, so that an injector adds the same one as to a new pod.
import { asList, type JsonObject, nameOf, objectsAt, parseObject } from '../../std/json.ts';
import { injectionStatusKey, overridesKey } from '../../workload/index.ts';
import { type Container, type Pod, proxyName } from './pod.ts';

const lists = ['containers', 'initContainers'] as const;
/** API servers copy a pod's AppArmor profile to this annotation, and reject it without the container. */
const appArmorKey = `container.apparmor.security.beta.kubernetes.io/${proxyName}`;

/**
 * Removes the injected proxy, and restores the workload's own container istio-proxy if there was one.
 * Otherwise istiod would merge its template into the old proxy, and keep old variables and hooks. With another kind of sidecar, it would also
 * keep the old image or add a second proxy.
 */
export function withoutInjectedProxy(pod: Pod): Pod {
  const status: Record<string, unknown> = annotationOf(pod, injectionStatusKey);
  if (!lists.some((list) => asList(status[list]).includes(proxyName))) return pod;
  const saved = savedProxy(pod);
  const own: readonly Container[] = saved === undefined ? [] : [{ image: 'auto', ...saved, name: proxyName }];
  const spec = { ...pod.spec };
  for (const list of lists) {
    status[list] = asList(status[list]).filter((name) => name !== proxyName);
    const isOwnList = (saved?.['restartPolicy'] === 'Always') === (list === 'initContainers');
    spec[list] = [...(spec[list] ?? []).filter(({ name }) => name !== proxyName), ...(isOwnList ? own : [])];
  }
  const { [appArmorKey]: _, ...kept } = pod.metadata.annotations ?? {};
  const annotations = { ...kept, [injectionStatusKey]: JSON.stringify(status) };
  return { ...pod, metadata: { ...pod.metadata, annotations }, spec };
}

/** The workload's own container istio-proxy, as the injector saved it: without the image `auto`, and in the list of the injected proxy. */
export function savedProxy(pod: Pod): JsonObject | undefined {
  const saved = annotationOf(pod, overridesKey);
  return lists.flatMap((list) => objectsAt(saved, list)).find((each) => nameOf(each) === proxyName);
}

function annotationOf({ metadata }: Pod, key: string): JsonObject {
  return parseObject(metadata.annotations?.[key] ?? '') ?? {};
}
