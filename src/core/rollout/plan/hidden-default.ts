// The name `default` can be a revision and a revision tag. The tag wins, so a rollback to that revision moves nothing.
import type { Problem } from '../../std/errors.ts';
import type { Fleet } from '../fleet/index.ts';
import type { Assignment } from '../spec/index.ts';

/**
 * A warning if namespaces get `default`, fairway.yml gives it an address or an image of its own, and the tag stands for another one.
 * @param actual the revision for which the tag stands; `default` without a tag
 */
export function hiddenDefault(assignments: readonly Assignment[], actual: string, fleet: Fleet): readonly Problem[] {
  const key = fleet.revisions?.get('default')?.discoveryAddress === undefined ? 'proxyImage' : 'discoveryAddress';
  const [own, other] = ['default', actual].map((name) => fleet.revisions?.get(name)?.[key]);
  const isUsed = assignments.some((each) => each.kind === 'assigned' && each.revision === 'default');
  if (!isUsed || own === undefined || own === other) return [];
  const message = `rollouts.yml uses the revision default, but the tag default stands for ${actual}, so these pods get ${actual}`;
  const hint = `to go back to the revision default, first run \`istioctl tag set default --revision default --overwrite\`. Otherwise write ${actual} in rollouts.yml`;
  return [{ code: 'revision-hidden', severity: 'warning', message, hint }];
}
