// Init containers run before a classic sidecar and after a native one, so each of them may depend on the kind.
import type { Problem } from '../std/errors.ts';
import { nativeSidecarKey } from './native-sidecars.ts';
import { findContainerPath, namesGatewayTemplate, type Reader } from './own-proxy.ts';

/** Whether the pod has an init container and does not name its kind of sidecar. Only its owner knows whether that container uses the mesh. */
export function mayDependOnSidecarKind(at: Reader): boolean {
  if (at(['metadata', 'annotations', nativeSidecarKey]) !== undefined || namesGatewayTemplate(at)) return false;
  return findContainerPath(at, (name) => !isIstioContainer(name), ['initContainers']) !== undefined;
}

/**
 * The warning for such a pod, if it gets the other kind of sidecar with `revision`. Without Istio's CNI plugin, init containers run before
 * the traffic rules of a classic sidecar, so they can reach every address outside of the mesh.
 */
export function initContainerProblem(revision: string, isNative = false): Problem {
  const message = isNative
    ? `its init containers run after the native sidecar of ${revision}; its pods may never start if the proxy needs their files, or if the mesh blocks their requests, as with REGISTRY_ONLY`
    : `its init containers run before a classic sidecar of ${revision}; if one of them calls the mesh, its pods may never start`;
  const hint = isNative
    ? `add ServiceEntries for what they call, or annotate the template with ${nativeSidecarKey}: "false" if ${revision} does not use Istio's CNI plugin`
    : `annotate the template with ${nativeSidecarKey}: "true", or with "false" if none does`;
  return { severity: 'warning', code: 'sidecar-kind', message, hint };
}

export function isIstioContainer(name: unknown): boolean {
  return typeof name === 'string' && /^istio-(?:init|validation|proxy)$/.test(name);
}
