// Tries whether namespaces with running proxies accept the sidecar of their revision in rollouts.yml.
import type { Snapshot } from '../../core/admission/injectors/index.ts';
import type { Problem } from '../../core/std/errors.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { readSidecarRejections } from '../shared/sidecar-rejections.ts';
import { nextRevisionFinder } from './next-revision.ts';

export async function readNextSidecarProblems(cluster: ApiServer, snapshot: Snapshot): Promise<readonly Problem[]> {
  const nextRevisionOf = nextRevisionFinder(snapshot);
  const changes = snapshot.proxies.flatMap(({ workload, revision: from }) => {
    const [namespace = ''] = workload.split('/');
    const to = nextRevisionOf(namespace);
    return to === undefined ? [] : { namespace, from, to };
  });
  return (await readSidecarRejections(cluster, changes, snapshot.namespaces)).problems;
}
