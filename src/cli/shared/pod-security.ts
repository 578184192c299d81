// The Pod Security Standard that a namespace enforces.
import type { Labels } from '../../core/workload/index.ts';

/** Pod Security rejects the sidecars of a revision that is installed without Istio's CNI plugin. */
export function enforcesPodSecurity(namespaceLabels: Labels): boolean {
  return podSecurityLevel(namespaceLabels) !== 'privileged';
}

export function podSecurityLevel(namespaceLabels: Labels): string {
  return namespaceLabels['pod-security.kubernetes.io/enforce'] ?? 'privileged';
}
