// From which versions of Kubernetes and Istio pods have a native sidecar.
import { minorOf } from './istio-version.ts';

/** The annotation by which a pod chooses its kind of sidecar. */
export const nativeSidecarKey = 'sidecar.istio.io/nativeSidecar';

export const nativeSidecarHint = `use a native sidecar: ${nativeSidecarKey}: "true" (Kubernetes 1.29 or newer)`;

/** The first minor version whose kubelet runs native sidecars by default (KEP-753). */
export const firstNativeSidecarMinor = 29;

/** The first minor version in which they are stable. Injectors use them by default if all nodes have it. */
export const stableNativeSidecarMinor = 33;

/** The first minor version of Istio that decides by the nodes. Older ones inject classic sidecars, unless ENABLE_NATIVE_SIDECARS is set. */
const firstNativeIstioMinor = 27;

/** Whether istiod injects native sidecars without any setting. An unknown version counts as new. */
export function isNativeByDefault(
  istioVersion: string | undefined,
  kubernetesMinor = stableNativeSidecarMinor,
): boolean {
  const isNew = istioVersion === undefined || minorOf(istioVersion) >= firstNativeIstioMinor;
  return isNew && kubernetesMinor >= stableNativeSidecarMinor;
}
