// Starts an admission server that knows the owners of 150,000 pods, and measures its latency at 500 reviews per second.
import { admissionOptions } from '../../src/core/admission/install/index.ts';
import { chartTexts, istioSource } from '../../test/istio/chart.ts';
import type { Row } from '../measure.ts';
import { type Bodies, connect } from './load.ts';
import { paced } from './paced.ts';
import { cpuSeconds } from './process-stat.ts';
import { reviewOf } from './reviews.ts';
import { type Fairway, startFairway, waitUntil } from './server.ts';

const [deployments, replicaSetsEach] = [15_000, 10];
export const owners = deployments * (replicaSetsEach + 1);
export const revision = 'b-2';
export const inject = { path: `/inject/${revision}`, goalMs: 10 };

export async function withLargeCluster(measure: (fairway: Fairway) => Promise<Row[]>): Promise<Row[]> {
  const { config, values, mesh } = chartTexts(istioSource(), { revision });
  const configMaps = { [`istio-sidecar-injector-${revision}`]: { config, values }, [`istio-${revision}`]: { mesh } };
  const fairway = await startFairway({
    cluster: { deployments, replicaSetsEach, configMaps },
    flags: ['--inject', revision],
    // The flags of the Deployment from `fairway admission manifests`.
    nodeFlags: admissionOptions.split(' '),
  });
  try {
    await waitUntil(async () => (await fairway.metric('fairway_admission_owners')) === owners, 'all owners');
    await waitUntil(fairway.isReady, 'readiness');
    return await measure(fairway);
  } finally {
    await fairway.stop();
  }
}

/** One label in ten is outdated, which requires a patch and a log line. */
export function krisprBody({ first = 0, kilobytes = 10, pods = 1 }): Bodies {
  return (i) => {
    const workload = Math.floor((first + i) / pods);
    return reviewOf({ kilobytes, revision: workload % 10 === 0 ? 'a-1' : revision, workload, uid: first + i });
  };
}

interface Paced {
  readonly path: string;
  readonly goalMs: number;
  /** The number of consecutive pods from the same workload. */
  readonly pods: number;
  readonly seconds?: number;
}

/**
 * All reviews differ. The first ones are not measured, because the server is still compiling its code; their responses
 * are checked.
 */
export async function pacedRow(fairway: Fairway, { path, goalMs, pods, seconds = 60 }: Paced): Promise<Row> {
  const warmUpReviews = 1000;
  const pace = { perSecond: 500, seconds, connections: 8 };
  const load = connect(fairway.target(path), pace.connections);
  await load.run(krisprBody({ pods }), warmUpReviews);
  load.close();
  const before = cpuSeconds(fairway.pid);
  const { p50, p99, longest } = await paced(fairway.target(path), krisprBody({ first: warmUpReviews, pods }), pace);
  const cpuMs = (1000 * (cpuSeconds(fairway.pid) - before)) / (pace.perSecond * seconds);
  const what = `${path}: p50 and p99 of ${pace.seconds} s at ${pace.perSecond}/s, 10 kB, ${pods} pod${pods === 1 ? '' : 's'} a workload`;
  process.stderr.write(
    `${what}: ${p50.toFixed(1)}, ${p99.toFixed(1)}, longest ${longest.toFixed(1)} ms; ${cpuMs.toFixed(2)} ms of CPU time each\n`,
  );
  return { name: what, coldMs: p50, medianMs: p99, goalMs };
}
