// Sends reviews at a fixed rate, whether or not earlier responses have arrived; waiting for a slow response would hide
// it. vegeta, a Go program, generates the load, because the garbage collection of a load generator in Node dominated
// the 99th percentile of a server that responds in one or two milliseconds.
import { execFile, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { goTool } from './go-tool.ts';
import type { Bodies, Target } from './load.ts';

export interface Pace {
  readonly perSecond: number;
  readonly seconds: number;
  readonly connections: number;
}

/** Milliseconds from when a review was due to its answer. */
export interface Latencies {
  readonly p50: number;
  readonly p99: number;
  readonly longest: number;
}

/** Throws if an answer is missing or is not 200. */
export async function paced(target: Target, bodies: Bodies, pace: Pace): Promise<Latencies> {
  const vegeta = goTool('github.com/tsenart/vegeta/v12', 'v12.12.0');
  const folder = mkdtempSync(join(tmpdir(), 'fairway-paced-'));
  try {
    const ca = join(folder, 'ca.crt');
    const results = join(folder, 'results');
    writeFileSync(ca, target.ca);
    // Generating the reviews during the measurement would take a fifth of a core from the server.
    const reviews = join(folder, 'reviews');
    await writeFile(reviews, targets(target, bodies, pace), { flush: true });
    const files = [`-targets=${reviews}`, `-root-certs=${ca}`, `-output=${results}`];
    await promisify(execFile)(vegeta, ['attack', ...flags(pace), ...files]);
    return latencies(spawnSync(vegeta, ['report', '-type=json', results], { encoding: 'utf8' }).stdout, pace);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

function flags({ perSecond, seconds, connections }: Pace): readonly string[] {
  const sockets = [`-connections=${connections}`, `-max-connections=${connections}`, '-http2=false', '-timeout=30s'];
  return ['-format=json', '-lazy', `-rate=${perSecond}`, `-duration=${seconds}s`, ...sockets];
}

/** One line per review. */
function* targets({ serverName, port, path }: Target, bodies: Bodies, { perSecond, seconds }: Pace): Generator<string> {
  const to = {
    method: 'POST',
    url: `https://${serverName}:${port}${path}`,
    header: { 'Content-Type': ['application/json'] },
  };
  for (let i = 0; i < perSecond * seconds; i++)
    yield `${JSON.stringify({ ...to, body: bodies(i).toString('base64') })}\n`;
}

interface Report {
  readonly requests: number;
  readonly success: number;
  readonly errors: readonly string[];
  /** Nanoseconds. */
  readonly latencies: Readonly<Record<'50th' | '99th' | 'max', number>>;
}

function latencies(json: string, { perSecond, seconds }: Pace): Latencies {
  const { requests, success, errors, latencies: taken } = JSON.parse(json) as Report;
  // The clock may end before the last ones are due.
  if (requests < 0.99 * perSecond * seconds || success !== 1)
    throw new Error(`${requests} answers, ${success * 100} % of them good: ${errors.join(', ')}`);
  return { p50: taken['50th'] / 1e6, p99: taken['99th'] / 1e6, longest: taken.max / 1e6 };
}
