// Finds the namespaces that have workloads in the mesh but no running proxy, such as those with only CronJobs.
import { injectorsOf, matching, type Snapshot } from '../../core/admission/injectors/index.ts';
import { membershipOf, selectableLabels } from '../../core/workload/index.ts';
import type { RevisionChange } from '../shared/change/trials.ts';
import { nextRevisionFinder } from './next-revision.ts';

interface IdleChange extends RevisionChange {
  /** The template has no label, or already the next one. So `from` is just another installed revision. */
  readonly isAssumed: boolean;
}

export function idleChanges(snapshot: Snapshot): readonly IdleChange[] {
  const { configurations, namespaces, proxies, workloads, rules } = snapshot;
  const [injectors, nextRevisionOf] = [injectorsOf(configurations), nextRevisionFinder(snapshot)];
  const busy = new Set(proxies.map(({ workload }) => workload.split('/')[0]));
  const labels = new Map(namespaces.map((each) => [each.name, selectableLabels(each)]));
  // A cluster-scoped owner has no namespace for a dry run.
  const idle = workloads.filter(
    ({ namespace, isOutside }) => namespace !== '' && !busy.has(namespace) && isOutside !== true,
  );
  return idle.flatMap(({ namespace, podLabels = {} }) => {
    const [to, own] = [nextRevisionOf(namespace), matching(injectors, labels.get(namespace) ?? {}, podLabels)];
    const isOut = membershipOf({ namespace: { labels: labels.get(namespace) ?? {} } }).kind === 'out';
    const isInMesh = own.length > 0 || (!isOut && rules?.labelsUnlabelled(namespace) === true);
    const from = [...own, ...injectors].find(({ revision }) => revision !== to);
    if (!isInMesh || to === undefined || from === undefined) return [];
    return { namespace, from: from.revision, to, isAssumed: !own.includes(from) };
  });
}
