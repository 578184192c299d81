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

test('a hold warns of a workload whose own selector keeps its pods on their revision', async () => {
  const labels = { 'istio.io/rev': 'b-2' };
  const pod = injectedPod('b-2');
  const set = { metadata: { name: 'db', namespace: 'shop' }, spec: { selector: { matchLabels: labels } } };
  const own = { 'shop/pods': [{ ...pod, metadata: { ...pod.metadata, labels } }], 'shop/statefulsets': [set] };
  const answer: Cluster['send'] = ({ path }) => {
    const [, items = []] = Object.entries(own).find(([key]) => path.includes(key)) ?? [];
    return Promise.resolve({ status: 200, body: { items } });
  };
  const held = { namespace: 'shop', revision: 'a-1', untilMs: 1, because: '' };
  const problems = await readHoldProblems({ send: answer } as Cluster, held);
  assert.deepEqual(
    problems.map(({ code, path }) => [code, path]),
    [['selector-loses-pods', 'shop/StatefulSet/db']],
  );
});

for (const [sidecar, count] of [
  ['classic', 1],
  ['native', 0],
] as const)
  test(`a hold on a revision with ${sidecar} sidecars warns of ${count} pods with init containers`, async () => {
    const pod = injectedPod('b-2');
    const initContainers = [...(pod.spec.initContainers ?? []), { name: 'wait' }];
    const items = [{ ...pod, spec: { ...pod.spec, initContainers } }];
    const created = {
      metadata: {},
      spec: { containers: sidecar === 'classic' ? [{}, { name: 'istio-proxy' }] : [{}] },
    };
    const answer: Cluster['send'] = ({ method, path }) =>
      Promise.resolve(
        method === 'POST'
          ? { status: 201, body: created }
          : { status: 200, body: { items: path.includes('/pods') ? items : [] } },
      );
    const held = { namespace: 'shop', revision: 'a-1', untilMs: 1, because: '' };
    const problems = await readHoldProblems({ send: answer } as Cluster, held);
    assert.equal(problems.filter(({ code }) => code === 'sidecar-kind').length, count);
  });

const [ownProxy, job] = [{ initContainers: [{ name: 'istio-proxy' }] }, { restartPolicy: 'Never', containers: [] }];
for (const [what, spec, status, annotations, expected, labels = { 'istio.io/rev': 'b-2' }] of [
  ['without a label whose own native proxy is rejected', ownProxy, 422, {}, ['error sidecar-kind'], {}],
  ['whose own native proxy is rejected', ownProxy, 422, {}, ['error sidecar-kind']],
  ['whose own native proxy is accepted', ownProxy, 201, {}, []],
  ['whose Jobs exceed a quota', job, 403, {}, ['warning sidecar-kind']],
  ['whose Jobs get a classic sidecar', job, 201, {}, ['error sidecar-kind']],
  ['whose Jobs Krispr keeps native', job, 201, { 'sidecar.istio.io/nativeSidecar': 'true' }, []],
] as const)
  test(`a hold on a classic revision finds ${expected[0] ?? 'nothing'} for a pod ${what}`, async () => {
    const { metadata, ...rest } = injectedPod('b-2');
    if ('sidecar.istio.io/nativeSidecar' in annotations)
      rest.spec = { ...rest.spec, initContainers: [...(rest.spec.initContainers ?? []), { name: 'wait' }] };
    const ownerReferences = [{ apiVersion: 'apps/v1', kind: 'ReplicaSet', name: 'own', controller: true }];
    const items = [{ ...rest, metadata: { ...metadata, labels, ownerReferences } }];
    const created = (body: unknown) =>
      JSON.stringify(body).includes('ownerReferences')
        ? {
            status,
            body: {
              metadata: { annotations },
              message: status === 422 ? 'Pod is invalid: Duplicate value: "istio-proxy"' : 'exceeded quota',
            },
          }
        : { status: 201, body: { metadata: {}, spec: { containers: [{}, { name: 'istio-proxy' }] } } };
    const read = (path: string) =>
      path.endsWith('/own') ? { spec: { template: { spec } } } : { items: path.includes('/pods') ? items : [] };
    const answer: Cluster['send'] = ({ method, path, body }) =>
      Promise.resolve(method === 'POST' ? created(body) : { status: 200, body: read(path) });
    const held = { namespace: 'shop', revision: 'a-1', untilMs: 1, because: '' };
    const problems = await readHoldProblems({ send: answer } as Cluster, held);
    assert.deepEqual(
      problems.map(({ code, severity }) => `${severity} ${code}`),
      expected,
    );
  });

for (const isInTemplate of [true, false])
  test(`a hold before 1.25 ${isInTemplate ? 'names a' : 'names no'} workload whose ${isInTemplate ? 'template' : 'running pod'} has a forwarded hook`, async () => {
    const env = [{ name: 'ISTIO_KUBE_APP_PROBERS', value: '{"/app-lifecycle/app/prestopz": {"httpGet": {}}}' }];
    const { metadata } = injectedPod('1-25-2');
    const ownerReferences = [{ apiVersion: 'apps/v1', kind: 'StatefulSet', name: 'web', controller: true }];
    const pod = { metadata: { ...metadata, ownerReferences }, spec: { containers: [{ name: 'istio-proxy', env }] } };
    const body = { spec: { template: isInTemplate ? pod : {} } };
    const answer: Cluster['send'] = ({ method, path }) =>
      Promise.resolve({
        status: 200,
        body: method === 'POST' ? pod : { ...body, items: path.includes('/pods') ? [pod] : [] },
      });
    const hold = { namespace: 'shop', revision: '1-24-6', untilMs: 1, because: '' };
    const problems = await readHoldProblems({ send: answer } as Cluster, hold);
    assert.equal(
      problems.some(({ message }) => message.includes('StatefulSet/web do not follow the hold: its injected')),
      isInTemplate,
    );
  });

const sleeper = { name: 'app', lifecycle: { preStop: { sleep: { seconds: 10 } } } };

for (const [what, guard, own] of [
  ['the shutdown guard', '10', {}],
  ['a preStop sleep', '', { spec: { ...ownProxy, containers: [sleeper] } }],
] as const)
  test(`a hold warns if the proxy of its revision ends before ${what} of the running pods`, async () => {
    const pod = injectedPod('b-2');
    const annotations = { ...pod.metadata.annotations, 'fairway.dev/shutdown-guard': guard };
    const items = [{ ...pod, ...own, metadata: { ...pod.metadata, annotations } }];
    const answer: Cluster['send'] = ({ path, body }) => {
      if (body === undefined)
        return Promise.resolve({ status: 200, body: { items: path.includes('/pods') ? items : [] } });
      const { spec } = body as { spec: { containers: object[] } };
      const containers = [...spec.containers, { name: 'istio-proxy', env: [{ name: 'PROXY_CONFIG', value: '{}' }] }];
      return Promise.resolve({ status: 201, body: { ...injectedPod('a-1'), spec: { ...spec, containers } } });
    };
    const hold = { namespace: 'shop', revision: 'a-1', untilMs: 1, because: '' };
    const problems = await readHoldProblems({ send: answer } as Cluster, hold);
    assert.ok(problems.some(({ code }) => code === 'proxy-stops-first'));
  });

for (const moved of [{}, { 'fairway.dev/moved-proxy': '{"revision":"a-1"}' }])
  test(`a hold reports that pods with ${JSON.stringify(moved)} exceed their quota with its proxy`, async () => {
    const podOf = (revision: string, memory: string) => ({
      metadata: { name: 'web', annotations: { ...injectedPod(revision).metadata.annotations, ...moved } },
      spec: { containers: [{ name: 'app' }, { name: 'istio-proxy', resources: { limits: { memory } } }] },
    });
    const full = { 'limits.memory': '1Gi' };
    const quota = { metadata: policy.metadata, spec: { hard: full }, status: { used: full } };
    const lister = listServer({ resourcequotas: [quota], pods: [podOf('b-2', '1Gi')] });
    const answer: Cluster['send'] = async (request) => {
      if (request.method === 'POST') return { status: 201, body: podOf('a-1', '2Gi') };
      return request.path.includes('/shop/') ? await lister.send(request) : { status: 403, body: {} };
    };
    const hold = { namespace: 'shop', revision: 'a-1', untilMs: 1, because: '' };
    const problems = await readHoldProblems({ send: answer } as Cluster, hold);
    assert.equal(problems.find(({ code }) => code === 'sidecar-rejected')?.severity, 'error');
  });
