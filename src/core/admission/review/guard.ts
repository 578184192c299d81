// The shutdown guard at admission: runs the mutator of CI for the pod with its new label. The pod's containers, and the selectors of the injectors that
// the API server calls after Krispr, show whether the pod gets a proxy.
import type { FleetShutdownGuard } from '../../rollout/fleet/index.ts';
import {
  type NamespaceLabels,
  type PatchOperation,
  patchOf,
  type Subject,
  shutdownGuard,
} from '../../rollout/mutate/index.ts';
import { asObject } from '../../std/json.ts';
import { type Labels, revisionKey } from '../../workload/index.ts';
import type { Rules } from './verdict.ts';

export interface Guarded {
  readonly patch: readonly PatchOperation[];
  readonly warnings: readonly string[];
}

export interface GuardContext {
  /** Set if fairway.yml switches on the shutdown guard. */
  readonly guard?: FleetShutdownGuard | undefined;
  /** Whether an injector selects a pod with these labels; false if that is not known. */
  readonly injects?: (namespace: string, pod: Labels) => boolean;
  readonly rules: Rules;
  /** The version of the API server; undefined means that it is new enough. */
  readonly kubernetesMinor?: number | undefined;
  readonly namespaceLabels: NamespaceLabels;
}

/** The guard's patch for a pod whose revision label changes to `revision`, or stays if that is undefined. */
export function guardPod(
  subject: Subject,
  revision: string | undefined,
  context: GuardContext,
  obstacles: Obstacles,
): Guarded {
  const { guard, injects = () => false, rules, namespaceLabels, kubernetesMinor } = context;
  if (guard === undefined) return nothing;
  const labels = labelsWith(subject, revision);
  const mutator = shutdownGuard({
    ...guard,
    revisionOf: (namespace = '') => rules.assignmentOf(namespace),
    labelsOf: namespaceLabels,
    getsProxy: ({ namespace }) => injects(namespace ?? '', labels),
    ...(kubernetesMinor === undefined ? {} : { kubernetesMinor }),
  });
  const verdict = mutator.applies(subject);
  if (verdict.kind === 'applies')
    return unlessObstructed(
      { patch: patchOf(mutator, subject), warnings: verdict.remarks.map(({ message }) => message) },
      obstacles,
    );
  const isWarning = verdict.kind === 'skips' && verdict.remark.severity === 'warning';
  return isWarning ? { patch: [], warnings: [verdict.remark.message] } : nothing;
}

const nothing: Guarded = { patch: [], warnings: [] };

type Obstacles = Readonly<Record<'wasRejected' | 'staysUnguarded', boolean>>;

function unlessObstructed(guarded: Guarded, { wasRejected, staysUnguarded }: Obstacles): Guarded {
  if (guarded.patch.length === 0 || !(wasRejected || staysUnguarded)) return guarded;
  const cause = wasRejected ? 'a pod with it was rejected' : 'its classic sidecar could end before the guard';
  return { patch: [], warnings: [`no shutdown guard, because ${cause}`] };
}

function labelsWith(subject: Subject, revision: string | undefined): Labels {
  const labels = asObject(subject.at('template', ['metadata', 'labels'])) as Labels;
  return revision === undefined ? labels : { ...labels, [revisionKey]: revision };
}
