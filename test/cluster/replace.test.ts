// The way `replace` with Kubernetes' own controllers. REPLACE_SCHEDULES sets the number of random schedules.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { after, before, describe, type TestContext, test } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { replacePod, replaceRefusal } from '../../src/apps/mover/replace-pod.ts';
import { holdConfigMap } from '../../src/core/rollout/hold/index.ts';
import type { Pod } from '../../src/core/sidecar/handover/index.ts';
import { replacedKey } from '../../src/core/workload/index.ts';
import { newRepository } from '../mesh/support/repository.ts';
import { DisturbedMover } from './disturbed-mover.ts';
import { injectedBy } from './fake-injector.ts';
import { FakeWorkload, hasRecord, type Shape } from './fake-workload.ts';
import { apply, fairway, kubectl, until } from './kube.ts';
import { startMover } from './mover-process.ts';
import { type Driver, Schedule } from './replace-schedule.ts';
import { type ClusterSetup, setUpCluster } from './setup.ts';

const schedules = Number(process.env['REPLACE_SCHEDULES'] ?? 8);
const { folder, write, remove } = newRepository([]);
let setup: ClusterSetup;

/** Replaces one pod, first one whose replacement has begun. */
const drive: Driver = async (dependencies, workload) => {
  const pods = await workload.pods();
  const pod = pods.find(hasRecord) ?? pods.find((each) => injectedBy(each) !== 'b');
  if (pod !== undefined) await replacePod(dependencies, targetOf(workload, pod));
};

before(async () => {
  setup = await setUpCluster('a', 'b');
  write('rollouts.yml', 'production: {a: 100}\n');
  write('fairway.yml', 'mover: {pace: 7d, ways: [replace], proxiesPerMinute: 1200}\n');
  kubectl(['create', 'namespace', 'fairway-system']);
  kubectl(['apply', '-f', '-'], (await fairway('mover', 'manifests', '--image', 'none', '--config', folder)).stdout);
});
after(() => setup.tearDown().finally(remove));

test('`fairway mover serve` with its own rights follows holds, also during a replacement, and the next leader finishes what it has begun', async (t) => {
  const first = startMover(t.signal, '--config', folder);
  const [workload] = await started(t);
  const { namespace } = workload;
  workload.isStalled = true;
  await first.logs('is the leader');
  startMover(t.signal, '--config', folder);
  const hold = (revision: string) =>
    apply(holdConfigMap({ namespace, revision, untilMs: Date.now() + 3_600_000, because: 'a test' }));
  hold('b');
  await until('the new pod', async () => (await workload.pods()).length === 2, 200);
  hold('a');
  await first.logs('its replacement was undone');
  await until('only the old pod', () => workload.hasConverged('a'), 200);
  hold('b');
  await until('the new pod', async () => (await workload.pods()).length === 2, 200);
  first.child.kill('SIGTERM');
  assert.deepEqual(await once(first.child, 'exit'), [0, null]);
  for (const pod of await workload.pods()) await workload.setReady(pod, 'True');
  await until('only the new pod', () => workload.hasConverged('b'), 200);
  await until('the Event', () => /ProxyMoved +deployment\/web/.test(kubectl(['-n', namespace, 'get', 'events'])), 500);
  assert.equal(workload.fewestReady, 1);
});

describe('the whole mover', { concurrency: 20 }, () => {
  const end = new AbortController();
  let mover: DisturbedMover;
  let running: Promise<void>;
  before(() => {
    mover = new DisturbedMover(setup.connection, folder);
    running = mover.run(end.signal);
  });
  after(async () => {
    process.stdout.write(`the mover was killed ${mover.kills} times\n`);
    end.abort();
    await running;
  });
  testSchedules((...args) => mover.drive(...args));
});

describe('replace', { concurrency: 12 }, () => {
  for (const budget of [{ minAvailable: 1 }, { minAvailable: '100%' }, { maxUnavailable: 0 }, { maxUnavailable: '0%' }])
    test(`the only pod is replaced under the budget ${JSON.stringify(budget)}`, async (t) => {
      const [workload, pod] = await started(t, { budget });
      assert.deepEqual(await replace(workload, pod), { kind: 'done' });
      await until('only the new pod', () => workload.hasConverged('b'));
      assert.equal(workload.fewestReady, 1);
    });

  test('a new pod that is never ready is deleted, and the old pod has its owner again', async (t) => {
    const [workload, pod] = await started(t);
    workload.isStalled = true;
    assert.equal((await replace(workload, pod, async () => 'late')).kind, 'failed');
    await until('only the old pod', () => workload.hasConverged('a'));
  });

  for (const [title, change] of [
    ['scaled to 0', (workload: FakeWorkload) => workload.scale(0)],
    ['deleted', (workload: FakeWorkload) => workload.remove('Background')],
  ] as const)
    test(`a budget does not keep the pod of a Deployment that is ${title}`, async (t) => {
      const [workload, pod] = await started(t, { budget: { minAvailable: 1 } });
      await replace(workload, pod, () => change(workload));
      await until('no pods', () => workload.hasConverged('b'));
    });

  test('the record of a rollback says so, for the call that continues it', async (t) => {
    const [workload, pod] = await started(t);
    const dependencies = {
      cluster: workload.cluster,
      nowMs: Date.now,
      sleep: () => Promise.reject(new Error('killed')),
    };
    await assert.rejects(replacePod(dependencies, { ...targetOf(workload, pod), isRescue: true }), /killed/);
    assert.match((await workload.pods()).find(hasRecord)?.metadata.annotations?.[replacedKey] ?? '', /"isRescue":true/);
  });

  test('another uid, a forged record and a call without a revision begin nothing', async (t) => {
    const [workload, pod] = await started(t);
    const dependencies = { cluster: workload.cluster, nowMs: Date.now, sleep: () => assert.fail('it has begun') };
    const target = targetOf(workload, pod);
    assert.equal((await replacePod(dependencies, { ...target, uid: 'other' })).kind, 'gone');
    assert.equal((await replacePod(dependencies, { ...target, to: undefined })).kind, 'refused');
    const annotations = { [replacedKey]: '{"deployment":"web"}' };
    await workload.patch(`${workload.podsPath}/${target.name}`, { metadata: { annotations } });
    assert.equal((await replacePod(dependencies, target)).kind, 'refused');
    assert.ok(await workload.hasConverged('a'));
  });

  test('refusals name the revision, the quota, the DaemonSet, the Service and the claim, and change nothing', async (t) => {
    const volumes = [{ name: 'data', persistentVolumeClaim: { claimName: 'web' } }];
    const [workload, pod] = await started(t, { podSpec: { volumes } });
    assert.match(await refusal(workload, { ...pod, metadata: { name: 'bare' } }), /only pods that a Deployment/);
    assert.match(await refusal(workload, pod, 'c'), /get b, not c, because the label of the namespace/);
    await workload.create('api/v1', 'resourcequotas', { hard: { pods: '1' } });
    await until('the quota', async () => (await refusal(workload, pod)).includes('exceeded quota'), 200);
    const { 'pod-template-hash': _, ...matchLabels } = pod.metadata.labels ?? {};
    const template = {
      metadata: { labels: matchLabels },
      spec: { nodeSelector: { pool: 'none' }, containers: [{ name: 'agent', image: 'agent' }] },
    };
    await workload.create('apis/apps/v1', 'daemonsets', { selector: { matchLabels }, template });
    assert.match(await refusal(workload, pod), /DaemonSet web matches the pod too/);
    await workload.create('api/v1', 'services', { clusterIP: 'None', selector: pod.metadata.labels });
    assert.match(await refusal(workload, pod), /Service web selects pods by/);
    const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
    await workload.create('api/v1', 'persistentvolumeclaims', claim);
    assert.match(await refusal(workload, pod), /PersistentVolumeClaim web is ReadWriteOnce/);
    assert.equal((await replace(workload, pod)).kind, 'refused');
    assert.deepEqual(await workload.pods(), [pod]);
  });

  // With virtual time, these also reach the deadlines.
  testSchedules(drive);
});

function testSchedules(driver: Driver): void {
  for (let seed = 1; seed <= schedules; seed++)
    test(`schedule ${seed} converges, and the mover removes no needed pod`, async (t) => {
      const workload = newWorkload(t);
      const schedule = new Schedule(workload, seed);
      await schedule.run(driver).finally(() => t.diagnostic(`${workload.namespace}: ${schedule.history.join(', ')}`));
    });
}

function newWorkload(t: TestContext): FakeWorkload {
  const workload = new FakeWorkload(setup.connection, `replace-${randomUUID().slice(0, 8)}`);
  t.after(() => workload.stop());
  return workload;
}

/** A workload with one pod that can be replaced. */
async function started(t: TestContext, shape: Partial<Shape> = {}): Promise<readonly [FakeWorkload, Pod]> {
  const workload = newWorkload(t);
  await workload.start({ replicas: 1, ...shape });
  const [pod] = await workload.pods();
  assert.ok(pod);
  await until('no refusal', async () => (await refusal(workload, pod)) === '', 200);
  return [workload, pod];
}

async function refusal({ cluster, namespace }: FakeWorkload, pod: Pod, to = 'b'): Promise<string> {
  return (await replaceRefusal(cluster, pod, { namespace, to }))?.because ?? '';
}

/** `between` runs once, when both pods exist. The deadline passes only if it returns "late". */
async function replace(workload: FakeWorkload, pod: Pod, between?: () => Promise<unknown>) {
  let [nowMs, pending] = [Date.now(), between];
  const sleep = async (): Promise<void> => {
    if (pending === undefined) return await delay(100);
    await until('the new pod', async () => (await workload.pods()).length >= 2);
    if ((await pending()) === 'late') nowMs += 60_000;
    pending = undefined;
  };
  return await replacePod({ cluster: workload.cluster, nowMs: () => nowMs, sleep }, targetOf(workload, pod));
}

function targetOf({ namespace }: FakeWorkload, { metadata: { name, uid } }: Pod) {
  return { namespace, name, uid, to: 'b' };
}
