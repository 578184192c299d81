// Tries whether namespaces with running proxies accept the sidecar of their revision in rollouts.yml.
import { injectorsOf, revisionBehind, type Snapshot } from '../../core/admission/injectors/index.ts';
import type { Problem } from '../../core/std/errors.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { readSidecarRejections } from '../shared/sidecar-rejections.ts';

export async function readNextSidecarProblems(
  cluster: ApiServer,
  { configurations, namespaces, proxies, rules }: Snapshot,
): Promise<readonly Problem[]> {
  const injectors = injectorsOf(configurations);
  const changes = proxies.flatMap(({ workload, revision: from }) => {
    const [namespace = ''] = workload.split('/');
    const desired = rules?.revisionOf(namespace);
    const to = desired === undefined ? undefined : revisionBehind(injectors, desired);
    // Another finding reports a revision that is not installed.
    return to !== undefined && injectors.some(({ revision }) => revision === to) ? { namespace, from, to } : [];
  });
  return (await readSidecarRejections(cluster, changes, namespaces)).problems;
}
