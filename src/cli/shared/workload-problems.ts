// Finds problems in whole pods, and reports one for each workload.
import type { Problem } from '../../core/std/errors.ts';
import { asObject, type JsonObject } from '../../core/std/json.ts';
import { controllersAbove, directController } from '../../core/workload/index.ts';
import { workloadKey } from '../../core/workload/manifests/index.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { replicaSetsOf } from './cluster-objects.ts';
import { inBatches } from './in-batches.ts';
import { list, type Named } from './list-objects.ts';

interface PodSearch {
  /** The path of the list request. */
  readonly path: string;
  readonly problemsOf: (pod: JsonObject) => readonly Problem[];
}

/** The path of each problem is the key of the workload. `scope` is the namespace of all searches, if they have only one. */
export async function readWorkloadProblems(
  cluster: ApiServer,
  searches: readonly PodSearch[],
  scope?: string,
): Promise<readonly Problem[]> {
  const found = (await inBatches(searches, (search) => readOwnerProblems(cluster, search))).flat(2);
  const topOf = controllersAbove(found.length === 0 ? [] : await replicaSetsOf(cluster, scope));
  const problems = found.map(({ namespace, owner, problem }) => {
    const path = workloadKey({ name: '', ...topOf(namespace, owner), namespace });
    return [path, { ...problem, path }] as const;
  });
  return [...new Map(problems).values()];
}

async function readOwnerProblems(cluster: ApiServer, { path, problemsOf }: PodSearch) {
  return await list(cluster, path, undefined, (pod) =>
    problemsOf(asObject(pod)).map((problem) => ({
      namespace: (pod as Named).metadata.namespace,
      owner: directController(pod as Named),
      problem,
    })),
  );
}
