import assert from 'node:assert/strict';
import { test } from 'node:test';
import { selectingOf } from '../../../core/admission/injectors/index.ts';
import { podOf } from '../../../core/progress/replace/testing/example.ts';
import { movedMetadata } from '../../../core/sidecar/handover/index.ts';
import { injectedPod } from '../../../core/sidecar/handover/testing/pod.ts';
import { textMap } from '../../../core/workload/index.ts';
import type { ClusterRequest } from '../../../ports/cluster.ts';
import { injected, replaceable } from '../testing/replaceable.ts';
import { chooseWay, type WayContext } from './choose-way.ts';

const rev = (label: string) => ({ 'istio.io/rev': label });
const named = (apiVersion: string, kind: string, own = {}) => ({
  apiVersion,
  kind,
  metadata: { name: 'x', namespace: 'shop', labels: own },
});
const service = (label: string) => ({ ...named('v1', 'Service'), spec: { selector: rev(label) } });
const policy = named('security.istio.io/v1', 'AuthorizationPolicy', rev('a'));
const filter = (proxyVersion: string) => ({
  ...named('networking.istio.io/v1alpha3', 'EnvoyFilter'),
  spec: { configPatches: [{ match: { proxy: { proxyVersion } } }] },
});

const route = (namespace: string) => {
  const own = named('networking.istio.io/v1', 'VirtualService', rev('a'));
  return { ...own, metadata: { ...own.metadata, namespace } };
};

type Row = readonly [
  what: string,
  object: typeof policy & { readonly spec?: object },
  tag: string | undefined,
  RegExp,
  isUrgent?: boolean,
];
const rows: readonly Row[] = [
  ['a route of another namespace', route('bank'), undefined, /^bank\/VirtualService/],
  ['no route of another namespace for a hold', route('bank'), undefined, /^replace$/, true],
  ["a route of the pod's namespace for a hold", route('shop'), undefined, /^shop\/VirtualService/, true],
  ['a route of the root namespace for a hold', route('istio-system'), undefined, /^istio-system\//, true],
  ['a Service that selects the old revision', service('a'), undefined, /^shop\/Service\/x: its selector/],
  ['a policy of the old revision', policy, undefined, /^shop\/AuthorizationPolicy\/x: its label/],
  ['a policy of the old revision, behind a revision tag', policy, 'prod', /^shop\/AuthorizationPolicy\/x: its label/],
  ['a filter for the old version', filter('^1\\.25'), undefined, /^shop\/EnvoyFilter\/x: it has a patch/],
  ['a filter for both versions', filter('^1\\.2'), undefined, /^replace$/],
  [
    'a policy that starts to select the pod',
    {
      ...named('networking.k8s.io/v1', 'NetworkPolicy'),
      spec: { podSelector: { matchExpressions: [{ key: 'istio.io/rev', operator: 'NotIn', values: ['a'] }] } },
    },
    undefined,
    /^replace,selector-gains-pods$/,
  ],
  ['a Service that selects a revision tag, which the new pod keeps', service('prod'), 'prod', /^replace$/],
];

for (const [what, object, tag, expected, isUrgent = false] of rows)
  test(`the way replace checks ${what}`, async () => {
    const { pod, context } = replaceable(injected('b', '1.26.0', tag), tag, selectingOf(object));
    const choice = await chooseWay(context, pod, { namespace: 'shop', to: 'b', ways: ['replace'], isUrgent });
    const codes = 'warnings' in choice ? choice.warnings.map(({ code }) => code) : [];
    assert.match('because' in choice ? choice.because : [choice.kind, ...codes].join(), expected);
  });

for (const [plural, track, expected] of [
  ['services', 'live', /^Service x selects the pod by the label track/],
  ['services', 'other', /^replace$/],
  ['serviceentries', 'live', /^ServiceEntry x selects the pod by the label track/],
] as const)
  test(`the way replace checks ${plural} for the track ${track}, if the pod has got the label track=live later`, async () => {
    const { pod, context } = replaceable(injected('b', '1.26.0'));
    const labelled = { ...pod, metadata: { ...pod.metadata, labels: { ...pod.metadata.labels, track: 'live' } } };
    const spec = plural === 'services' ? { selector: { track } } : { workloadSelector: { labels: { track } } };
    const items = [{ metadata: { name: 'x', namespace: 'shop' }, spec }];
    const send = async (request: ClusterRequest) =>
      request.path.includes(`/${plural}`) ? { status: 200, body: { items } } : await context.cluster.send(request);
    const own = { ...context, cluster: { ...context.cluster, send } };
    const choice = await chooseWay(own, labelled, { namespace: 'shop', to: 'b', ways: ['replace'] });
    assert.match('because' in choice ? choice.because : choice.kind, expected);
  });

for (const [what, direction, expected] of [
  ['an upgrade', {}, /^b has the trust domain b.local and a has a.local/],
  ['a hold', { isUrgent: true }, /^replace$/],
  ['a slow move to a lower version', { isBackward: true }, /^replace$/],
] as const)
  test(`another trust domain stops only upgrades: ${what}`, async () => {
    const { pod, context } = replaceable(injected('b', '1.26.0'));
    const readMeshes = async () =>
      ['a', 'b'].map((each) => ({
        metadata: { name: `istio-${each}`, labels: rev(each) },
        data: { mesh: `trustDomain: ${each}.local` },
      }));
    const request = { namespace: 'shop', to: 'b', ways: ['replace'], ...direction } as const;
    const choice = await chooseWay({ ...context, readMeshes }, pod, request);
    assert.match('because' in choice ? choice.because : choice.kind, expected);
  });

test('the remedy of a refused hold first names the command that moves the pod', async () => {
  const { pod, context } = replaceable(injected('b', '1.26.0'), undefined, selectingOf(policy));
  const choice = await chooseWay(context, pod, { namespace: 'shop', to: 'b', ways: ['replace'], isUrgent: true });
  assert.match('remedy' in choice ? choice.remedy : '', /^to move without that object, run `fairway move -n shop`/);
});

test('if both ways are refused, the remedy does not advise to add one of them', async () => {
  const { pod, context } = replaceable(injected('c', '1.27.0'));
  const bare = { ...pod, metadata: { ...pod.metadata, ownerReferences: [] } };
  const both = { ...context, readMetrics: async () => new Map() };
  const choice = await chooseWay(both, bare, { namespace: 'shop', to: 'b', ways: ['replace', 'in-place'] });
  assert.ok(choice.kind === 'refused');
  assert.match(choice.because, /^only pods that a Deployment .*; in-place: /);
  assert.doesNotMatch(choice.remedy, /add in-place/);
});

test('if the first way lacks a right, the second one is tried', async () => {
  const { pod, context } = replaceable(injected('c', '1.27.0'));
  const send = async (request: ClusterRequest) =>
    request.path.includes('/replicasets')
      ? { status: 403, body: { message: 'forbidden' } }
      : await context.cluster.send(request);
  const both = { ...context, cluster: { ...context.cluster, send }, readMetrics: async () => new Map() };
  const choice = await chooseWay(both, pod, { namespace: 'shop', to: 'b', ways: ['replace', 'in-place'] });
  assert.match('because' in choice ? choice.because : '', /forbidden.*; in-place: /);
});

test('if the injector is down, a hold tries in place after replace, and an upgrade waits', async () => {
  const { pod, context } = replaceable(injected('b', '1.26.0'));
  const send = async (request: ClusterRequest) =>
    request.method === 'POST'
      ? { status: 500, body: { message: 'failed calling webhook' } }
      : await context.cluster.send(request);
  const readMetrics = () => Promise.reject(new Error('in place'));
  const choose = (isUrgent: boolean) =>
    chooseWay({ ...context, cluster: { ...context.cluster, send }, readMetrics }, pod, {
      namespace: 'shop',
      to: 'b',
      ways: ['replace', 'in-place'],
      isUrgent,
    });
  await assert.rejects(choose(true), /in place/);
  await assert.rejects(choose(false), /failed calling webhook/);
});

/** Returns the chosen way, or the reason for the refusal. */
async function chooseInPlace(
  pod: ReturnType<typeof injectedPod>,
  request: object,
  bodyAt: (path: string) => object,
): Promise<string> {
  const send = async ({ path }: ClusterRequest) => ({ status: 200, body: bodyAt(path) });
  const context = {
    cluster: { send, follow: () => assert.fail() },
    podHttp: () => assert.fail(),
    isServed: () => true,
    nowMs: () => 6000,
    readMeshes: async () => [],
    readSelecting: async () => [],
    readMetrics: async () => new Map(),
  };
  const choice = await chooseWay(context, pod, { namespace: 'shop', to: 'b', ways: ['in-place'], ...request });
  return 'because' in choice ? choice.because : choice.kind;
}

for (const [what, request, expected] of [
  ['an upgrade', {}, /^a second proxy would stay .* liveness probe of app/],
  ['a rollback', { isUrgent: true }, /^in-place$/],
  ['a move that has begun', { hasBegun: true }, /^in-place$/],
] as const)
  test(`the way in-place checks whether the bridge would stay after ${what}`, async () => {
    const pod = injectedPod('a', { spec: { containers: [{ name: 'app', livenessProbe: { failureThreshold: 1 } }] } });
    assert.match(await chooseInPlace(pod, request, () => injectedPod('b')), expected);
  });

for (const [what, request, expected] of [
  ['an upgrade', {}, /a controller applies it with the value false/],
  ['a rollback', { isUrgent: true }, /^in-place$/],
  ['a move that has begun', { hasBegun: true }, /^in-place$/],
] as const)
  test(`the way in-place checks whether a controller would revert the Service during ${what}`, async () => {
    const pod = injectedPod('a');
    const fieldsV1 = { 'f:spec': { 'f:publishNotReadyAddresses': {} } };
    const metadata = { name: 'web', managedFields: [{ manager: 'argocd-controller', operation: 'Apply', fieldsV1 }] };
    const services = { items: [{ metadata, spec: { selector: pod.metadata.labels } }] };
    const bodyAt = (path: string) => (path.endsWith('/services') ? services : injectedPod('b'));
    assert.match(await chooseInPlace(pod, request, bodyAt), expected);
  });

for (const [what, request, isReady, expected] of [
  ['a hold', { isUrgent: true, isForward: true }, true, true],
  ['an upgrade after a hold', { isForward: true }, true, false],
  ['an edit of an unknown direction', {}, true, false],
  ['such an edit, for a pod that is not ready,', {}, false, true],
  ['an upgrade that has begun, and has made the pod unready,', { hasBegun: true }, false, false],
] as const)
  test(`the return to the first revision for ${what} is ${expected ? 'a' : 'no'} rescue`, async () => {
    const [first, name] = [injectedPod('b'), 'fairway-proxy-1'];
    const { annotations } = movedMetadata(first, { revision: 'a', image: 'proxyv2:a', address: 'istiod-a:15012' });
    const pod = injectedPod('a', {
      metadata: { name: 'web-1', annotations: { ...first.metadata.annotations, ...textMap(annotations) } },
      spec: { ...injectedPod('a').spec, ephemeralContainers: [{ name }] },
      status: {
        ...(isReady ? {} : { conditions: [] }),
        ephemeralContainerStatuses: [{ name, state: { running: {} } }],
      },
    });
    const context = {
      cluster: { send: async () => ({ status: 200, body: first }), follow: () => assert.fail() },
      podHttp: () => assert.fail(),
      isServed: () => true,
      nowMs: () => 6000,
      readMeshes: async () => [],
      readSelecting: async () => [],
      readMetrics: async () => new Map(),
    };
    const choice = await chooseWay(context, pod, { namespace: 'shop', to: 'b', ways: ['in-place'], ...request });
    assert.equal(choice.kind === 'in-place' ? choice.move.isRescue : JSON.stringify(choice), expected);
  });

test('the way replace does not upgrade a pod that is not ready', async () => {
  const request = { namespace: 'shop', to: 'b', ways: ['replace'], isForward: true } as const;
  const context: Partial<WayContext> = { readMeshes: async () => [] };
  assert.match(
    JSON.stringify(await chooseWay(context as WayContext, podOf('old', false), request)),
    /refused.*not ready/,
  );
});

for (const [remutateAfterMs, kind, annotations] of [
  [5500, 'later', {}],
  [1000, 'refused', {}],
  [2000, 'later', { 'fairway.dev/stamped-at': '1970-01-01T00:00:05Z' }],
] as const)
  test(`if new pods keep their label, and remutateAfter is ${remutateAfterMs} ms, the way replace answers ${kind}`, async () => {
    const { pod, context } = replaceable(injected('a', '1.25.2'), undefined, [], annotations);
    const choice = await chooseWay(context, pod, { namespace: 'shop', to: 'b', ways: ['replace'], remutateAfterMs });
    assert.equal(choice.kind, kind);
  });

const withHbone = (pod: object): ReturnType<typeof injectedPod> =>
  JSON.parse(JSON.stringify(pod).replace('"env":[', '$&{"name":"ISTIO_META_ENABLE_HBONE","value":"true"},'));

for (const [what, created, more, expected] of [
  ['leaves HBONE', injectedPod('b'), {}, 'replace'],
  ['leaves HBONE, and has no Deployment,', injectedPod('b'), { ownerReferences: [] }, 'in-place'],
  ['keeps HBONE', withHbone(injectedPod('b')), {}, 'in-place'],
] as const)
  test(`a pod that ${what} goes back in the way ${expected}`, async () => {
    const { pod, context } = replaceable(created);
    const podHttp = () => Promise.resolve({ status: 503, body: '' });
    const both = { ...context, podHttp, readMetrics: async () => new Map() };
    const own = { ...withHbone(injectedPod('a')), metadata: { ...pod.metadata, ...more } };
    const choice = await chooseWay(both, own, {
      namespace: 'shop',
      to: 'b',
      ways: ['in-place', 'replace'],
      isUrgent: true,
    });
    assert.equal('because' in choice ? choice.because : choice.kind, expected);
  });

test('a pod that leaves HBONE waits until its label is old enough for replace', async () => {
  const { pod, context } = replaceable(injected('a', '1.25.2'));
  const send = async (request: ClusterRequest) =>
    request.method === 'POST' && JSON.stringify(request.body).includes('"istio.io/rev":"b"')
      ? { status: 200, body: injectedPod('b') }
      : await context.cluster.send(request);
  const podHttp = () => Promise.resolve({ status: 503, body: '' });
  const own = { ...context, cluster: { ...context.cluster, send }, podHttp, readMetrics: async () => new Map() };
  const request = { namespace: 'shop', to: 'b', ways: ['replace', 'in-place'], remutateAfterMs: 5500 } as const;
  const plain = { ...injectedPod('a'), metadata: pod.metadata };
  const choices = await Promise.all([plain, withHbone(plain)].map((each) => chooseWay(own, each, request)));
  assert.deepEqual(
    choices.map(({ kind }) => kind),
    ['in-place', 'later'],
  );
});

for (const way of ['in-place', 'replace'] as const)
  test(`the way ${way} waits for the turn of its namespace before it compares selectors`, async () => {
    const { pod: ofDeployment, context } = replaceable(injectedPod('b'));
    const pod = way === 'replace' ? ofDeployment : injectedPod('a');
    const waitForTurn = (namespace: string) => Promise.reject(new Error(`turn of ${namespace}`));
    const own = { ...context, waitForTurn, readMetrics: async () => new Map() };
    await assert.rejects(chooseWay(own, pod, { namespace: 'shop', to: 'b', ways: [way] }), /turn of shop/);
  });
