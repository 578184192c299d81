// The rules of a cluster, in the form that `doctor` and `adopt` use.

import type { RuleFacts } from '../../core/admission/injectors/index.ts';
import { type ClusterFacts } from '../../core/admission/policy-table/index.ts';
import type { ReadRules } from '../../core/admission/review/index.ts';
import { proxyVersions } from '../../core/rollout/fleet/index.ts';
import { wantedRevision } from '../../core/rollout/hold/index.ts';
import { isLowerVersion } from '../../core/rollout/plan/index.ts';
import { isUnassigned } from '../../core/rollout/reach/index.ts';

/** The part of the rules that findings need. `images` are those of the control planes, by revision. */
export function ruleFacts(
  read: ReadRules | undefined,
  cluster?: Pick<ClusterFacts, 'holds' | 'served'>,
  images?: ReadonlyMap<string, string>,
): RuleFacts | undefined {
  if (read === undefined) return undefined;
  const { rules } = read;
  const wanted = (namespace: string) =>
    wantedRevision(namespace, { rules, holds: cluster?.holds, served: cluster?.served.revisions });
  return {
    versionOf: proxyVersions(read.fleet, images).versionOf,
    isLowerVersion: (revision, than) => isLowerVersion(revision, than, read.fleet, images),
    isRetired: rules.isRetired,
    revisionOf: (namespace) => wanted(namespace)?.revision,
    isHeld: (namespace) => wanted(namespace)?.hold !== undefined,
    isUnassigned: (namespace) => isUnassigned(rules.assignmentOf(namespace)),
    ageLimitMs: (namespace, revision) => {
      const assignment = rules.assignmentOf(namespace);
      return rules.remutateAfterMs(assignment.kind === 'assigned' ? assignment.bucket : '', revision);
    },
    labelsUnlabelled: (namespace) => rules.unlabelled(namespace) === 'label',
  };
}
