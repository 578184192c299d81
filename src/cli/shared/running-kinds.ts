// Finds running pods that may not work with their next kind of sidecar, although no template shows that. A webhook may have added their init
// container, as Vault's injector does, or an operator may have created them.
import type { Problem } from '../../core/std/errors.ts';
import type { JsonObject } from '../../core/std/json.ts';
import { injectedPodProblems, notEnded } from '../../core/workload/index.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { podsPath } from './pods.ts';
import type { RevisionChange } from './sidecar-rejections.ts';
import { readWorkloadProblems } from './workload-problems.ts';

interface Known {
  /** By revision: whether its sidecars are native. */
  readonly kinds: ReadonlyMap<string, boolean>;
  /** The keys of the workloads whose template has such a finding already. */
  readonly reported: ReadonlySet<string | undefined>;
}

/** One warning for each workload. Whole pods are large, so they are read only where the kind of sidecar changes. */
export async function readRunningKindProblems(
  cluster: ApiServer,
  changes: readonly RevisionChange[],
  { kinds, reported }: Known,
): Promise<readonly Problem[]> {
  const changing = changes.filter((each) => changesKind(each, kinds));
  const next = new Map(changing.map(({ namespace, to }) => [namespace, to]));
  const searches = Array.from(next, ([namespace, revision]) => ({
    path: podsPath(notEnded, namespace),
    problemsOf: (pod: JsonObject) => injectedPodProblems(pod, { revision, isNative: kinds.get(revision) === true }),
  }));
  return (await readWorkloadProblems(cluster, searches)).filter(({ path }) => !reported.has(path));
}

export function changesKind({ from, to }: Omit<RevisionChange, 'namespace'>, kinds: Known['kinds']): boolean {
  return kinds.has(to) && kinds.get(from) === !kinds.get(to);
}
