// How the proxies of `fairway inject` start and stop, from the flags and fairway.yml.
import { type Fleet, proxyVersions } from '../../core/rollout/fleet/index.ts';
import type { ProxyLifecycle } from '../../core/sidecar/inject/index.ts';
import { isNativeByDefault } from '../../core/workload/index.ts';
import type { InjectFlags } from './flags.ts';

export function isNative({ nativeSidecars, compat }: InjectFlags, fleet: Fleet | undefined, revision: string): boolean {
  if (nativeSidecars !== undefined) return nativeSidecars === 'true';
  // Fairway's injector decides only by Kubernetes.
  const version = compat === 'istio' ? proxyVersions(fleet).versionOf(revision) : undefined;
  return isNativeByDefault(version, fleet?.kubernetesMinor);
}

export function lifecycleOf(fleet: Fleet | undefined): ProxyLifecycle {
  const minor = fleet?.kubernetesMinor;
  return {
    ...(fleet?.lifecycle as ProxyLifecycle | undefined),
    ...(minor === undefined ? {} : { kubernetesMinor: minor }),
  };
}

/** istiod recreates the proxy from the pod's annotations and its own configuration. */
export function reinjectionWarning(fleet: Fleet | undefined, { compat }: InjectFlags): string | undefined {
  const { hold, terminationDrainDurationMs, drainDurationMs } = lifecycleOf(fleet);
  const settings = [
    ...(hold === true ? ['holdApplicationUntilProxyStarts'] : []),
    ...(terminationDrainDurationMs === undefined ? [] : ['terminationDrainDuration']),
    ...(drainDurationMs === undefined ? [] : ['drainDuration']),
  ].join(' and ');
  if (settings === '' || compat === 'istio') return undefined;
  return `istiod does not read the lifecycle of fairway.yml. If it injects these pods again, also set ${settings} in its mesh configuration`;
}
