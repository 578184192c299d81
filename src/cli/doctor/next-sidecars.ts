// Checks whether the running pods will work with their revision in rollouts.yml.
import type { Snapshot } from '../../core/admission/injectors/index.ts';
import type { Problem } from '../../core/std/errors.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { readSidecarKinds } from '../shared/istiods.ts';
import { readRevisionDifferences } from '../shared/revision-differences.ts';
import { readRunningKindProblems } from '../shared/running-kinds.ts';
import { readLaterGrowth, readSidecarRejections } from '../shared/sidecar-rejections.ts';
import { idleChanges } from './idle-namespaces.ts';
import { nextRevisionFinder } from './next-revision.ts';

export async function readNextSidecarProblems(
  cluster: ApiServer,
  snapshot: Snapshot,
  diagnosed: readonly Problem[],
): Promise<readonly Problem[]> {
  const reported = new Set(diagnosed.filter(({ code }) => code === 'sidecar-kind').map(({ path }) => path));
  const { changes, kept } = changesOf(snapshot, reported);
  const later = await readLaterGrowth(cluster, kept, snapshot.namespaces);
  const idle = idleChanges(snapshot);
  if (changes.length + idle.length === 0) return later;
  const kinds = await readSidecarKinds(cluster, snapshot.rules?.versionOf);
  return [
    ...(await readRunningKindProblems(cluster, changes, { kinds, reported })),
    ...(await readSidecarRejections(cluster, [...changes, ...idle], snapshot.namespaces)).problems,
    ...later,
    ...(await readRevisionDifferences(cluster, [...changes, ...idle.filter(({ isAssumed }) => !isAssumed)])),
  ];
}

/** `kept` has one entry for each namespace in which only the kind of sidecar is still to change. */
function changesOf(snapshot: Snapshot, reported: ReadonlySet<string | undefined>) {
  const nextRevisionOf = nextRevisionFinder(snapshot);
  const all = snapshot.proxies.flatMap(({ workload, revision: from }) => {
    const [namespace = ''] = workload.split('/');
    const to = nextRevisionOf(namespace);
    return to === undefined ? [] : { workload, namespace, from, to };
  });
  const changes = all.filter(({ from, to }) => from !== to);
  const kept = new Map(all.filter(({ workload }) => reported.has(workload)).map((each) => [each.namespace, each]));
  for (const { namespace } of changes) kept.delete(namespace);
  return { changes, kept: [...kept.values()] };
}
