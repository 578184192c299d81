// A Deployment under load whose pod moves while the test breaks something.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, readFileSync } from 'node:fs';
import { environment, kubectl, until } from '../cluster/kube.ts';
import { type Pod, podsOf, proxyOf, type Revision } from '../mesh/support/cluster.ts';
import { endOfLoad, progressOf, stopLoad } from '../mesh/support/load.ts';
import { RunningMove } from '../move/support/running-move.ts';

export const namespace = 'move-failures';
/** Commands to the client take time, so a call that was sent shortly after a kill can have been in flight. */
const toleranceMs = 1000;

interface Outage {
  readonly fromMs: number;
  toMs: number;
}

export class Scene {
  readonly name: string;
  readonly #outages: Outage[] = [];
  /** The pod that the last call moves. */
  #podName = '';

  constructor(name: string) {
    this.name = name;
  }

  move(...flags: readonly string[]): RunningMove {
    this.#podName = this.pod().metadata.name;
    return new RunningMove(`deployment/${this.name}`, '-n', namespace, ...flags);
  }

  /** The only pod that is not terminating. */
  pod(): Pod {
    const pods = podsOf(this.name, namespace);
    assert.equal(pods.length, 1, `pods of ${this.name}`);
    return pods[0] as Pod;
  }

  /** The exit code of the last bridge; undefined while it has not ended. */
  endOfBridge(): number | undefined {
    return this.pod().status.ephemeralContainerStatuses?.at(-1)?.state?.terminated?.exitCode;
  }

  async scale(replicas: number): Promise<void> {
    kubectl(['-n', namespace, 'scale', 'deployment', this.name, `--replicas=${replicas}`]);
    await this.#rolledOut();
  }

  async rollOut(): Promise<void> {
    kubectl(['-n', namespace, 'rollout', 'restart', `deployment/${this.name}`]);
    await this.#rolledOut();
  }

  /** Whether the API server has rejected a new pod. */
  isDelayed(): boolean {
    return kubectl(['-n', namespace, 'get', 'deployment', this.name, '-o', 'json']).includes('FailedCreate');
  }

  /** Does not block this process, because the other scenes have to act at the right moment. */
  async #rolledOut(): Promise<void> {
    const args = ['-n', namespace, 'rollout', 'status', `deployment/${this.name}`, '--timeout', '300s'];
    const [status] = await once(spawn('kubectl', args, { env: environment(), stdio: 'ignore' }), 'close');
    assert.equal(status, 0, `the roll-out of ${this.name}`);
  }

  /**
   * Kills all processes of the pod that have an environment variable with this beginning. Calls that are in flight may be lost, and those until the result of `back`,
   * which is called after the kill.
   */
  async kill(variable: string, back: () => Promise<unknown> | undefined): Promise<void> {
    const { passedMs: fromMs } = await progressOf(this.name, namespace);
    await until(`a process with ${variable} starts`, () => killProcesses(`HOSTNAME=${this.#podName}`, variable) > 0);
    const outage = { fromMs, toMs: Number.POSITIVE_INFINITY };
    this.#outages.push(outage);
    await back();
    outage.toMs = (await progressOf(this.name, namespace)).passedMs + toleranceMs;
  }

  /** Fails if a call was lost that was not in flight during an outage. */
  async expectNoLoss(): Promise<void> {
    await stopLoad(this.name, namespace);
    const { sent, lost } = await endOfLoad(this.name, namespace);
    assert.ok(sent > 0);
    assert.deepEqual(
      lost.filter((line) => !this.#isExcused(line)),
      [],
    );
  }

  #isExcused(line: string): boolean {
    const [sentMs = 0, lostMs = 0] = [...line.matchAll(/at (\d+) ms/g)].map(([, ms]) => Number(ms));
    return this.#outages.some(({ fromMs, toMs }) => sentMs <= toMs && lostMs >= fromMs);
  }

  /** The pod's own proxy has the revision, and no trace of the move is left on its Service. */
  expectRevision(revision: Revision): void {
    const pod = this.pod();
    assert.deepEqual(
      [pod.metadata.labels['istio.io/rev'], proxyOf(pod)?.image],
      [revision, `rig.test/proxyv2:${revision}`],
    );
    const service = JSON.parse(kubectl(['-n', namespace, 'get', 'service', this.name, '-o', 'json'])) as Service;
    assert.deepEqual(
      [service.spec.publishNotReadyAddresses ?? false, service.metadata.annotations?.['fairway.dev/published-for']],
      [false, undefined],
    );
  }
}

/** Sends SIGKILL to all processes of this machine whose environment has these beginnings of variables. Returns their number. */
function killProcesses(...variables: readonly string[]): number {
  const found = readdirSync('/proc').filter(
    (name) => /^\d+$/.test(name) && variables.every((each) => hasVariable(name, each)),
  );
  for (const pid of found) process.kill(Number(pid), 'SIGKILL');
  return found.length;
}

function hasVariable(pid: string, variable: string): boolean {
  try {
    return readFileSync(`/proc/${pid}/environ`, 'latin1')
      .split('\0')
      .some((each) => each.startsWith(variable));
  } catch {
    return false; // the process has ended
  }
}

interface Service {
  readonly metadata: { readonly annotations?: Readonly<Record<string, string>> };
  readonly spec: { readonly publishNotReadyAddresses?: boolean };
}
