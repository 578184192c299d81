// Evaluates settings of a fleet for a namespace and a revision, and the latest date at which an upgrade is finished.
import { createMatcher } from '../../formats/pattern/index.ts';
import type { Fleet } from './fleet.ts';

/**
 * How long after its last deploy a workload is relabelled. The revision's setting overrides that of the bucket, which overrides the fleet's. It
 * is at most the mover's pace, because new pods would otherwise undo the mover's work.
 */
export function remutateAfterMs(fleet: Fleet, bucket: string, revision: string): number {
  const override = fleet.revisions?.get(revision)?.remutateAfterMs ?? fleet.buckets.get(bucket)?.remutateAfterMs;
  const { pace } = fleet.mover;
  return Math.min(override ?? fleet.remutateAfterMs, typeof pace === 'number' ? pace : Number.POSITIVE_INFINITY);
}

/** What admission does with a pod without the label, by namespace. A plain name wins, and otherwise the longest pattern. A tie gives `leave`. */
export function unlabelledAction(fleet: Fleet): (namespace: string) => 'label' | 'leave' {
  const matcher = createMatcher(fleet.unlabelled);
  const byName = new Map(fleet.unlabelled.map(({ pattern, action }) => [pattern.text, action]));
  return (namespace) => {
    const actions = matcher.longest(namespace).map(({ action }) => action);
    return byName.get(namespace) ?? (actions.includes('label') && !actions.includes('leave') ? 'label' : 'leave');
  };
}

/** Karpenter's default for `expireAfter`, used if fairway.yml has no `maxNodeLifetime`. */
export const defaultNodeLifetimeMs = 720 * 3_600_000;

/** The longest time from an edit until every pod has moved. */
export interface CompletionBound {
  /** The longest age after which a workload that moves is relabelled. */
  readonly ageMs: number;
  /** The longest lifetime of a node. */
  readonly nodeLifetimeMs: number;
  /** The longest time in which a node drains. */
  readonly drainMs: number;
  readonly totalMs: number;
  /** Whether `nodeLifetimeMs` is Karpenter's default. */
  readonly assumedLifetime: boolean;
}

/** Pods that an edit moves. */
export interface MovingPods {
  readonly bucket: string;
  /** The revision that they leave. Undefined: unknown. */
  readonly revision: string | undefined;
}

/** After `ageMs`, every new pod gets the new revision, and within `nodeLifetimeMs` + `drainMs` every pod is replaced. */
export function completionBound(fleet: Fleet, moving: readonly MovingPods[], drainMs: number): CompletionBound {
  const ageMs =
    moving.length === 0 ? fleet.remutateAfterMs : longest(moving.map((pods) => relabelledAfterMs(fleet, pods)));
  const nodeLifetimeMs = fleet.maxNodeLifetimeMs ?? defaultNodeLifetimeMs;
  return {
    ageMs,
    nodeLifetimeMs,
    drainMs,
    totalMs: ageMs + nodeLifetimeMs + drainMs,
    assumedLifetime: fleet.maxNodeLifetimeMs === undefined,
  };
}

/** As Krispr decides: the setting of the old revision applies, and a retired one is replaced at once. */
function relabelledAfterMs(fleet: Fleet, { bucket, revision }: MovingPods): number {
  const listed = [...(fleet.revisions?.values() ?? [])].filter(({ retired }) => !retired);
  if (revision === undefined)
    return longest(['', ...listed.map(({ name }) => name)].map((name) => remutateAfterMs(fleet, bucket, name)));
  return fleet.revisions?.get(revision)?.retired === true ? 0 : remutateAfterMs(fleet, bucket, revision);
}

function longest(timesMs: readonly number[]): number {
  return timesMs.reduce((most, each) => Math.max(most, each), 0);
}
