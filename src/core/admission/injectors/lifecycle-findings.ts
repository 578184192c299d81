// Finds settings in `lifecycle` of fairway.yml that pods do not get, because istiod does not read that file.
import type { Fleet } from '../../rollout/fleet/index.ts';
import type { Problem } from '../../std/errors.ts';
import { listNames } from '../../std/list-names.ts';

/** `revisions` are injected by istiod. terminationDrainDuration is not reported, because users repeat that of the mesh for `mutate`. */
export function lifecycleFindings(lifecycle: Fleet['lifecycle'], revisions: readonly string[]): readonly Problem[] {
  const { hold = false, preStop, postStart, exitOnZero = 'off' } = lifecycle ?? {};
  if (revisions.length === 0 || !(hold || exitOnZero !== 'off' || (preStop ?? postStart) !== undefined)) return [];
  const message = `\`lifecycle\` of fairway.yml has no effect on pods of ${listNames(revisions)}, because istiod injects them`;
  const hint = "install Fairway's injector for them (--inject), or move the settings into the mesh configuration";
  return [{ code: 'lifecycle-unused', severity: 'warning', message, hint }];
}
