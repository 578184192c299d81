// A short form of the slowest latency of admission.ts: `/inject` when each pod belongs to another workload. Needs no rig.
import type { Row } from './measure.ts';
import { inject, pacedRow, withLargeCluster } from './parts/large-cluster.ts';

export const title = 'latency of /inject';

export function run(): Promise<Row[]> {
  return withLargeCluster(async (fairway) => [await pacedRow(fairway, { ...inject, pods: 1, seconds: 25 })]);
}
