// After a rollback, the proxy that a pod was created with is the bad one. `--back` must not return to it by accident.
import type { Prepared } from '../../apps/mover/prepare.ts';
import type { Fleet } from '../../core/rollout/fleet/index.ts';
import { isLowerVersion } from '../../core/rollout/plan/index.ts';
import { type Pod, recordOf } from '../../core/sidecar/handover/index.ts';
import type { MoveFlags } from './flags.ts';

interface Wanted {
  /** What rollouts.yml or the hold gives the namespace. Undefined without both. */
  readonly revision: string | undefined;
  readonly isHeld: boolean;
  readonly fleet: Fleet | undefined;
}

/** Refuses a pod that `--back` would give a higher version. One namespace may go there, unless the rules give it another revision. */
export function refuseUpgradeBack(
  pod: Pod,
  { back, allNamespaces }: Pick<MoveFlags, 'back' | 'allNamespaces'>,
  { revision, isHeld, fleet }: Wanted,
): Prepared | undefined {
  const record = back === true && !isHeld ? recordOf(pod) : undefined;
  if (record === undefined || !isLowerVersion(record.revision, record.from.revision, fleet)) return undefined;
  const first = record.from.revision;
  if (allNamespaces !== true && (revision ?? first) === first) return undefined;
  const because = `it was rolled back to ${record.revision}, and --back would give it the higher version ${first} again`;
  return { kind: 'refused', refusal: { because, hint: `leave it as it is, or move it with --to ${first}` } };
}
