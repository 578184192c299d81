// Removes the findings about workloads that a setting of the mesh makes wrong.
import { mergesMetrics, withoutMetricsPort } from '../../core/workload/index.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { readMeshConfigMaps } from './control-planes.ts';
import type { Workload } from './lean-workload.ts';

/** If no revision merges metrics, no injector checks the metrics port. */
export async function withMeshSettings(cluster: ApiServer, all: readonly Workload[]): Promise<readonly Workload[]> {
  if (all.every(({ rejections }) => rejections === undefined)) return all;
  const merges = (await readMeshConfigMaps(cluster)).flatMap((each) => mergesMetrics(each) ?? []);
  if (merges.length === 0 || merges.includes(true)) return all;
  return all.map((each) => ({
    ...each,
    rejections: withoutMetricsPort(each.rejections, each.spec?.template?.metadata?.annotations),
  }));
}
