// How long the moves of an edit take at most.
import { completionBound, type Fleet, type MovingPods, type PromisedBound, promisedBound } from '../fleet/index.ts';
import { countMachines, type Inventory, machineGroups, workloadKey } from '../inventory/index.ts';
import { movableSizes } from '../reach/index.ts';
import type { BucketChange } from './buckets.ts';
import { isLowerVersion } from './lower-version.ts';
import type { Move } from './moves.ts';
import type { StuckWorkload } from './obstacles.ts';
import type { LikelyMove } from './regrouping.ts';
import { longestDrainMs, meshedIn } from './scale.ts';

/** The last date of RFC 3339. */
export const latestDateMs = Date.UTC(9999, 11, 31);

interface Edit {
  /** The moves that end on a revision. */
  readonly arriving: readonly Move[];
  readonly buckets: readonly BucketChange[];
  /** Only without an inventory. They are a guess, so the edit does not count as a rollback. */
  readonly likely: readonly LikelyMove[];
  readonly stuck: readonly StuckWorkload[];
  readonly nowMs: number;
}

export function boundOf(fleet: Fleet, inventory: Inventory, edit: Edit): PromisedBound {
  const { arriving, likely, stuck, nowMs } = edit;
  const names = new Set(arriving.map(({ namespace }) => namespace));
  const leaving = inventory.namespaces.length > 0 ? arriving.map(podsOfMove) : podsOfSlots(edit);
  const isKnown = likely.length === 0 && leaving.length > 0;
  const isBack = isKnown && leaving.every(({ revision = '', to = '' }) => isLowerVersion(to, revision, fleet));
  const reasons = new Map(stuck.map(({ workload, because }) => [workload, because]));
  const workloads = meshedIn(inventory, names).map(({ namespace, kind, name, pods }) => ({
    kind,
    size: pods,
    stuck: reasons.get(workloadKey({ namespace, kind, name })),
  }));
  const sizes = movableSizes(fleet.mover, workloads);
  const groups = machineGroups(inventory.machines?.filter(({ namespace }) => names.has(namespace)));
  const hasPods = groups.length === 0 || workloads.length > 0 || arriving.some((move) => move.machines === undefined);
  const upgrade = {
    unaided: hasPods
      ? completionBound(fleet, [...leaving, ...labelledPods(arriving, inventory)], longestDrainMs(inventory, names))
      : undefined,
    pods: sizes && { sizes, isBack },
    machines: { sizes: groups.map(countMachines), isBack },
  };
  return promisedBound(fleet.mover, upgrade, nowMs);
}

type Leaving = MovingPods & { readonly to: string | undefined };

function podsOfMove({ from, to, bucket }: Move): Leaving {
  return { bucket: bucket?.to ?? bucket?.from ?? '', revision: from, to };
}

/** Workloads that still have the label of an earlier revision. Krispr uses the setting of that one. */
function labelledPods(arriving: readonly Move[], inventory: Inventory): readonly MovingPods[] {
  const moves = new Map(arriving.map((move) => [move.namespace, podsOfMove(move)]));
  return meshedIn(inventory, new Set(moves.keys())).flatMap(({ namespace, revision }) => {
    const pods = moves.get(namespace);
    return pods === undefined || revision === undefined || revision === pods.to ? [] : { ...pods, revision };
  });
}

function podsOfSlots({ buckets, likely }: Edit): readonly Leaving[] {
  const certain = buckets.flatMap(({ bucket, moved }) => moved.map(({ from, to }) => ({ bucket, from, to })));
  return [...certain, ...likely].map(({ bucket, from, to }) => ({ bucket, revision: from, to }));
}
