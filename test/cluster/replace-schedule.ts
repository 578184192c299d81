// One random schedule: a Deployment moves from revision `a` to `b`, with disturbances between the mover's requests.
// The seed fixes the workload and the disturbances, but not the timing of the controllers.
import assert from 'node:assert/strict';
import { setTimeout as delay } from 'node:timers/promises';
import type { ReplaceDependencies } from '../../src/apps/mover/replace-pod.ts';
import { isPodReady } from '../../src/core/sidecar/handover/index.ts';
import { type Prng, prng } from '../../src/core/std/prng.ts';
import type { ClusterRequest, ClusterResponse } from '../../src/ports/cluster.ts';
import type { FakeWorkload } from './fake-workload.ts';
import { until } from './kube.ts';

/** Runs a mover for some time. It is called again until the workload has converged, and after each kill. */
export type Driver = (dependencies: ReplaceDependencies, workload: FakeWorkload) => Promise<void>;

const budgets = [
  undefined,
  { minAvailable: 1 },
  { minAvailable: '100%' },
  { maxUnavailable: 0 },
  { maxUnavailable: '30%' },
];
const disturbances = ['deploy', 'rollback', 'scale', 'pause', 'node loss', 'stall', 'delete'] as const;
type Disturbance = (typeof disturbances)[number];
/** After these, ready pods can be missing without the mover. */
const lowering: readonly string[] = ['scale', 'node loss', 'delete'];
const killed = new Error('the mover was killed');

export class Schedule {
  /** What has happened, in order. */
  readonly history: string[] = [];
  readonly #workload: FakeWorkload;
  readonly #random: Prng;
  readonly #pending: Disturbance[];
  #nowMs = Date.now();
  #hasBegun = false;
  /** Whether a disturbance came after the mover began its reads. No client can exclude that. */
  #isRace = false;

  constructor(workload: FakeWorkload, seed: number) {
    this.#workload = workload;
    this.#random = prng(seed);
    this.#pending = Array.from({ length: this.#pick([1, 2, 3]) }, () => this.#pick(disturbances));
  }

  async run(drive: Driver): Promise<void> {
    const workload = this.#workload;
    const spec = { revisionHistoryLimit: this.#pick([0, 10]) };
    await workload.start({ replicas: this.#pick([1, 2, 3]), budget: this.#pick(budgets), spec });
    await until(`${workload.namespace} converges`, () => this.#round(drive), 200);
    if (this.history.some((each) => lowering.includes(each))) return;
    // Also without a mover, Kubernetes deleted a needed pod in 2 of 72 rollbacks that came within a second of the deploy.
    const fewest = this.history.includes('rollback') ? workload.fewestByMover : workload.fewestReady;
    assert.ok(fewest >= workload.desired, workload.trace.join('\n'));
  }

  async #round(drive: Driver): Promise<boolean> {
    const workload = this.#workload;
    const cluster = { ...workload.cluster, send: this.#send };
    try {
      await drive({ cluster, nowMs: () => this.#nowMs, sleep: this.#sleep }, workload);
    } catch (error) {
      if (error !== killed) throw error;
      this.history.push('kill');
      this.#nowMs += this.#pick([0, 15_000, 600_000]);
      return false;
    }
    workload.isStalled = false;
    if (this.history.includes('pause')) await workload.patch(workload.path, { spec: { paused: false } });
    return await workload.hasConverged('b');
  }

  readonly #sleep = async (ms: number): Promise<void> => {
    this.#nowMs += ms;
    await delay(100);
  };

  readonly #send = async (request: ClusterRequest): Promise<ClusterResponse> => {
    const isWrite = request.method !== 'GET' && !request.path.includes('dryRun');
    const killRate = isWrite ? 0.1 : 0.005;
    this.#hasBegun ||= isWrite;
    if (request.method === 'GET' && request.path.includes('/pods/')) this.#isRace = false; // the first read of a step
    if (this.#hasBegun && this.#happens(0.25)) await this.#disturb();
    if (this.#happens(killRate)) throw killed;
    if (isWrite && this.#happens(0.1)) {
      this.history.push('conflict');
      return { status: 409, body: {} };
    }
    if (request.path.endsWith('/eviction') && !this.#isRace) await this.#checkEviction(request.path);
    const response = await this.#workload.cluster.send(request);
    if (isWrite) this.history.push(`${request.method} ${response.status}`);
    if (this.#happens(killRate)) throw killed;
    return response;
  };

  async #checkEviction(path: string): Promise<void> {
    const ready = (await this.#workload.pods()).filter(isPodReady);
    if (!ready.some(({ metadata }) => path.includes(metadata.name))) return;
    assert.ok(ready.length > this.#workload.desired, `eviction with only ${ready.length} ready pods`);
    this.history.push('checked eviction');
  }

  async #disturb(): Promise<void> {
    const [workload, next] = [this.#workload, this.#pending.shift()];
    if (next === undefined || this.history.includes('delete')) return;
    this.history.push(next);
    this.#isRace ||= lowering.includes(next);
    const actions: Record<Disturbance, () => Promise<void>> = {
      deploy: () => workload.deploy(String(this.history.length)),
      rollback: async () => {
        await workload.deploy('bad');
        await delay(this.#pick([50, 400]));
        await workload.deploy(null);
      },
      scale: () => workload.scale(this.#pick([0, 1, 2, 4])),
      pause: () => workload.patch(workload.path, { spec: { paused: true } }),
      'node loss': () => this.#loseNode(),
      stall: async () => {
        workload.isStalled = true;
      },
      delete: () => workload.remove(this.#pick(['Background', 'Foreground'])),
    };
    await actions[next]();
  }

  /** As the node controller does: pods become unready, and are then deleted. */
  async #loseNode(): Promise<void> {
    const workload = this.#workload;
    for (const pod of (await workload.pods()).filter(() => this.#happens(0.5))) {
      await workload.setReady(pod, 'False');
      await workload.cluster.send({ method: 'DELETE', path: `${workload.podsPath}/${pod.metadata.name}` });
    }
  }

  #happens(rate: number): boolean {
    return this.#random.next() < rate;
  }

  #pick<T>(values: readonly T[]): T {
    return values[Math.floor(this.#random.next() * values.length)] as T;
  }
}
