// Checks whether the running pods will work with their revision in rollouts.yml.
import type { Snapshot } from '../../core/admission/injectors/index.ts';
import type { Problem } from '../../core/std/errors.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { readSidecarKinds } from '../shared/istiods.ts';
import { readRevisionDifferences } from '../shared/revision-differences.ts';
import { readRunningKindProblems } from '../shared/running-kinds.ts';
import { readSidecarRejections } from '../shared/sidecar-rejections.ts';
import { nextRevisionFinder } from './next-revision.ts';

export async function readNextSidecarProblems(
  cluster: ApiServer,
  snapshot: Snapshot,
  diagnosed: readonly Problem[],
): Promise<readonly Problem[]> {
  const nextRevisionOf = nextRevisionFinder(snapshot);
  const changes = snapshot.proxies.flatMap(({ workload, revision: from }) => {
    const [namespace = ''] = workload.split('/');
    const to = nextRevisionOf(namespace);
    return to === undefined || to === from ? [] : { namespace, from, to };
  });
  if (changes.length === 0) return [];
  const kinds = await readSidecarKinds(cluster, snapshot.rules?.versionOf);
  const reported = new Set(diagnosed.filter(({ code }) => code === 'sidecar-kind').map(({ path }) => path));
  return [
    ...(await readRunningKindProblems(cluster, changes, { kinds, reported })),
    ...(await readSidecarRejections(cluster, changes, snapshot.namespaces)).problems,
    ...(await readRevisionDifferences(cluster, changes)),
  ];
}
