import assert from 'node:assert/strict';
import { test } from 'node:test';
import { injectedPod } from '../../core/sidecar/handover/testing/pod.ts';
import type { Cluster } from '../../ports/cluster.ts';
import { listServer } from '../shared/testing/list-server.ts';
import { readHoldProblems } from './hold-problems.ts';

const policy = { metadata: { name: 'deny', namespace: 'shop', labels: { 'istio.io/rev': 'b-2' } } };
const lists = { 'shop/authorizationpolicies': [policy], 'shop/pods': [injectedPod('b-2'), injectedPod('b-2')] };

/** The account may list nothing else. */
const send: Cluster['send'] = ({ path }) => {
  const [, items] = Object.entries(lists).find(([key]) => path.includes(key)) ?? [];
  return Promise.resolve({ status: items === undefined ? 403 : 200, body: { items } });
};

for (const [revision, expected] of [
  ['a-1', ['shop/AuthorizationPolicy/deny']],
  ['b-2', []],
] as const)
  test(`a hold on ${revision} loses ${expected.length} objects`, async () => {
    const lost = await readHoldProblems({ send } as Cluster, { namespace: 'shop', revision, untilMs: 1, because: '' });
    assert.deepEqual(
      lost.map(({ path }) => path),
      expected,
    );
  });

test('a hold names the workloads whose new pods get another revision without a label', async () => {
  const pod = injectedPod('b-2');
  const unlabelled = { ...pod, metadata: { ...pod.metadata, labels: { 'sidecar.istio.io/inject': 'true' } } };
  const cluster: Pick<Cluster, 'send'> = {
    send: ({ method, path }) =>
      Promise.resolve(
        method === 'POST'
          ? { status: 201, body: unlabelled }
          : { status: 200, body: { items: path.includes('/pods') ? [unlabelled] : [] } },
      ),
  };
  const problems = await readHoldProblems(cluster as Cluster, {
    namespace: 'shop',
    revision: 'a-1',
    untilMs: 1,
    because: '',
  });
  assert.deepEqual(
    problems.map(({ code }) => code),
    ['hold-ignored'],
  );
});

test('a hold names the command for a Gateway, whose pods do not follow it', async () => {
  const labels = { 'gateway.istio.io/managed': 'istio', 'gateway.networking.k8s.io/gateway-name': 'edge' };
  const pod = { ...injectedPod('b-2'), metadata: { name: 'edge-0', labels, annotations: { 'istio.io/rev': 'b-2' } } };
  const answer: Cluster['send'] = ({ method, path }) =>
    Promise.resolve({ status: 200, body: method === 'POST' ? pod : { items: path.includes('/pods') ? [pod] : [] } });
  const hintsOf = async (revision: string) =>
    (await readHoldProblems({ send: answer } as Cluster, { namespace: 'shop', revision, untilMs: 1, because: '' })).map(
      ({ hint }) => hint,
    );
  assert.match(
    (await hintsOf('a-1')).join(),
    /^run: kubectl label -n shop gateways\S+ edge istio.io\/rev=a-1 --overwrite$/,
  );
  assert.deepEqual(await hintsOf('b-2'), []);
});

for (const [apiVersion, kind, shown] of [
  ['core.strimzi.io/v1beta2', 'StrimziPodSet', 'StrimziPodSet'],
  ['apps.kruise.io/v1beta1', 'StatefulSet', 'StatefulSet.apps.kruise.io'],
] as const)
  test(`a hold warns of the pods of a ${shown}, and its dry runs request a sidecar`, async () => {
    const ownerReferences = [{ apiVersion, kind, name: 'kafka', controller: true }];
    const { metadata, ...rest } = injectedPod('b-2');
    const labelled = { ...rest, metadata: { ...metadata, labels: { 'istio.io/rev': 'b-2' }, ownerReferences } };
    const items = [labelled, { ...rest, metadata: { ...metadata, labels: {} } }];
    const requests: string[] = [];
    const answer: Cluster['send'] = ({ method, path, body }) => {
      if (method === 'POST') requests.push(JSON.stringify(body));
      return Promise.resolve({ status: 200, body: { items: path.includes('/pods') ? items : [] } });
    };
    const held = { namespace: 'shop', revision: 'a-1', untilMs: 1, because: '' };
    const [problem] = await readHoldProblems({ send: answer } as Cluster, held);
    assert.match(problem?.message ?? '', new RegExp(`^new pods of ${shown}/kafka follow the hold only if`));
    assert.match(requests.join(), /"annotations":\{"sidecar.istio.io\/inject":"true"/);
  });

/** The problems of a hold on a-1 in a cluster with these lists. The keys are parts of paths. */
async function codesAndPaths(own: Readonly<Record<string, readonly object[]>>) {
  const answer: Cluster['send'] = ({ path }) => {
    const [, items = []] = Object.entries(own).find(([key]) => path.includes(key)) ?? [];
    return Promise.resolve({ status: 200, body: { items } });
  };
  const held = { namespace: 'shop', revision: 'a-1', untilMs: 1, because: '' };
  return (await readHoldProblems({ send: answer } as Cluster, held)).map(({ code, path }) => [code, path]);
}

for (const [present, expected] of [
  ['1-24-6', ['hold-upgrades']],
  ['1-25-2', []],
  ['1-26-0', []],
  ['canary', []],
] as const)
  test(`a hold on 1-25-2 ${expected.length > 0 ? 'warns' : 'does not warn'} that it upgrades a pod of ${present}`, async () => {
    const cluster = listServer({ pods: [injectedPod(present)] }) as Cluster;
    const problems = await readHoldProblems(cluster, {
      namespace: 'shop',
      revision: '1-25-2',
      untilMs: 1,
      because: '',
    });
    assert.deepEqual(
      problems.map(({ code }) => code),
      expected,
    );
  });

test('a hold warns of a workload whose own selector keeps its pods on their revision', async () => {
  const labels = { 'istio.io/rev': 'b-2' };
  const pod = injectedPod('b-2');
  const set = { metadata: { name: 'db', namespace: 'shop' }, spec: { selector: { matchLabels: labels } } };
  const own = { 'shop/pods': [{ ...pod, metadata: { ...pod.metadata, labels } }], 'shop/statefulsets': [set] };
  assert.deepEqual(await codesAndPaths(own), [['selector-loses-pods', 'shop/StatefulSet/db']]);
});

for (const [what, isInTemplate, created, expected] of [
  ['only the running pod has a forwarded hook', false, '1-25-2', undefined],
  ['Krispr keeps the label of a template with such a hook', true, '1-25-2', 'do not follow the hold'],
  ['the policy changes that label', true, '1-24-6', 'follow the hold, but cannot start'],
  ['the dry run is rejected', true, undefined, 'do not follow the hold, or cannot start'],
] as const)
  test(`a hold before 1.25: ${what}`, async () => {
    const env = [{ name: 'ISTIO_KUBE_APP_PROBERS', value: '{"/app-lifecycle/app/prestopz": {"httpGet": {}}}' }];
    const { metadata } = injectedPod('1-25-2');
    const ownerReferences = [{ apiVersion: 'apps/v1', kind: 'StatefulSet', name: 'web', controller: true }];
    const pod = { metadata: { ...metadata, ownerReferences }, spec: { containers: [{ name: 'istio-proxy', env }] } };
    const body = { spec: { template: isInTemplate ? pod : {} } };
    const dryRun = created === undefined ? { status: 403, body: {} } : { status: 201, body: injectedPod(created) };
    const answer: Cluster['send'] = ({ method, path }) =>
      Promise.resolve(
        method === 'POST' ? dryRun : { status: 200, body: { ...body, items: path.includes('/pods') ? [pod] : [] } },
      );
    const hold = { namespace: 'shop', revision: '1-24-6', untilMs: 1, because: '' };
    const problems = await readHoldProblems({ send: answer } as Cluster, hold);
    const messages = problems.map(({ message }) => message).join('\n');
    assert.equal(/StatefulSet\/web (.*): its injected/.exec(messages)?.[1], expected);
  });

test('new pods do not follow a hold if a Service selects them by their revision', async () => {
  const service = { metadata: { name: 'web', namespace: 'shop' }, spec: { selector: { 'istio.io/rev': 'b-2' } } };
  const cluster = listServer({ services: [service], pods: [injectedPod('b-2')] }) as Cluster;
  const problems = await readHoldProblems(cluster, { namespace: 'shop', revision: 'a-1', untilMs: 1, because: '' });
  assert.match(problems.find(({ code }) => code === 'hold-ignored')?.message ?? '', /shop\/Service\/web/);
});

test('a hold warns once of a DaemonSet whose next deploy can replace all pods', async () => {
  const pod = injectedPod('b-2');
  const ownerReferences = [{ kind: 'DaemonSet', name: 'logs', controller: true }];
  const daemon = { ...pod, metadata: { ...pod.metadata, ownerReferences } };
  const own = { 'shop/pods': [daemon, daemon], 'daemonsets?fieldSelector': [{ spec: { minReadySeconds: 60 } }] };
  assert.deepEqual(await codesAndPaths(own), [['deploy-too-soon', 'shop/DaemonSet/logs']]);
});
