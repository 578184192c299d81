// The control plane sends far more data than the agent's memory limit, and Envoy (simulated by the test) reads slowly.
// The agent must not buffer the data, and must release its memory later, on Node and as a single file.
import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, type TestContext, test } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { buildAgent } from '../../scripts/build-agent.ts';
import { nodeGrpc } from '../../src/adapters/node/grpc/index.ts';
import { encode } from '../../src/core/formats/wire/index.ts';
import type { GrpcPiece } from '../../src/ports/grpc.ts';
import { resource } from '../xds/resources.ts';
import { startScene, until, waitUntilReady } from './scene.ts';
import { newMesh, planeAt, rootFile, startPlane } from './xds-scene.ts';

const folder = mkdtempSync(join(tmpdir(), 'agent-push-'));
after(() => rmSync(folder, { recursive: true }));

const typeUrl = 'type.googleapis.com/envoy.config.cluster.v3.Cluster';
const pushBytes = 100 * 2 ** 20;
const timeLimit = { timeout: 180_000 };

/** Allowed growth after a push. */
const maxKeptMb = 10;
const withinMs = 60_000;

const maxPeakMb = 40;

for (const [what, agent] of [
  ['on Node', () => join(import.meta.dirname, '../../src/cli/pilot-agent.ts')],
  ['as one file', () => buildAgent('linux-x64', folder)],
] as const) {
  test(`the agent ${what} forwards 100 MB to a slow reader without buffering`, timeLimit, async (t) => {
    const pushes = await startPushes(t, agent());
    const { pid, pushed } = pushes;
    await pushed(1000);
    const beforeMb = memory(pid, 'VmRSS');
    writeFileSync(`/proc/${pid}/clear_refs`, '5'); // resets the peak
    assert.ok((await pushed(pushBytes)) > pushBytes);
    const found = { beforeMb, peakMb: memory(pid, 'VmHWM'), afterMb: memory(pid, 'VmRSS') };
    process.stderr.write(`${what}: ${JSON.stringify(found)}\n`);
    assert.ok(found.peakMb <= beforeMb + maxPeakMb, JSON.stringify(found));
    await releasesMemory(pushes, beforeMb);
  });
}

async function releasesMemory({ pid }: Pushes, beforeMb: number): Promise<void> {
  const endedMs = performance.now();
  const isBack = (): boolean => memory(pid, 'VmRSS') <= beforeMb + maxKeptMb;
  await until(`RSS is at most ${maxKeptMb} MB more than ${beforeMb} MB`, isBack, withinMs);
  process.stderr.write(`RSS is ${memory(pid, 'VmRSS')} MB after ${Math.round(performance.now() - endedMs)} ms\n`);
}

interface Pushes {
  readonly pid: number;
  /** Pushes a resource of this size, reads it slowly, and returns the number of bytes read. */
  readonly pushed: (size: number) => Promise<number>;
}

async function startPushes(t: TestContext, agent: string): Promise<Pushes> {
  const mesh = await newMesh();
  const plane = await startPlane(t, mesh);
  const scene = await startScene(t, {
    agent,
    ...planeAt(plane.port),
    prepare: (prepared) => writeFileSync(join(prepared.folder, rootFile), mesh.authority.root),
  });
  await waitUntilReady(scene);
  const path = join(scene.folder, 'config', 'XDS');
  const channel = nodeGrpc.connect({ at: { kind: 'unix', path }, tls: undefined, connectTimeoutMs: 5000 });
  t.after(channel.close);
  const call = channel.open('/envoy.service.discovery.v3.AggregatedDiscoveryService/StreamAggregatedResources');
  await call.send(encode([2, encode([1, 'node'])], [4, typeUrl]));
  const pieces = call.pieces()[Symbol.asyncIterator]();
  await readMessage(pieces); // the control plane has no resources yet
  const pushed = (size: number): Promise<number> => {
    plane.set(resource(typeUrl, 'big', new Uint8Array(size).fill(7)));
    return readMessage(pieces);
  };
  return { pid: scene.agent.process.pid ?? 0, pushed };
}

/** Reads one message, with a pause of 20 ms after each MiB. */
async function readMessage(pieces: AsyncIterator<GrpcPiece>): Promise<number> {
  let pausedAt = 0;
  for (;;) {
    const { value, done } = await pieces.next();
    if (done === true) throw new Error('the stream ended');
    const end = value.offset + value.bytes.length;
    if (end === value.size) return value.size;
    if (end - pausedAt < 2 ** 20) continue;
    pausedAt = end;
    await pause(20);
  }
}

function memory(pid: number, field: 'VmRSS' | 'VmHWM'): number {
  const text = readFileSync(`/proc/${pid}/status`, 'utf8');
  return Math.round(Number(new RegExp(`^${field}:\\s+(\\d+) kB`, 'm').exec(text)?.[1]) / 1024);
}
