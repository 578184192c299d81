// After a rollback, a pod's first proxy can have the bad revision. `move -A --back` must not return to it.
import type { Prepared } from '../../apps/mover/prepare.ts';
import type { Fleet } from '../../core/rollout/fleet/index.ts';
import { isLowerVersion } from '../../core/rollout/plan/index.ts';
import { type Pod, recordOf } from '../../core/sidecar/handover/index.ts';

/** Refuses a pod whose first revision has a higher version than its present one. */
export function refuseUpgradeBack(pod: Pod, fleet: Fleet | undefined): Prepared | undefined {
  const record = recordOf(pod);
  if (record === undefined || !isLowerVersion(record.revision, record.from.revision, fleet)) return undefined;
  const because = `it was rolled back to ${record.revision}, and --back would give it the higher version ${record.from.revision} again`;
  return { kind: 'refused', refusal: { because, hint: 'if you want that, name its namespace with -n instead of -A' } };
}
