// Pods that must not move, with real injectors and a real API server: the command gives the reason and a way out, and changes nothing.
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import type { Connection } from '../../src/adapters/kube/connect.ts';
import { apply, clusterDown, fairway, kubectl, newNamespace, runRig, until } from '../cluster/kube.ts';
import { envoys, type Pod, revisions, startMesh } from '../mesh/support/cluster.ts';
import { small } from '../move/support/manifests.ts';

const namespace = 'move-refusals';
const [older, newer] = revisions;
const app = { name: 'app', image: 'rig.test/pause:1' };
const inNamespace = (...args: readonly string[]): string => kubectl(['-n', namespace, ...args]);
let connection: Connection;

before(async () => {
  connection = await startMesh();
  await newNamespace(namespace);
  for (const name of ['plain', 'rules', 'network', 'selected', 'denied', 'forbidden']) createPod(name);
  createPod('ending', { containers: [{ ...app, lifecycle: { preStop: { sleep: { seconds: 25 } } } }] });
  createPod(
    'small',
    { containers: [{ ...app, resources: { limits: { memory: '32Mi' } } }] },
    { 'sidecar.istio.io/proxyMemoryLimit': '200Mi' },
  );
  inNamespace('wait', '--for=condition=Ready', 'pod', '--all', '--timeout=180s');
});
after(() => {
  kubectl(['delete', 'namespace', namespace, '--wait=false']);
  clusterDown(connection);
});

function createPod(name: string, spec: object = {}, annotations: object = {}): void {
  const labels = { app: name, 'istio.io/rev': older };
  const metadata = { name, namespace, labels, annotations: { ...small, ...annotations } };
  apply({ apiVersion: 'v1', kind: 'Pod', metadata, spec: { containers: [app], ...spec } });
}

async function expectRefusal(name: string, because: RegExp, flags: readonly string[] = ['--to', newer]): Promise<void> {
  const read = (): unknown => {
    const { metadata, spec } = JSON.parse(inNamespace('get', 'pod', name, '-o', 'json')) as Pod;
    return [metadata.labels, metadata.annotations, spec];
  };
  const original = read();
  const { status, stdout, stderr } = await fairway('move', '-n', namespace, `pod/${name}`, ...flags);
  assert.equal(status, 1, stdout + stderr);
  assert.match(stdout, because);
  assert.match(stdout, /: cannot move: .+\n {2}hint: .+/);
  assert.deepEqual(read(), original);
}

test('a pod without memory for a second proxy does not move', () => expectRefusal('small', /limit of 200 MiB/));

test('pods that start or end do not move', async () => {
  createPod('starting', { initContainers: [{ ...app, name: 'endless' }], nodeName: nodeName() });
  await expectRefusal('starting', /not ready/);
  inNamespace('delete', 'pod', 'ending', '--wait=false');
  await expectRefusal('ending', /being deleted/);
});

test('the last good pod of a DaemonSet whose roll-out is stuck does not move', async () => {
  const labels = { app: 'logs', 'istio.io/rev': older };
  const spec = {
    selector: { matchLabels: { app: 'logs' } },
    updateStrategy: { rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } },
    template: { metadata: { labels, annotations: small }, spec: { containers: [app] } },
  };
  apply({ apiVersion: 'apps/v1', kind: 'DaemonSet', metadata: { name: 'logs', namespace }, spec });
  inNamespace('rollout', 'status', 'daemonset/logs', '--timeout=180s');
  const name = inNamespace('get', 'pods', '-l', 'app=logs', '-o', 'jsonpath={.items[0].metadata.name}');
  inNamespace('set', 'image', 'daemonset/logs', 'app=rig.test/pause:missing');
  inNamespace('wait', 'daemonset/logs', '--for=jsonpath={.status.observedGeneration}=2');
  await expectRefusal(name, /the roll-out of DaemonSet logs has not finished/);
  inNamespace('delete', 'daemonset/logs', '--wait=false');
});

const nodeName = (): string => kubectl(['get', 'nodes', '-o', 'jsonpath={.items[0].metadata.name}']);

test('a mirror pod does not move', async () => {
  const annotations = {
    'kubernetes.io/config.mirror': 'hash',
    'sidecar.istio.io/status': JSON.stringify({ containers: ['istio-proxy'], revision: older }),
  };
  // The rig's kubelet would delete a mirror pod for which it has no manifest.
  const spec = { nodeName: 'other', containers: [app, { ...app, name: 'istio-proxy' }] };
  apply({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'mirror', namespace, annotations }, spec });
  await expectRefusal('mirror', /static pod/);
});

test('a pod does not move to other interception rules or to another network', async () => {
  inNamespace('annotate', 'pod', 'rules', 'traffic.sidecar.istio.io/excludeOutboundPorts=5432');
  await expectRefusal('rules', /other rules/);
  inNamespace('label', 'pod', 'network', 'topology.istio.io/network=other');
  await expectRefusal('network', /another network/);
});

test('a pod that a Service selects by its revision does not move', async () => {
  const spec = { selector: { app: 'selected', 'istio.io/rev': older }, ports: [{ port: 80 }] };
  apply({ apiVersion: 'v1', kind: 'Service', metadata: { name: 'selected', namespace }, spec });
  await expectRefusal('selected', /selects pods by the label/);
});

test('a pod that an AuthorizationPolicy selects by its revision does not move', async () => {
  const spec = { selector: { matchLabels: { app: 'denied', 'istio.io/rev': older } }, action: 'DENY', rules: [{}] };
  apply({
    apiVersion: 'security.istio.io/v1',
    kind: 'AuthorizationPolicy',
    metadata: { name: 'denied', namespace },
    spec,
  });
  await expectRefusal('denied', /selects pods by the label/);
});

test('a pod does not move to an unknown or retired revision', async (t) => {
  await expectRefusal('plain', /no injector serves/, ['--to', 'unknown']);
  const folder = mkdtempSync(join(tmpdir(), 'fairway-refusals-'));
  t.after(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, 'rollouts.yml'), `production: {${older}: 100}\n`);
  writeFileSync(join(folder, 'fairway.yml'), `revisions: {${older}: {}, ${newer}: {retired: true}}\n`);
  await expectRefusal('plain', /as retired/, ['--to', newer, '--config', folder]);
});

test('a pod does not move if a policy forbids ephemeral containers', async () => {
  const common = { apiVersion: 'admissionregistration.k8s.io/v1', metadata: { name: namespace } };
  const rule = {
    apiGroups: [''],
    apiVersions: ['v1'],
    operations: ['UPDATE'],
    resources: ['pods/ephemeralcontainers'],
  };
  const validations = [{ expression: 'request.name != "forbidden"', message: 'no ephemeral containers' }];
  apply(
    {
      ...common,
      kind: 'ValidatingAdmissionPolicy',
      spec: { matchConstraints: { resourceRules: [rule] }, validations },
    },
    {
      ...common,
      kind: 'ValidatingAdmissionPolicyBinding',
      spec: { policyName: namespace, validationActions: ['Deny'] },
    },
  );
  const dryRun = ['move', '-n', namespace, 'pod/forbidden', '--to', newer, '--dry-run'];
  await until('the policy applies', async () => (await fairway(...dryRun)).stdout.includes('cannot move'));
  await expectRefusal('forbidden', /no ephemeral containers/);
});

const controlPlanes = [
  ['other-domain', 'meshConfig.trustDomain=other.test', /another trust domain/],
  ['other-roots', 'values.global.trustBundleName=other-roots', /other root certificates/],
] as const;
for (const [revision, setting, because] of controlPlanes)
  test(`a pod does not move to a control plane with ${setting}`, async () => {
    runRig('istio', revision, envoys[newer], '--set', setting);
    await expectRefusal('plain', because, ['--to', revision]);
  });
