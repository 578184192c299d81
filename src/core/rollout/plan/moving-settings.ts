// The settings of fairway.yml whose edit can move workloads, although each namespace keeps its revision.
import { type Fleet, type FleetMover, mayBeginUpdates, remutateAfterMs } from '../fleet/index.ts';

/** Their keys, sorted; undefined if there are none. */
export function movingSettings(from: Fleet | undefined, to: Fleet, nowMs: number): readonly string[] | undefined {
  if (from === undefined) return undefined;
  const keys = [
    ...(labelsMore(from, to) ? ['admission.unlabelled'] : []),
    ...(kindNames(to).isSubsetOf(kindNames(from)) ? [] : ['kinds']),
    ...(paceMs(to) < paceMs(from) ? ['mover.pace'] : []),
    ...moverKeys(from.mover, to.mover, nowMs),
    // The pace also limits remutateAfter, and has its own key.
    ...(relabelsSooner({ ...from, mover: to.mover }, to) ? ['remutateAfter'] : []),
    ...[...retired(to).difference(retired(from))].map((name) => `revisions.${name}.retired`),
  ];
  return keys.length === 0 ? undefined : keys.toSorted();
}

/** The settings that have kept workloads waiting, and no longer do. Virtual machines move without a pace. */
function moverKeys(from: FleetMover, to: FleetMover, nowMs: number): readonly string[] {
  const isFrozen = ({ freezes }: FleetMover): boolean => !mayBeginUpdates({ freezes, windows: [] }, nowMs);
  const isInWindow = ({ windows }: FleetMover): boolean => mayBeginUpdates({ freezes: [], windows }, nowMs);
  return [
    ...(isFrozen(from) && !isFrozen(to) ? ['mover.freezes'] : []),
    ...(!isInWindow(from) && isInWindow(to) ? ['mover.windows'] : []),
    ...(to.machines.stopAfterFailures > from.machines.stopAfterFailures ? ['mover.machines.stopAfterFailures'] : []),
    ...(mayAllowMore(from.machines.maxUnavailable, to.machines.maxUnavailable)
      ? ['mover.machines.maxUnavailable']
      : []),
    ...(to.machines.spreadMs < from.machines.spreadMs ? ['mover.machines.spread'] : []),
    ...(to.pace !== 'off' && to.ways.some((way) => !from.ways.includes(way)) ? ['mover.ways'] : []),
  ];
}

/** A number and a percentage cannot be compared without the size of the group. */
function mayAllowMore(from: number | string, to: number | string): boolean {
  return typeof from !== typeof to || Number.parseFloat(`${to}`) > Number.parseFloat(`${from}`);
}

function kindNames({ kinds }: Fleet): ReadonlySet<string> {
  return new Set(kinds.map(({ apiVersion, kind }) => `${apiVersion}/${kind}`));
}

/** Admission replaces the labels of these revisions at once. */
function retired({ revisions }: Fleet): ReadonlySet<string> {
  return new Set([...(revisions?.values() ?? [])].filter((each) => each.retired).map(({ name }) => name));
}

/** Whether a pattern with `label` is new, or an exception from one is gone. */
function labelsMore(from: Fleet, to: Fleet): boolean {
  const patterns = ({ unlabelled }: Fleet, wanted: string): ReadonlySet<string> =>
    new Set(unlabelled.filter(({ action }) => action === wanted).map(({ pattern }) => pattern.text));
  const labelled = patterns(to, 'label');
  if (labelled.size === 0) return false;
  return !labelled.isSubsetOf(patterns(from, 'label')) || !patterns(from, 'leave').isSubsetOf(patterns(to, 'leave'));
}

/** Only for comparisons. With `deadline`, the mover acts later than with any time. */
function paceMs({ mover: { pace } }: Fleet): number {
  if (pace === 'off') return Number.POSITIVE_INFINITY;
  return pace === 'deadline' ? Number.MAX_SAFE_INTEGER : pace;
}

function relabelsSooner(from: Fleet, to: Fleet): boolean {
  const isSooner = (bucket: string, revision: string): boolean =>
    remutateAfterMs(to, bucket, revision) < remutateAfterMs(from, bucket, revision);
  const buckets = ['', ...from.buckets.keys(), ...to.buckets.keys()];
  const revisions = [from, to].flatMap((fleet) => [...(fleet.revisions?.keys() ?? [])]);
  return buckets.some((bucket) => isSooner(bucket, '')) || revisions.some((revision) => isSooner('', revision));
}
