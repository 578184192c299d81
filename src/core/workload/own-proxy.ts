// The container istio-proxy that a pod has before its injection. istiod merges some of these only with one kind of sidecar.
import { injectionStatusKey } from './labels.ts';
import { isNativeByDefault, nativeSidecarKey } from './native-sidecars.ts';

/** Reads the values of a pod by their path. */
export type Reader = (path: readonly string[]) => unknown;

const proxyName = 'istio-proxy';
const lists = ['containers', 'initContainers'];
/** Each read by index walks the list of a manifest, so a hostile list would take quadratic time. */
const mostContainers = 100;

/** Reads only names, because whole containers are most of a manifest. */
export function ownProxyPath(at: Reader): readonly string[] | undefined {
  return findContainerPath(at, (name) => name === proxyName);
}

/** The path of the first container, or else init container, that passes the test. */
export function findContainerPath(
  at: Reader,
  test: (name: unknown, path: readonly string[]) => boolean,
): readonly string[] | undefined {
  for (const list of lists)
    for (let index = 0; index < mostContainers; index++) {
      const path = ['spec', list, String(index)];
      const name = at([...path, 'name']);
      if (name === undefined) break;
      if (test(name, path)) return path;
    }
  return undefined;
}

/**
 * Why the pod depends on a kind of sidecar that it does not name (Istio's `reapplyOverwrittenContainers`):
 * - `native`: with a classic sidecar, the pod has two proxies and is rejected
 * - `injected`: a native sidecar gets the image and the control plane of the old classic one
 * - `hook`: a native sidecar gets istiod's `exec` hook too, and the pod is rejected
 */
export function sidecarKindDependence(at: Reader): 'native' | 'injected' | 'hook' | undefined {
  const has = (...path: readonly string[]): boolean => at(path) !== undefined;
  const path = ownProxyPath(at);
  if (path === undefined || has('metadata', 'annotations', nativeSidecarKey)) return undefined;
  if (path[1] === 'initContainers') return 'native';
  // The only container is a gateway.
  if (!has('spec', 'containers', '1', 'name')) return undefined;
  if (has('metadata', 'annotations', injectionStatusKey)) return 'injected';
  return ['sleep', 'httpGet'].some((key) => has(...path, 'lifecycle', 'preStop', key)) ? 'hook' : undefined;
}

/** Versions of Istio, and the minor version of Kubernetes. Undefined: unknown. */
export interface VersionChange {
  readonly from: string | undefined;
  readonly to: string | undefined;
  readonly kubernetesMinor: number | undefined;
}

/** Why a pod must keep its kind of sidecar: its `sidecarKindDependence`, or `job` if it would no longer end. */
export function keptSidecarKind(at: Reader, { from, to, kubernetesMinor }: VersionChange) {
  const dependence = sidecarKindDependence(at);
  const wasNative = from !== undefined && isNativeByDefault(from, kubernetesMinor);
  // Such a hook can work with a native sidecar, for example if the proxy holds the application. The pod must not lose that.
  if (dependence !== undefined) return dependence === 'hook' && wasNative ? undefined : dependence;
  const becomesClassic =
    wasNative && !isNativeByDefault(to) && at(['metadata', 'annotations', nativeSidecarKey]) === undefined;
  const restarts = at(['spec', 'restartPolicy']);
  if (!becomesClassic || (restarts !== 'Never' && restarts !== 'OnFailure')) return undefined;
  const ends = (_: unknown, path: readonly string[]) =>
    ['command', 'args']
      .flatMap((key) => at([...path, key]))
      .some((word) => typeof word === 'string' && endsProxy(word));
  return findContainerPath(at, ends) === undefined ? 'job' : undefined;
}

/** Whether an application with this text in its container ends a classic proxy itself. */
export function endsProxy(text: string): boolean {
  return /quitquitquit|pilot-agent/.test(text);
}
