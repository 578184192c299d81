// Tries the injection templates that workloads name with the revisions of rollouts.yml.
import type { Snapshot } from '../../core/admission/injectors/index.ts';
import type { Problem } from '../../core/std/errors.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { freeNamespaces, readTemplateRejections } from '../shared/template-rejections.ts';
import { nextRevisionFinder } from './next-revision.ts';

/** @param preferred the namespace for dry runs that the user has named */
export async function readOwnTemplateProblems(
  cluster: ApiServer,
  snapshot: Snapshot,
  preferred?: string,
): Promise<readonly Problem[]> {
  const nextRevisionOf = nextRevisionFinder(snapshot);
  const running = new Map(snapshot.proxies.map(({ workload, revision }) => [workload, revision]));
  const ofPods = (snapshot.templatePods ?? []).map((each) => ({ ...each, key: each.workload, isOutside: false }));
  const users = [...snapshot.workloads, ...ofPods].flatMap(({ key, namespace, customInjection, isOutside }) => {
    const to = customInjection === undefined || isOutside === true ? undefined : nextRevisionOf(namespace);
    return to === undefined ? [] : { workload: key, namespace, customInjection, from: running.get(key), to };
  });
  const spare = [...(preferred === undefined ? [] : [preferred]), ...freeNamespaces(snapshot.namespaces)];
  return (await readTemplateRejections(cluster, users, spare)).problems;
}
