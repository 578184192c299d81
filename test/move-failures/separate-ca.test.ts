// With a CA that belongs to no revision, the old control plane can be removed without a restart of the moved pods (docs/reference/move.md, "A separate CA").
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import type { Connection } from '../../src/adapters/kube/connect.ts';
import { apply, clusterDown, fairway, kubectl, newNamespace, runRig } from '../cluster/kube.ts';
import { envoys, proxyOf, startMesh } from '../mesh/support/cluster.ts';
import { podsIn, startLoads, startWorkloads, stopLoads } from '../move/support/running-workloads.ts';
import { everyKind } from '../move/support/workloads.ts';
import { stop } from '../rig/supervise.ts';

const namespace = 'move-separate-ca';
const workloads = everyKind.filter(({ name }) => name === 'single');
const caHost = 'ca.istio-system.svc';
const ownRevisions = ['ca-1', 'ca-2', 'ca-3'];
let connection: Connection;

before(async () => {
  connection = await startMesh();
  const settings = ['--set', `values.global.caAddress=${caHost}:15012`, '--env', `ISTIOD_CUSTOM_HOST=${caHost}`];
  for (const revision of ownRevisions) runRig('istio', revision, envoys['1-26-0'], ...settings);
  createCaService(runRig('istiod', 'ca-3').trim());
  await newNamespace(namespace);
});
after(async () => {
  kubectl(['delete', 'namespace', namespace, '--wait=false']);
  kubectl(['-n', 'istio-system', 'delete', 'service', 'ca']);
  for (const revision of ownRevisions) await uninstall(revision);
  clusterDown(connection);
});

test('moved pods do not use their first revision, and their next proxies get certificates without it', async () => {
  await startWorkloads({ namespace, revision: 'ca-1' }, workloads);
  await startLoads(namespace, workloads);
  const check = async () => (await fairway('revision', 'check', 'ca-1', '--config', 'examples/fleet')).stdout;
  assert.match(await check(), /running pod/);
  await moveTo('ca-2');
  const [, ...uses] = (await check()).trim().split('\n');
  assert.match(uses.join('\n'), /^move-separate-ca\/Deployment\/single +new pods request it .*$/);
  await uninstall('ca-1');
  const back = await fairway('move', '-n', namespace, '--back');
  assert.match(back.stdout, /the control plane istio-system\/istiod-ca-1 is missing/);
  await moveTo('ca-3');
  const losses = [...(await stopLoads(namespace, workloads))].flatMap(([, { lost }]) => lost);
  assert.deepEqual(losses, []);
});

async function moveTo(revision: string): Promise<void> {
  const { status, stdout, stderr } = await fairway('move', '-n', namespace, '--to', revision);
  assert.equal(status, 0, stdout + stderr);
  const images = podsIn(namespace).map((pod) => proxyOf(pod)?.image);
  assert.deepEqual(images, [`rig.test/proxyv2:${revision}`, `rig.test/proxyv2:${revision}`]);
}

async function uninstall(revision: string): Promise<void> {
  kubectl(['-n', 'istio-system', 'delete', 'mutatingwebhookconfigurations,services', '-l', `istio.io/rev=${revision}`]);
  await stop(`istiod-${revision}`);
}

function createCaService(address: string): void {
  const ports = [{ name: 'https-dns', port: 15012 }];
  const metadata = { name: 'ca', namespace: 'istio-system', labels: { 'kubernetes.io/service-name': 'ca' } };
  const slice = { addressType: 'IPv4', ports, endpoints: [{ addresses: [address], conditions: { ready: true } }] };
  apply(
    { apiVersion: 'v1', kind: 'Service', metadata, spec: { clusterIP: 'None', ports } },
    { apiVersion: 'discovery.k8s.io/v1', kind: 'EndpointSlice', metadata, ...slice },
  );
}
