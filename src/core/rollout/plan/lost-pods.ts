// Warns of the objects that no longer apply to the pods of a snapshot's workloads when these have moved.
import type { Problem } from '../../std/errors.ts';
import { listNames } from '../../std/list-names.ts';
import { discoveryKind, discoveryText, revisionKey } from '../../workload/index.ts';
import { type InventoryWorkload, lostObjectKeys, workloadKey } from '../inventory/index.ts';
import type { Assignment } from '../spec/index.ts';

/** One warning per object, also for workloads that an earlier edit moves. */
export function lostPodWarnings(
  workloads: readonly InventoryWorkload[],
  resolve: (namespace: string) => Assignment | undefined,
): readonly Problem[] {
  const lost = workloads.flatMap((workload) => {
    const assignment = workload.lostWith && resolve(workload.namespace);
    // A Gateway also has to move if its namespace is excluded, as ambient ones are. Its next revision is unknown then.
    const ofGateway = workload.kind === 'Gateway' ? Object.values(workload.lostWith ?? {}).flat() : [];
    const objects = assignment?.kind === 'assigned' ? lostObjectKeys(workload, assignment.revision) : ofGateway;
    return Array.from(new Set(objects), (object) => ({ object, workload }));
  });
  const byObject = Map.groupBy(lost, ({ object }) => object);
  return Array.from(byObject, ([object, some]) =>
    lostPodWarning(
      object,
      some.map(({ workload }) => workload),
    ),
  );
}

function lostPodWarning(object: string, workloads: readonly InventoryWorkload[]): Problem {
  const pods = `the pods of ${listNames(workloads.map(workloadKey))} when they move`;
  if (object.includes(`/${discoveryKind}/`)) {
    const namespaces = listNames([...new Set(workloads.map(({ namespace }) => namespace))]);
    return { ...discoveryText(object, { namespaces, pods }), severity: 'warning', path: object };
  }
  const message = `${object} depends on the revision, and will not apply as before to ${pods}`;
  const hint = `first remove ${revisionKey} from its selector and its labels, or add a patch for the new version to an EnvoyFilter`;
  return { code: 'selector-loses-pods', severity: 'warning', message, hint };
}
