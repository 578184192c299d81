// Tries the injection templates that workloads name with the revisions of rollouts.yml.
import { injectorsOf, revisionBehind, type Snapshot } from '../../core/admission/injectors/index.ts';
import type { Problem } from '../../core/std/errors.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { freeNamespaces, readTemplateRejections } from '../shared/template-rejections.ts';

/** @param preferred the namespace for dry runs that the user has named */
export async function readOwnTemplateProblems(
  cluster: ApiServer,
  { configurations, namespaces, workloads, rules }: Snapshot,
  preferred?: string,
): Promise<readonly Problem[]> {
  const injectors = injectorsOf(configurations);
  const users = workloads.flatMap(({ key, namespace, customInjection, isOutside }) => {
    const desired = customInjection === undefined || isOutside === true ? undefined : rules?.revisionOf(namespace);
    const to = desired === undefined ? undefined : revisionBehind(injectors, desired);
    // Another finding reports a revision that is not installed.
    return to !== undefined && injectors.some(({ revision }) => revision === to)
      ? { workload: key, namespace, customInjection, to }
      : [];
  });
  const spare = [...(preferred === undefined ? [] : [preferred]), ...freeNamespaces(namespaces)];
  return (await readTemplateRejections(cluster, users, spare)).problems;
}
