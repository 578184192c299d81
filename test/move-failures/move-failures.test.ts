// What can go wrong while pods move, on a real node: whatever ends in the middle, the old or the new proxy serves, and the command says why.
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import type { Connection } from '../../src/adapters/kube/connect.ts';
import { isPodReady, rollOutPolicy } from '../../src/core/sidecar/handover/index.ts';
import { apply, clusterDown, kubectl, newNamespace, runRig, runRigBeside, until } from '../cluster/kube.ts';
import { envoys, forgetClient, podsOf, revisions, startMesh } from '../mesh/support/cluster.ts';
import { idleTimeoutOf } from '../move/support/manifests.ts';
import { podsIn, startLoads, startWorkloads, untilReady } from '../move/support/running-workloads.ts';
import { type Workload } from '../move/support/workloads.ts';
import { namespace, Scene } from './scene.ts';

const [older, newer] = revisions;
let connection: Connection;

const ownStarts = "until the pod's own proxy is ready";

interface Step {
  /** What the command prints until the step, in this order. */
  readonly after: readonly string[];
  /** Whether the pod's own proxy serves, so that nothing but calls in flight may be lost if the bridge is killed. */
  readonly hasOther: boolean;
}

const steps = {
  starting: { after: ['until the new proxy is ready'], hasOther: true },
  proving: { after: ['until the new proxy has run'], hasOther: true },
  alone: { after: ['until clients have reconnected'], hasOther: false },
  restarting: { after: [ownStarts], hasOther: false },
  ending: { after: [ownStarts, 'handing over'], hasOther: true },
} as const satisfies Record<string, Step>;

const workloads: Workload[] = [];
function scene(name: string, changes: Partial<Workload> = {}): Scene {
  const created = new Scene(name);
  workloads.push({ ...workloadOf(created), ...changes });
  return created;
}

function workloadOf({ name }: Scene): Workload {
  return { name, kind: 'Deployment', sidecar: 'native', traffic: 'kept connections', preStopSeconds: 15 };
}

before(async () => {
  connection = await startMesh();
  await newNamespace(namespace);
  apply(...rollOutPolicy('fairway-move-roll-outs', {}));
  // With a second replica, connections to the moving pod can be idle.
  apply(idleTimeoutOf('scaled', namespace));
  await startWorkloads({ namespace, revision: older }, workloads);
  await startLoads(namespace, workloads, { pace: 0.2 });
});
after(() => {
  kubectl(['delete', 'namespace', namespace, '--wait=false']);
  clusterDown(connection);
});

/** As many moves at the same time as two cores can run. */
describe('a move', { concurrency: 6 }, () => {
  for (const [step, { after: texts, hasOther }] of Object.entries(steps)) {
    const [killed, bridge] = [scene(`call-${step}`), scene(`bridge-${step}`)];
    test(`the command is killed (${step}): another call finishes the move`, async () => {
      const first = killed.move('--to', newer);
      await first.reaches(...texts);
      await first.kill();
      const { status, text } = await killed.move('--to', newer).result();
      assert.equal(status, 0, text);
      killed.expectRevision(newer);
      await killed.expectNoLoss();
    });

    test(`the bridge is killed (${step}): the pod is served, and another call finishes the move`, async () => {
      const first = bridge.move('--to', newer);
      await first.reaches(...texts);
      // On a busy machine the move may have gone on before the kill.
      const isServed = (): boolean => hasOther && !(step === 'proving' && first.hasPrinted(steps.alone.after[0]));
      await bridge.kill('DNS_PROXY_ADDR=', () => (isServed() ? undefined : first.result()));
      const { status, text } = await first.result();
      if (status !== 0) assert.match(text, /still uses 1-25-2: the new proxy ended with exit code 137/);
      const again = await bridge.move('--to', newer).result();
      assert.equal(again.status, 0, again.text);
      bridge.expectRevision(newer);
      await bridge.expectNoLoss();
    });
  }

  for (const step of ['proving', 'restarting'] as const) {
    const back = scene(`back-${step}`);
    test(`the command is killed (${step}): another call takes the move back`, async () => {
      const first = back.move('--to', newer);
      await first.reaches(...steps[step].after);
      await first.kill();
      const { status, text } = await back.move('--back').result();
      assert.equal(status, 0, text);
      back.expectRevision(older);
      await back.expectNoLoss();
    });
  }

  for (const step of ['proving', 'alone'] as const) {
    const own = scene(`own-${step}`);
    test(`the pod's own proxy crashes (${step}): the move is finished`, async () => {
      const move = own.move('--to', newer);
      await move.reaches(...steps[step].after);
      // After a crash the pod is not ready, as without a move.
      await own.kill(`PROXY_CONFIG={"discoveryAddress":"istiod-${older}`, () => move.result());
      const { status, text } = await move.result();
      assert.equal(status, 0, text);
      own.expectRevision(newer);
      await own.expectNoLoss();
    });
  }

  const pull = scene('image');
  test('the image of the new proxy cannot be pulled: the old proxy serves, and the new one ends when it starts late', async () => {
    const image = `rig.test/late:${Date.now()}`; // a kept rig has the images of earlier runs
    await expectFailure(pull, `sidecar.istio.io/proxyImage=${image}`, /ErrImagePull|ImagePullBackOff/);
    await runRigBeside('proxy-image', image, envoys[newer]);
    await until('the bridge has ended', () => pull.endOfBridge() !== undefined, 1000);
    assert.notEqual(pull.endOfBridge(), 0);
  });

  const silent = scene('istiod');
  test('the new control plane does not answer: the old proxy serves', async () => {
    const config = `proxy.istio.io/config={"discoveryAddress":"${runRig('istiod', newer).trim()}:9"}`;
    await expectFailure(silent, config, /the new proxy did not get ready/);
    await until('the bridge has ended', () => silent.endOfBridge() !== undefined, 1000);
  });

  const restarted = scene('application');
  test('the application restarts during its move: the move is finished', async () => {
    const move = restarted.move('--to', newer);
    await move.reaches(...steps.proving.after);
    await restarted.kill('DELAY_MS=', () => move.result());
    const { status, text } = await move.result();
    assert.equal(status, 0, text);
    restarted.expectRevision(newer);
    await restarted.expectNoLoss();
  });

  const deployed = scene('deployed', { startMs: 5000 });
  test('roll-outs during and after moves lose nothing, and new pods have the revision of their template', async () => {
    for (const step of [steps.proving, steps.restarting]) {
      const move = deployed.move('--to', newer);
      await move.reaches(...step.after);
      await deployed.rollOut();
      const { status, text } = await move.result();
      assert.equal(status, 0, text);
      deployed.expectRevision(older);
    }
    assert.equal((await deployed.move('--to', newer).result()).status, 0);
    await deployed.rollOut();
    deployed.expectRevision(older);
    await deployed.expectNoLoss();
  });

  const delayed = scene('delayed', { startMs: 5000, traffic: 'raw TCP' });
  test('a roll-out waits while the Service publishes pods that are not ready: no TCP connection is lost', async () => {
    const first = delayed.move('--to', newer);
    await first.reaches(...steps.restarting.after);
    await first.kill(); // the Service stays changed until the next call
    const rollOut = delayed.rollOut();
    await until('the roll-out waits', () => delayed.isDelayed(), 1000);
    const { status, text } = await delayed.move('--to', newer).result();
    assert.equal(status, 0, text);
    await rollOut;
    delayed.expectRevision(older);
    await delayed.expectNoLoss();
  });

  const scaled = scene('scaled');
  test('a Deployment is scaled up and down during a move: nothing is lost', async () => {
    const move = scaled.move('--to', newer);
    await move.reaches(...steps.proving.after);
    await scaled.scale(2);
    await until('two pods', () => podsOf(scaled.name, namespace).length === 2);
    const { status, text } = await move.result();
    assert.equal(status, 0, text);
    await scaled.scale(1);
    await scaled.expectNoLoss();
  });

  const long = scene('long-requests', { env: { DELAY_MS: '12000' } });
  test('a pod is deleted while its bridge serves alone: requests that outlast the usual drain are not lost', async () => {
    const move = long.move('--to', newer);
    await move.reaches(...steps.alone.after);
    await long.rollOut();
    assert.equal((await move.result()).status, 0);
    await long.expectNoLoss();
  });

  const slow = scene('slow-probe', { readiness: { failureThreshold: 1, successThreshold: 20 } });
  test('the application needs long to get ready again: the move waits, and restores its Service', async () => {
    const { status, text } = await slow.move('--to', newer).result();
    assert.equal(status, 0, text);
    slow.expectRevision(newer);
    await slow.expectNoLoss();
  });

  const env = { READY_URL: `http://istiod-${older}.istio-system.svc:8080/ready` };
  for (const periodSeconds of [1, 15]) {
    const dependent = scene(`dependent-${periodSeconds}`, { env, readiness: { periodSeconds } });
    test(`the new revision makes the application unready after ${2 * periodSeconds} s: the pod gets its old proxy again`, async () => {
      const blocking = { egress: [{ hosts: ['~/*'] }], outboundTrafficPolicy: { mode: 'REGISTRY_ONLY' } };
      configureNewer(dependent, 'Sidecar', blocking);
      const { status, text } = await dependent.move('--to', newer).result();
      assert.equal(status, 1, text);
      assert.match(text, /still uses 1-25-2: the pod was not ready with the new proxy/);
      await until('the pod is ready', () => isPodReady(dependent.pod()), 1000);
      dependent.expectRevision(older);
    });
  }

  const rejecting = scene('rejecting');
  test('the new Envoy rejects its clusters: the move fails without waiting for it', async () => {
    const patch = { operation: 'MERGE', value: { lb_policy: 'LEAST_REQUEST' } };
    const configPatches = [{ applyTo: 'CLUSTER', match: { context: 'SIDECAR_INBOUND' }, patch }];
    configureNewer(rejecting, 'EnvoyFilter', { configPatches });
    const { status, text } = await rejecting.move('--to', newer).result();
    assert.equal(status, 1, text);
    assert.match(text, /still uses 1-25-2: the new Envoy rejected its configuration/);
    rejecting.expectRevision(older);
  });

  const deleted = scene('deleted');
  test('a Deployment is deleted during a move: the command ends', async () => {
    const move = deleted.move('--to', newer);
    await move.reaches(...steps.proving.after);
    kubectl(['-n', namespace, 'delete', 'deployment', deleted.name]);
    const { status, text } = await move.result();
    assert.equal(status, 0, text);
    assert.match(text, /has ended or was deleted/);
  });
});

/** Creates configuration for the pods of a scene that only the new control plane reads. */
function configureNewer({ name }: Scene, kind: string, spec: object): void {
  const metadata = { name, namespace, labels: { 'istio.io/rev': newer } };
  const workloadSelector = { labels: { app: name } };
  apply({ apiVersion: 'networking.istio.io/v1alpha3', kind, metadata, spec: { workloadSelector, ...spec } });
}

/** @param annotation lets the injector return another proxy for this pod */
async function expectFailure(broken: Scene, annotation: string, because: RegExp): Promise<void> {
  kubectl(['-n', namespace, 'annotate', 'pod', broken.pod().metadata.name, annotation]);
  const { status, text } = await broken.move('--to', newer).result();
  assert.equal(status, 1, text);
  assert.match(text, because);
  broken.expectRevision(older);
  await broken.expectNoLoss();
}

const node = scene('node');
test('containerd and the kubelet restart during a move: it is finished, and nothing is lost', async () => {
  const move = node.move('--to', newer);
  await move.reaches(...steps.proving.after);
  runRig('restart', 'containerd');
  await move.reaches(...steps.restarting.after);
  runRig('restart', 'kubelet');
  const { status, text } = await move.result();
  assert.equal(status, 0, text);
  node.expectRevision(newer);
  await node.expectNoLoss();
});

const rebooted = scene('rebooted');
test('the node restarts during a move: the pod starts again, and another call gives it the new revision', async () => {
  kubectl(['-n', namespace, 'delete', 'deployments', '--field-selector', `metadata.name!=${rebooted.name}`]);
  await until('the other pods have gone', () => podsIn(namespace).length === 2, 1000);
  const move = rebooted.move('--to', newer);
  await move.reaches(...steps.alone.after);
  runRig('restart', 'node');
  await move.result();
  await untilReady(namespace, 2);
  const { status, text } = await rebooted.move('--to', newer).result();
  // If the first call has restarted the proxy once more, the bridge serves until the kubelet's back-off is over.
  if (status === 0) rebooted.expectRevision(newer);
  else assert.match(text, /uses 1-26-0 through a second proxy, .* the kubelet (may|would) delay/);
  forgetClient(namespace);
  await startLoads(namespace, [workloadOf(rebooted)]);
  await rebooted.expectNoLoss();
});
