// Workloads that an earlier edit should have moved: their pods have another revision than rollouts.yml gives their namespace.
import { type Inventory, type InventoryWorkload, resolveTag } from '../inventory/index.ts';
import { type Assignment, compareRevisions } from '../spec/index.ts';

/** Late workloads, summed by current and assigned revision. */
export interface LatePair {
  readonly from: string;
  readonly to: string;
  readonly workloads: number;
  readonly pods: number;
}

/** The pods of a workload that have one revision. */
export interface LatePods extends Omit<LatePair, 'workloads'> {
  readonly workload: InventoryWorkload;
}

interface Edit {
  readonly resolved: ReadonlyMap<string, Assignment>;
  /** The namespaces that this edit moves. */
  readonly moving: ReadonlySet<string>;
  readonly isTag: (label: string) => boolean;
}

/** Only workloads whose current revision is known count. A Job keeps its revision until it ends. */
export function latePods(
  { workloads, revisions = new Map() }: Inventory,
  { resolved, moving, isTag }: Edit,
): readonly LatePods[] {
  return workloads.flatMap((workload) => {
    const { namespace, kind, revision, running, outsideMesh } = workload;
    const assignment = resolved.get(namespace);
    if (outsideMesh || kind === 'Job' || moving.has(namespace) || assignment?.kind !== 'assigned') return [];
    const to = assignment.revision;
    // Krispr and moves give pods another revision than their template has.
    if (running !== undefined)
      return Object.entries(running)
        .filter(([from]) => from !== resolveTag(to, revisions))
        .map(([from, pods]) => ({ workload, from, to, pods }));
    return revision === undefined || revision === to || isTag(revision)
      ? []
      : { workload, from: revision, to, pods: workload.pods };
  });
}

export function latePairs(late: readonly LatePods[]): readonly LatePair[] {
  const groups = Map.groupBy(late, ({ from, to }) => `${from} ${to}`);
  const pairs = Array.from(groups.values(), (some) => ({
    from: some[0]?.from ?? '',
    to: some[0]?.to ?? '',
    workloads: some.length,
    pods: some.reduce((sum, { pods }) => sum + pods, 0),
  }));
  return pairs.sort((a, b) => compareRevisions(a.from, b.from) || compareRevisions(a.to, b.to));
}
