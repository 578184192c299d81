// Gateways in the control plane's namespace have a proxy, but rollouts.yml gives a revision to this namespace only by its exact name. Without
// one, nothing moves them. After their revision is removed, a new pod of a gateway cannot start, because its image is a placeholder.
import type { Problem } from '../../std/errors.ts';
import { listNames } from '../../std/list-names.ts';
import { controlPlaneNamespace } from '../../workload/index.ts';
import type { Assignment } from '../spec/index.ts';

/** Whether only the missing name in rollouts.yml keeps a revision from the namespace. fairway.yml's `exclude` is a decision of the user. */
export function isUnassigned(assignment: Assignment): boolean {
  return (
    assignment.kind === 'outside' &&
    assignment.reason === 'system-namespace' &&
    assignment.namespace === controlPlaneNamespace
  );
}

export const unassigned = {
  code: 'gateway-unassigned',
  severity: 'warning',
  hint: `before you remove the old revision, add \`${controlPlaneNamespace}: {REVISION: 100}\` to rollouts.yml, or run \`fairway mutate --revision REVISION --write FILE\` for the manifest`,
} as const;

/** `workloads` are those of the mesh in this namespace. */
export function unassignedProblems(workloads: readonly string[]): readonly Problem[] {
  if (workloads.length === 0) return [];
  const message = `rollouts.yml gives the namespace ${controlPlaneNamespace} no revision, so nothing moves these workloads with a proxy: ${listNames(workloads)}`;
  return [{ ...unassigned, message }];
}

/** Whether it is in the mesh, or a gateway. The gateways of istioctl and of the Gateway API switch injection off, as ztunnel does. */
export function isMeshedOrGateway(workload: {
  /** namespace/Kind/name */
  readonly key: string;
  readonly isOutside?: boolean | undefined;
  readonly templateProxy?: string | undefined;
}): boolean {
  const { key, isOutside = false, templateProxy } = workload;
  return (
    !isOutside || key.includes('/Gateway/') || (templateProxy !== undefined && !key.includes('/DaemonSet/ztunnel'))
  );
}
