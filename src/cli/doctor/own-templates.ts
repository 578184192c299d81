// Tries the injection templates that workloads name with the revisions of rollouts.yml.
import { injectorsOf, revisionBehind, type Snapshot } from '../../core/admission/injectors/index.ts';
import type { Problem } from '../../core/std/errors.ts';
import { membershipOf, overridingLabel } from '../../core/workload/index.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { readTemplateRejections } from '../shared/template-rejections.ts';

export async function readOwnTemplateProblems(cluster: ApiServer, snapshot: Snapshot): Promise<readonly Problem[]> {
  const { configurations, namespaces, workloads, proxies, rules } = snapshot;
  const injectors = injectorsOf(configurations);
  const running = Map.groupBy(proxies, ({ workload }) => workload);
  const free = namespaces
    .filter(
      (each) =>
        overridingLabel(each.labels) === undefined &&
        membershipOf({ namespace: each, pod: { labels: {} } }).kind !== 'out',
    )
    .map(({ name }) => name);
  const users = workloads.flatMap(({ key, namespace: own, templates }) => {
    const desired = templates === undefined ? undefined : rules?.revisionOf(own);
    const namespace = desired === undefined || free.includes(own) ? own : free[0];
    if (desired === undefined || namespace === undefined) return [];
    const to = revisionBehind(injectors, desired);
    return (running.get(key) ?? []).map(({ revision: from }) => ({ workload: key, namespace, templates, from, to }));
  });
  return await readTemplateRejections(cluster, users);
}
