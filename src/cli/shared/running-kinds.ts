// Finds running pods that may not work with their next kind of sidecar, although no template shows that. A webhook may have added their init
// container, as Vault's injector does, or an operator may have created them.
import type { Problem } from '../../core/std/errors.ts';
import { asObject } from '../../core/std/json.ts';
import { controllersAbove, directController, injectedPodProblems, notEnded } from '../../core/workload/index.ts';
import { workloadKey } from '../../core/workload/manifests/index.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { replicaSetsOf } from './cluster-objects.ts';
import { inBatches } from './in-batches.ts';
import { list, type Named } from './list-objects.ts';
import type { RevisionChange } from './sidecar-rejections.ts';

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
  const changing = changes.filter(({ from, to }) => kinds.has(to) && kinds.get(from) === !kinds.get(to));
  const next = new Map(changing.map(({ namespace, to }) => [namespace, to]));
  const batches = await inBatches([...next], ([namespace, revision]) =>
    readNamespace(cluster, namespace, { revision, isNative: kinds.get(revision) === true }),
  );
  const found = batches.flat(2);
  const topOf = controllersAbove(found.length === 0 ? [] : await replicaSetsOf(cluster));
  const problems = found.map(({ namespace, owner, problem }) => {
    const path = workloadKey({ name: '', ...topOf(namespace, owner), namespace });
    return [path, { ...problem, path }] as const;
  });
  return [...new Map(problems).values()].filter(({ path }) => !reported.has(path));
}

async function readNamespace(cluster: ApiServer, namespace: string, next: Parameters<typeof injectedPodProblems>[1]) {
  const path = `/api/v1/namespaces/${namespace}/pods?fieldSelector=${encodeURIComponent(notEnded)}`;
  return await list(cluster, path, undefined, (pod) =>
    injectedPodProblems(asObject(pod), next).map((problem) => ({
      namespace,
      owner: directController(pod as Named),
      problem,
    })),
  );
}
