// Finds the objects that lose the pods of a workload with another revision. A snapshot has only the result, without labels of pods.
import { selectingOf } from '../../core/admission/injectors/index.ts';
import type { InventoryWorkload } from '../../core/rollout/inventory/index.ts';
import { type Labels, lostSelections, type ProxyVersions, revisionKey } from '../../core/workload/index.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import type { Io } from '../shared/io.ts';
import { isForbidden } from '../shared/list-objects.ts';
import { writeLine } from '../shared/print.ts';
import { readSelecting } from '../shared/selecting-objects.ts';

/** `labels` contains the revision that the pods get now, and `revisions` are the installed ones. */
export type FindLost = (
  namespace: string,
  labels: Labels,
  revisions: readonly string[],
) => InventoryWorkload['lostWith'];

/** An account that may not list these objects gets a warning. */
export async function readLostFinder(cluster: ApiServer, versions: ProxyVersions, io: Io): Promise<FindLost> {
  const objects = await readSelecting(cluster).catch((error: unknown) => {
    if (!isForbidden(error)) throw error;
    writeLine(io.stderr, `warning: the snapshot lacks the objects that select pods by revision: ${error.message}`);
    return [];
  });
  const all = objects.flatMap(selectingOf);
  return (namespace, before, revisions) => {
    const entries = revisions.flatMap((revision) => {
      if (revision === before[revisionKey]) return [];
      const pods = { namespace, before, after: { ...before, [revisionKey]: revision } };
      const names = lostSelections(all, [pods], versions)
        .filter(({ selecting }) => selecting.versions === undefined || versions.versionOf(revision) !== undefined)
        .map(({ selecting }) => `${selecting.namespace}/${selecting.kind}/${selecting.name}`);
      return names.length === 0 ? [] : [[revision, [...new Set(names)].sort()] as const];
    });
    return entries.length === 0 ? undefined : Object.fromEntries(entries);
  };
}
