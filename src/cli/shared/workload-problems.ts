// Finds problems in whole pods, and reports one for each workload.
import type { Problem } from '../../core/std/errors.ts';
import { asObject, type JsonObject } from '../../core/std/json.ts';
import { controllersAbove, directController } from '../../core/workload/index.ts';
import { workloadKey } from '../../core/workload/manifests/index.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { replicaSetsOf } from './cluster-objects.ts';
import { list, type Named, noneIfForbidden } from './list-objects.ts';
import { mapConcurrently } from './map-concurrently.ts';

interface PodSearch<Found> {
  /** The path of the list request. */
  readonly path: string;
  readonly problemsOf: (pod: JsonObject) => readonly Found[];
}

/** The path of each problem is the key of the workload. */
export async function readWorkloadProblems(
  cluster: ApiServer,
  searches: readonly PodSearch<Problem>[],
): Promise<readonly Problem[]> {
  const all = await readByWorkload(cluster, searches);
  return [...new Map(all.map(({ workload: path, found }) => [path, { ...found, path }])).values()];
}

/** Each result with the key of its pod's workload. */
export async function readByWorkload<Found>(cluster: ApiServer, searches: readonly PodSearch<Found>[]) {
  const all = (await mapConcurrently(searches, (search) => readByOwner(cluster, search))).flat(2);
  if (all.length === 0) return [];
  // The owner of a namespace may list only its own.
  const [first, second] = new Set(all.map(({ namespace }) => namespace));
  const sets = await replicaSetsOf(cluster, second === undefined ? first : undefined).catch(noneIfForbidden);
  const topOf = controllersAbove(sets);
  return all.map(({ namespace, owner, found }) => ({
    workload: workloadKey({ name: '', ...topOf(namespace, owner), namespace }),
    found,
  }));
}

async function readByOwner<Found>(cluster: ApiServer, { path, problemsOf }: PodSearch<Found>) {
  return await list(cluster, path, undefined, (pod) =>
    problemsOf(asObject(pod)).map((found) => ({
      namespace: (pod as Named).metadata.namespace,
      owner: directController(pod as Named),
      found,
    })),
  );
}
