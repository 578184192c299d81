// The mover and Krispr on a real node with two control planes. Only rollouts.yml and fairway.yml are edited.
import assert from 'node:assert/strict';
import { after, before, type TestContext, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Connection } from '../../src/adapters/kube/connect.ts';
import { isPodReady } from '../../src/core/sidecar/handover/index.ts';
import { moverKey, replacedKey } from '../../src/core/workload/index.ts';
import { install } from '../cluster/install.ts';
import { apply, clusterDown, fairway, kubectl, newNamespace, until } from '../cluster/kube.ts';
import { type MoverProcess, startMover } from '../cluster/mover-process.ts';
import { setEndpoints, startReplica, stopReplicas } from '../cluster/replica.ts';
import { type Pod, proxyOf, type Revision, revisions, startMesh } from '../mesh/support/cluster.ts';
import { newRepository } from '../mesh/support/repository.ts';
import { podsIn, startLoads, startWorkloads, stopLoads, untilReady } from '../move/support/running-workloads.ts';
import { everyKind, type Workload } from '../move/support/workloads.ts';

const [older, newer] = revisions;
const [namespace, callers] = ['mover', 'mover-callers'];
const more: readonly Workload[] = [
  { name: 'streams', kind: 'Deployment', sidecar: 'native', traffic: 'gRPC streams' },
  { name: 'sockets', kind: 'Deployment', sidecar: 'native', traffic: 'WebSockets' },
  { name: 'database', kind: 'StatefulSet', sidecar: 'classic', traffic: 'raw TCP' },
  { name: 'agent', kind: 'DaemonSet', sidecar: 'native', traffic: 'kept connections' },
  { name: 'batch', kind: 'Job', sidecar: 'native', traffic: 'kept connections' },
];
/** `status` does not count pods whose template names an old image, so the first test annotates only the pod. */
const workloads = [...everyKind, ...more].map((each) => ({
  ...each,
  ...(each.name === 'same-image' ? { annotations: {} } : {}),
  preStopSeconds: 5,
}));
const deployments = workloads.filter(({ kind }) => kind === 'Deployment');
const repository = newRepository([]);
const config = ['--config', repository.folder];
const end = new AbortController();
let connection: Connection;
let mover: MoverProcess;
let manifests = '';

before(async () => {
  connection = await startMesh();
  edit(older, 'in-place, replace');
  await install(...config);
  setEndpoints(await startReplica(...config));
  manifests = await succeed('mover', 'manifests', '--image', 'none', '--proxy-image', 'rig.test/proxyv2', ...config);
  kubectl(['apply', '-f', '-'], manifests);
  kubectl(['-n', 'fairway-system', 'scale', 'deployment', 'fairway-mover', '--replicas=0']);
  for (const name of [namespace, callers]) await newNamespace(name);
  await startWorkloads({ namespace, revision: older }, workloads);
  await startWorkloads({ namespace: callers, revision: older }, []);
  kubectl(['-n', namespace, 'delete', 'pod', 'client', '--grace-period=1']);
  mover = startMover(end.signal, ...config);
});
after(async () => {
  end.abort();
  await stopReplicas();
  kubectl(['delete', '--wait=false', '-f', '-'], manifests);
  kubectl(['delete', 'mutatingwebhookconfiguration', 'fairway-1-krispr']);
  kubectl(['delete', 'namespace', namespace, callers, '--wait=false']);
  clusterDown(connection);
  repository.remove();
});

/** Two cores can start about 40 proxies per minute beside the load. */
function edit(revision: Revision, ways = 'in-place'): void {
  repository.write('fairway.yml', `mover: {pace: now, ways: [${ways}], proxiesPerMinute: 40}\n`);
  repository.write('rollouts.yml', `production: {${older}: 100}\n${namespace}: {${revision}: 100}\n`);
}

async function succeed(...args: readonly string[]): Promise<string> {
  const { status, stdout, stderr } = await fairway(...args);
  assert.equal(status, 0, stdout + stderr);
  return stdout;
}

function hasMoved(pod: Pod, revision: Revision): boolean {
  const { labels, annotations } = pod.metadata;
  const image = annotations['sidecar.istio.io/proxyImage'] ?? `rig.test/proxyv2:${revision}`;
  const isMarked = moverKey in annotations || replacedKey in annotations;
  return labels['istio.io/rev'] === revision && proxyOf(pod)?.image === image && isPodReady(pod) && !isMarked;
}

async function untilMoved(t: TestContext, revision: Revision): Promise<void> {
  const beganMs = Date.now();
  for (; !podsIn(namespace).every((pod) => hasMoved(pod, revision)); await sleep(2000))
    assert.ok(Date.now() - beganMs < 300_000, mover.log());
  t.diagnostic(`on ${revision} after ${Math.round((Date.now() - beganMs) / 1000)} s`);
}

async function withoutLoss(t: TestContext, called: readonly Workload[], work: () => Promise<void>): Promise<void> {
  await startLoads(namespace, called, { from: callers, pace: 0.4 });
  await work();
  const results = [...(await stopLoads(callers, called))];
  assert.deepEqual(
    results.flatMap(([name, { lost }]) => lost.map((why) => `${name}: ${why}`)),
    [],
  );
  assert.ok(results.every(([, { sent }]) => sent > 0));
  t.diagnostic(`${results.reduce((sum, [, { sent }]) => sum + sent, 0)} calls`);
}

const applications = () =>
  podsIn(namespace).map(({ status }) => status.containerStatuses?.find(({ name }) => name === 'app')?.containerID);

test('in place, there and back, although the leader is killed: no request is lost, no application restarts', async (t) => {
  const running = applications();
  const pinned = `sidecar.istio.io/proxyImage=rig.test/proxyv2:${older}`;
  kubectl(['-n', namespace, 'annotate', 'pod', '-l', 'app=same-image', pinned]);
  await withoutLoss(t, workloads, async () => {
    edit(newer);
    await mover.logs('move begins');
    const second = startMover(end.signal, ...config);
    await mover.logs('"result":"moved"');
    mover.child.kill('SIGKILL');
    mover = second;
    await mover.logs('"reason":"interrupted"');
    await untilMoved(t, newer);
    assert.match(await succeed('status', ...config), /1-26-0.*13 of 13 pods/);
    assert.match(kubectl(['-n', namespace, 'describe', 'deployment', 'several']), /ProxyMoved.*1-26-0/);
    assert.equal((await fairway('revision', 'check', older, ...config)).status, 1);
    edit(older);
    await untilMoved(t, older);
  });
  assert.deepEqual(applications(), running);
  assert.doesNotMatch(kubectl(['-n', namespace, 'get', 'services', '-o', 'yaml']), /publishNotReadyAddresses: true/);
  await until('the Mesh shows it', () => /1-25-2 +14\/14/.test(kubectl(['get', 'mesh'])), 2000);
});

test('by replacing, there and back: no request is lost, and no replica is missing, with budgets that allow no eviction', async (t) => {
  kubectl(['-n', namespace, 'delete', 'statefulsets,daemonsets,jobs', '--all']);
  kubectl(['-n', namespace, 'delete', 'pod', 'bare']);
  for (const { name, replicas = 1 } of deployments) {
    const spec = { minAvailable: replicas, selector: { matchLabels: { app: name } } };
    apply({ apiVersion: 'policy/v1', kind: 'PodDisruptionBudget', metadata: { name, namespace }, spec });
  }
  await untilReady(namespace, 6);
  const missing = await watchReplicas(t);
  await withoutLoss(t, deployments, async () => {
    for (const revision of [newer, older]) {
      edit(revision, 'replace');
      await untilMoved(t, revision);
    }
  });
  assert.deepEqual([...missing], []);
  assert.ok(podsIn(namespace).every(({ status }) => status.ephemeralContainerStatuses === undefined));
});

/** The Deployments that have had too few ready pods at any time. */
async function watchReplicas(t: TestContext): Promise<ReadonlySet<string>> {
  const [pods, missing] = [new Map<string, Pod>(), new Set<string>()];
  let isComplete = false;
  const check = (): void => {
    const ready = [...pods.values()].filter((pod) => isPodReady(pod) && pod.metadata.deletionTimestamp === undefined);
    for (const { name, replicas = 1 } of isComplete ? deployments : [])
      if (ready.filter(({ metadata }) => metadata.labels['app'] === name).length < replicas) missing.add(name);
  };
  const follower = connection.follow({ group: '', version: 'v1', plural: 'pods', namespace }, 'objects', {
    put: (pod) => {
      pods.set((pod as Pod).metadata.uid, pod as Pod);
      check();
    },
    remove: (uid) => {
      pods.delete(uid);
      check();
    },
  });
  t.after(follower.stop);
  await until('the watch has begun', follower.synced);
  isComplete = true;
  return missing;
}

/** The revision that the next pod of a Deployment would get. */
function nextRevisionOf(app: string): string {
  const pod = podsIn(namespace).find(({ metadata }) => metadata.labels['app'] === app) ?? assert.fail(app);
  const { ownerReferences, labels } = pod.metadata;
  const metadata = { name: 'next', namespace, ownerReferences, labels: { ...labels, 'istio.io/rev': older } };
  const next = { apiVersion: 'v1', kind: 'Pod', metadata, spec: { containers: [{ name: 'app', image: 'none' }] } };
  const label = 'jsonpath={.metadata.labels.istio\\.io/rev}';
  return kubectl(['create', '--dry-run=server', '-o', label, '-f', '-'], JSON.stringify(next));
}

test('a failed move keeps its workload on the old revision until the Mesh is resumed, and one command brings the team back', async (t) => {
  const annotate = (text: string) => kubectl(['-n', namespace, 'annotate', 'pod', '-l', 'app=single', text]);
  await withoutLoss(t, deployments, async () => {
    annotate('sidecar.istio.io/proxyImage=rig.test/proxyv2:missing');
    edit(newer);
    kubectl(['wait', 'mesh/default', '--for=condition=Degraded', '--timeout=240s']);
    const { status, stdout } = await fairway('status', ...config);
    assert.equal(status, 1);
    assert.match(stdout, /mover\/Deployment\/single.*(?:ErrImagePull|ImagePullBackOff)/s);
    t.diagnostic(stdout + kubectl(['get', 'mesh']));
    assert.match(kubectl(['-n', namespace, 'describe', 'deployment', 'single']), /Warning +ProxyMoveFailed/);
    assert.equal(nextRevisionOf('single'), older);
    annotate('sidecar.istio.io/proxyImage-');
    for (const paused of [true, false])
      kubectl(['patch', 'mesh', 'default', '--type=merge', '-p', JSON.stringify({ spec: { paused } })]);
    await untilMoved(t, newer);
    assert.equal(nextRevisionOf('single'), newer);
    t.diagnostic(
      await succeed('hold', '-n', namespace, '--revision', older, '--for', '1d', '--because', 'slow answers'),
    );
    await untilMoved(t, older);
  });
});

test('a rollback also moves the only pod of a Service if its proxy keeps crashing', async (t) => {
  kubectl(['-n', namespace, 'delete', 'deployments', '--field-selector', 'metadata.name!=single']);
  await succeed('hold', 'release', '-n', namespace);
  kubectl(['-n', namespace, 'delete', 'pods', '--all']);
  await untilReady(namespace, 1);
  const [pod] = podsIn(namespace);
  assert.ok(pod !== undefined && hasMoved(pod, newer));
  // Node does not understand the arguments of the proxy.
  kubectl(['-n', namespace, 'set', 'image', `pod/${pod.metadata.name}`, 'istio-proxy=rig.test/programs:1']);
  await until('the crash loop', () => JSON.stringify(podsIn(namespace)).includes('CrashLoopBackOff'), 1000);
  edit(older);
  await untilMoved(t, older);
  assert.equal(podsIn(namespace)[0]?.metadata.uid, pod.metadata.uid);
});

test('a rollback that fails in place replaces the pod, and no request is lost', async (t) => {
  edit(newer, 'replace');
  await untilMoved(t, newer);
  // The pod's successor does not have this annotation.
  kubectl(['-n', namespace, 'annotate', 'pods', '--all', 'sidecar.istio.io/proxyImage=rig.test/proxyv2:missing']);
  const single = deployments.filter(({ name }) => name === 'single');
  await withoutLoss(t, single, async () => {
    edit(older, 'in-place, replace');
    await untilMoved(t, older);
  });
  await mover.logs('earlierFailure');
});

test('a hold moves all replicas of a workload that its revision has made unready', async () => {
  const held = 'mover-held';
  const haveMoved = (revision: Revision): boolean => podsIn(held).every((pod) => hasMoved(pod, revision));
  await newNamespace(held);
  const env = { READY_URL: `http://istiod-${older}.istio-system.svc:8080/ready` };
  const workload = { ...(more[0] as Workload), traffic: 'kept connections', replicas: 3, env } as const;
  await startWorkloads({ namespace: held, revision: older }, [{ ...workload, readiness: { failureThreshold: 3 } }]);
  repository.write('rollouts.yml', `production: {${older}: 100}\n${held}: {${newer}: 100}\n`);
  await until('the upgrade', () => haveMoved(newer), 2000);
  const spec = { egress: [{ hosts: ['~/*'] }], outboundTrafficPolicy: { mode: 'REGISTRY_ONLY' } };
  const metadata = { name: 'closed', namespace: held, labels: { 'istio.io/rev': newer } };
  apply({ apiVersion: 'networking.istio.io/v1', kind: 'Sidecar', metadata, spec });
  await untilReady(held, 1);
  await succeed('hold', '-n', held, '--revision', older, '--for', '1d', '--because', 'no pod is ready');
  await until('the way back', () => haveMoved(older), 2000).catch(() => assert.fail(mover.log()));
  kubectl(['delete', 'namespace', held, '--wait=false']);
});
