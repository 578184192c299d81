// Sends reviews over TLS with keep-alive, as API servers do. First `/inject` is compared with the istiod of the same
// API server, with the same templates: the processor time of each server. Then it measures a server that knows the
// owners of 150,000 pods: memory, `/krispr`, and latencies at 500 reviews per second. Each server has its own process;
// this process generates the load.

import type { Row } from './measure.ts';
import { inject, krisprBody, owners, pacedRow, revision, withLargeCluster } from './parts/large-cluster.ts';
import { connect, type Load, type Target } from './parts/load.ts';
import { startMesh } from './parts/mesh.ts';
import { cpuSeconds, memoryOf } from './parts/process-stat.ts';
import { reviewOf } from './parts/reviews.ts';
import { type Fairway, startFairway, waitUntil } from './parts/server.ts';

export const title = 'admission over TLS, HTTP/1.1 keep-alive';

const rounds = 3;
const reviewsPerRound = 500;
const podsOfWorkload = 20;

export async function run(): Promise<Row[]> {
  const rows = await besideIstiod();
  const istiodMs = rows.find((row) => row.name.startsWith('istiod'))?.medianMs ?? 0;
  return [...rows, ...(await withOwners(istiodMs))];
}

interface Setting {
  readonly kilobytes: number;
  readonly connections: number;
  /** The number of consecutive pods from the same workload. */
  readonly pods: number;
}

const settings: readonly Setting[] = [
  { kilobytes: 10, connections: 8, pods: 1 },
  { kilobytes: 10, connections: 1, pods: 1 },
  { kilobytes: 50, connections: 8, pods: 1 },
  { kilobytes: 50, connections: 1, pods: 1 },
  { kilobytes: 10, connections: 8, pods: podsOfWorkload },
];

interface Side {
  readonly pid: number;
  readonly target: Target;
}

async function besideIstiod(): Promise<Row[]> {
  const mesh = startMesh(revision);
  try {
    const flags = ['--inject', revision, '--compat', 'istio'];
    const fairway = await startFairway({ kubeconfig: mesh.kubeconfig, flags });
    try {
      await waitUntil(fairway.isReady, 'readiness');
      const ours = { pid: fairway.pid, target: fairway.target(`/inject/${revision}`) };
      const theirs = { pid: mesh.istiodPid, target: mesh.target('/inject') };
      const rows: Row[] = [];
      // Warm-up: both servers compile their code and reach their working memory.
      await compare({ kilobytes: 10, connections: 8, pods: 1 }, [ours, theirs]);
      for (const setting of settings) rows.push(...(await compare(setting, [ours, theirs])));
      for (const [who, { pid }] of [
        ['fairway', ours],
        ['istiod', theirs],
      ] as const)
        rows.push(memoryRow(`${who}, after it`, pid));
      return rows;
    } finally {
      await fairway.stop();
    }
  } finally {
    mesh.stop();
  }
}

/** The two servers take turns, so that other load on the machine affects both. */
async function compare(setting: Setting, sides: readonly [Side, Side]): Promise<Row[]> {
  const { kilobytes, connections, pods } = setting;
  const loads = sides.map(({ target }) => connect(target, connections));
  const times: [number[], number[]] = [[], []];
  let next = 0;
  try {
    for (let round = 0; round <= rounds; round++) {
      const bodies = bodiesFrom(setting, next);
      next += reviewsPerRound;
      for (const [i, side] of sides.entries()) times[i]?.push(await cpuPerThousand(side.pid, loads[i] as Load, bodies));
    }
  } finally {
    for (const load of loads) load.close();
  }
  const [ours, theirs] = times.map(summary) as [Times, Times];
  process.stderr.write(
    `${kilobytes} kB, ${connections} connections: ${times.map((each) => each.map(Math.round).join(' ')).join(' | ')}\n`,
  );
  const what = `CPU time of 1,000 reviews, ${kilobytes} kB, ${connections} connection${connections === 1 ? '' : 's'}${pods === 1 ? '' : `, ${pods} pods a workload`}`;
  return [
    { name: `/inject: ${what}`, ...ours },
    { name: `istiod: ${what}`, ...theirs, ratio: { times: theirs.medianMs / ours.medianMs, goal: 3 } },
  ];
}

function bodiesFrom({ kilobytes, pods }: Setting, first: number): readonly Buffer[] {
  return Array.from({ length: reviewsPerRound }, (_, i) =>
    reviewOf({ kilobytes, revision, workload: Math.floor((first + i) / pods), uid: first + i }),
  );
}

type Times = Pick<Row, 'coldMs' | 'medianMs'>;

function summary(times: readonly number[]): Times {
  const warm = times.slice(1).sort((a, b) => a - b);
  return { coldMs: times[0] ?? 0, medianMs: warm[Math.floor(warm.length / 2)] ?? 0 };
}

/** The processor time of a server in milliseconds. */
async function cpuPerThousand(pid: number, load: Load, bodies: readonly Buffer[]): Promise<number> {
  const before = cpuSeconds(pid);
  await load.run((i) => bodies[i] ?? Buffer.alloc(0), bodies.length);
  return ((cpuSeconds(pid) - before) * 1e6) / bodies.length;
}

async function withOwners(istiodMs: number): Promise<Row[]> {
  return withLargeCluster(async (fairway) => {
    const synced = memoryRow(`fairway, ${owners.toLocaleString('en')} owners known`, fairway.pid);
    const krispr = await krisprRows(fairway, istiodMs);
    const latencies = [
      await pacedRow(fairway, { path: '/krispr', goalMs: 5, pods: 1 }),
      await pacedRow(fairway, { ...inject, pods: podsOfWorkload }),
      await pacedRow(fairway, { ...inject, pods: 1 }),
    ];
    return [...krispr, ...latencies, synced, { ...memoryRow('the same, after it', fairway.pid), goalMs: 512 }];
  });
}

async function krisprRows(fairway: Fairway, istiodMs: number): Promise<Row[]> {
  const rows: Row[] = [];
  for (const kilobytes of [10, 50]) {
    const load = connect(fairway.target('/krispr'), 8);
    const bodyOf = krisprBody({ kilobytes });
    const bodies = Array.from({ length: reviewsPerRound }, (_, i) => bodyOf(i));
    const times: number[] = [];
    for (let round = 0; round <= rounds; round++) times.push(await cpuPerThousand(fairway.pid, load, bodies));
    load.close();
    const row = { name: `/krispr: CPU time of 1,000 reviews, ${kilobytes} kB, 8 connections`, ...summary(times) };
    rows.push(kilobytes === 10 ? { ...row, goalMs: istiodMs / 8 } : row);
  }
  return rows;
}

function memoryRow(what: string, pid: number): Row {
  const { residentMb, peakMb } = memoryOf(pid);
  return { name: `${what}: peak and resident memory`, coldMs: peakMb, medianMs: residentMb, unit: 'MB' };
}
