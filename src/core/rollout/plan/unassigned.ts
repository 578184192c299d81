// Finds the gateways that nothing moves, because rollouts.yml gives their namespace no revision.
import type { Problem } from '../../std/errors.ts';
import { type Inventory, workloadKey } from '../inventory/index.ts';
import { isMeshedOrGateway, isUnassigned, unassignedProblems } from '../reach/index.ts';
import type { Resolver } from '../spec/index.ts';

export function unassignedWarnings(
  workloads: Inventory['workloads'],
  resolve: Resolver['resolve'],
): readonly Problem[] {
  const unassigned = workloads.filter(
    (workload) =>
      isMeshedOrGateway({ ...workload, key: workloadKey(workload), isOutside: workload.outsideMesh }) &&
      isUnassigned(resolve(workload.namespace)),
  );
  return unassignedProblems(unassigned.map(workloadKey));
}
