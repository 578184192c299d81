import assert from 'node:assert/strict';
import { test } from 'node:test';
import { listServer } from '../testing/list-server.ts';
import { readGrowth } from './sidecar-growth.ts';

const sized = (name: string, memory: string) => ({ name, resources: { limits: { memory } } });
const classic = (memory: string) => ({ initContainers: [], containers: [sized('istio-proxy', memory)] });
const native = { initContainers: [{ ...sized('istio-proxy', '1Gi'), restartPolicy: 'Always' }], containers: [] };
const metadata = { name: 'x', namespace: 'shop' };
const quota = (hard: string) => ({
  resourcequotas: [
    { metadata, spec: { hard: { 'limits.memory': hard } }, status: { used: { 'limits.memory': '4Gi' } } },
  ],
});
const range = { limitranges: [{ metadata, spec: { limits: [{ type: 'Pod', max: { memory: '2Gi' } }] } }] };
const spec = {
  initContainers: [sized('migrate', '2Gi'), sized('istio-init', '1Gi')],
  containers: [sized('app', '512Mi'), sized('istio-proxy', '1Gi')],
};

for (const [what, rules, sidecar, own, expected] of [
  ['a native sidecar', quota('5Gi'), native, {}, /need limits.memory 6Gi, but ResourceQuota x allows 5Gi$/],
  ['no room for an update', quota('8Gi'), native, {}, /6Gi and one more pod/],
  ['a quota with enough room', quota('9Gi'), native, {}, /^$/],
  ['a larger proxy', quota('4Gi'), classic('2Gi'), {}, /need limits.memory 5Gi/],
  ['the same proxy in an exceeded quota', quota('3Gi'), classic('1Gi'), {}, /^$/],
  ['a LimitRange for pods', range, native, {}, /is 3Gi, the maximum is 2Gi$/],
  ['their own kind of sidecar', range, native, { 'sidecar.istio.io/nativeSidecar': 'false' }, /^$/],
  ['their own size', range, classic('2Gi'), { 'sidecar.istio.io/proxyMemoryLimit': '1Gi' }, /^$/],
  ['the next revision', range, native, { 'sidecar.istio.io/status': '{"revision":"b"}' }, /^$/],
] as const)
  test(`the growth of two pods with ${what}`, async () => {
    const annotations = { 'sidecar.istio.io/status': '{"revision":"a"}', ...own };
    const pod = { metadata: { ...metadata, annotations }, spec };
    const cluster = listServer({ ...rules, pods: [pod, pod] });
    const problems = await readGrowth(cluster, [{ namespace: 'shop', to: 'b', sidecar }]);
    assert.match(problems.map(({ message }) => message).join(), expected);
  });

test('a missing right is reported', async () => {
  const send = () => Promise.resolve({ status: 403, body: {} });
  const [problem] = await readGrowth({ send }, [{ namespace: 'shop', to: 'b', sidecar: native }]);
  assert.match(problem?.message ?? '', /not known whether/);
});

test('a pod whose kind of sidecar Krispr has kept grows with its next deploy', async () => {
  const annotations = { 'sidecar.istio.io/status': '{"revision":"b"}', 'sidecar.istio.io/nativeSidecar': 'false' };
  const counts = [{}, { 'f:sidecar.istio.io/nativeSidecar': {} }].map(async (sent) => {
    const managedFields = [{ fieldsV1: { 'f:spec': {}, 'f:metadata': { 'f:annotations': sent } } }];
    const cluster = listServer({ ...range, pods: [{ metadata: { ...metadata, annotations, managedFields }, spec }] });
    return (await readGrowth(cluster, [{ namespace: 'shop', to: 'b', sidecar: native }])).length;
  });
  assert.deepEqual(await Promise.all(counts), [1, 0]);
});

test('a larger proxy also adds to init containers in a rollback, because the sidecar may stay native', async () => {
  const annotations = { 'sidecar.istio.io/status': '{"revision":"b"}' };
  const own = {
    initContainers: [...native.initContainers, sized('migrate', '1Gi')],
    containers: [sized('app', '1Mi')],
  };
  const cluster = listServer({ ...range, pods: [{ metadata: { ...metadata, annotations }, spec: own }] });
  const next = { namespace: 'shop', to: 'a', sidecar: classic('1500Mi') };
  assert.equal((await readGrowth(cluster, [next])).length, 1);
  assert.deepEqual(await readGrowth(cluster, [{ ...next, labels: { 'istio.io/rev': 'b' } }]), []);
});
