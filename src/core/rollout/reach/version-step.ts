// What must happen before the label of a namespace gives its workloads another version of Istio. Krispr cannot keep their revision there.
import { listNames } from '../../std/list-names.ts';
import { startsForwardingHooks, startsRejecting } from '../../workload/index.ts';
import { proxyObstacle, uninjectHint } from './proxy-obstacle.ts';
import { unpinHint } from './reach.ts';

type Workload = Parameters<typeof proxyObstacle>[0] & {
  readonly key: string;
  readonly hasOutdatedAgent?: true | undefined;
  readonly rejections?: Parameters<typeof startsRejecting>[0];
};

/** Undefined if the pods of all these workloads start with `revision`, which has the version `to`. */
export function versionStep(
  workloads: readonly Workload[],
  revision: string,
  versions: Readonly<Record<'from' | 'to', string | undefined>>,
): string | undefined {
  const keysOf = (fails: (workload: Workload) => boolean) => workloads.filter(fails).map(({ key }) => key);
  const outdated = keysOf((each) => each.hasOutdatedAgent === true);
  if (outdated.length > 0 && startsForwardingHooks(versions)) return unpinHint(outdated);
  const tooNew = keysOf((each) => proxyObstacle(each, versions.to) === 'proxy-too-new');
  if (tooNew.length > 0) return uninjectHint(tooNew, revision);
  const rejected = keysOf((each) => startsRejecting(each.rejections, versions));
  if (rejected.length === 0) return undefined;
  return `first correct the annotations of ${listNames(rejected)} that ${revision} rejects; \`fairway doctor\` names them`;
}
