import assert from 'node:assert/strict';
import { test } from 'node:test';
import { selectingOf } from '../../core/admission/injectors/index.ts';
import { type Hold } from '../../core/rollout/hold/index.ts';
import { requestMatcher } from '../../core/sidecar/bootstrap/index.ts';
import { bridgeFor, movedMetadata, type Pod, proxyOf } from '../../core/sidecar/handover/index.ts';
import { injectedPod } from '../../core/sidecar/handover/testing/pod.ts';
import { TransientError } from '../../core/std/errors.ts';
import type { Selecting } from '../../core/workload/index.ts';
import type { ClusterRequest } from '../../ports/cluster.ts';
import type { PodHttp } from '../../ports/pod-http.ts';
import { preparePod } from './prepare.ts';
import { envoyAnswer } from './testing/simulated-envoy.ts';

const suffixesKey = 'sidecar.istio.io/statsInclusionSuffixes';
const plain = injectedPod('a-1');
const annotated = (more: Readonly<Record<string, string>>): Pod => ({
  ...plain,
  metadata: { ...plain.metadata, annotations: { ...plain.metadata.annotations, ...more } },
});
const old = annotated({ [suffixesKey]: 'downstream_rq_active,bytes_buffered,pending_send_bytes' });
const destination = { revision: 'b-2', image: 'proxyv2:b-2', address: 'istiod-b-2:15012' };
const { labels, annotations } = movedMetadata(old, destination);
const moved = injectedPod('a-1', {
  metadata: {
    ...old.metadata,
    labels: { ...old.metadata.labels, ...(labels as Record<string, string>) },
    annotations: { ...old.metadata.annotations, ...(annotations as Record<string, string>) },
  },
  spec: injectedPod('b-2').spec,
});

interface Wanted {
  readonly to?: string;
  readonly hold?: Hold;
  readonly isBack: boolean;
  readonly isUrgent?: boolean;
  readonly mayRenew?: boolean;
  readonly nowMs?: number;
  readonly selecting?: readonly Selecting[];
  readonly podHttp?: PodHttp;
  readonly isRetired?: (revision: string) => boolean;
  /** The only label that an injector serves. Without it, the namespace has a label, so that all new pods get `revision`. */
  readonly tag?: string;
  /** Undefined: the namespace cannot be read. */
  readonly namespaceLabels?: object | undefined;
  /** The answer to a patch. */
  readonly patched?: Pod;
  /** The objects of the namespace, by their plural. */
  readonly lists?: Readonly<Record<string, readonly object[]>>;
}

async function prepare(pod: Pod, revision: string, { tag, namespaceLabels, lists = {}, patched, ...wanted }: Wanted) {
  const send = ({ method, path, body }: ClusterRequest) => {
    if (path === '/api/v1/namespaces/shop')
      return Promise.resolve({ status: namespaceLabels ? 200 : 403, body: { metadata: { labels: namespaceLabels } } });
    if (path.endsWith(`/mutatingwebhookconfigurations?labelSelector=istio.io%2Ftag%3D${tag}`)) {
      const items = [{ metadata: { labels: { 'istio.io/rev': revision } } }];
      return Promise.resolve({ status: 200, body: { items } });
    }
    if (method === 'PATCH') return Promise.resolve({ status: 200, body: patched });
    if (method !== 'POST')
      return Promise.resolve({ status: 200, body: { items: lists[path.split('?')[0]?.split('/').at(-1) ?? ''] } });
    if (revision === 'down') return Promise.resolve({ status: 500, body: { message: 'failed calling webhook' } });
    const { labels: asked } = (body as Pod).metadata;
    if (tag !== undefined && asked?.['istio.io/rev'] !== tag) return Promise.resolve({ status: 200, body });
    const created = injectedPod(revision);
    return Promise.resolve({ status: 200, body: { ...created, metadata: { ...created.metadata, labels: asked } } });
  };
  const cluster = { send, follow: () => assert.fail() };
  return await preparePod(cluster, pod, {
    namespace: 'shop',
    revision: wanted.to,
    selecting: [],
    metrics: new Map(),
    podHttp: () => Promise.resolve({ status: 503, body: '' }),
    ...wanted,
  });
}

test('a pod can go back although new pods get another revision, with a warning', async () => {
  const prepared = await prepare(moved, 'b-2', { isBack: true });
  assert.ok(prepared.kind === 'moves', JSON.stringify(prepared));
  assert.equal(prepared.move.destination.image, 'proxyv2:a-1');
  assert.deepEqual(
    prepared.warnings.map(({ code, message }) => [code, message]),
    [
      [
        'move-undone',
        'new pods get b-2, because the label of the namespace says so. So the next restart undoes the move',
      ],
    ],
  );
});

test('a pod does not move if a policy changes its images at an update', async () => {
  const withImages = (prefix: string): Pod =>
    JSON.parse(JSON.stringify(injectedPod('b-2')).replaceAll('"image":"', `$&${prefix}`));
  const reasonWith = async (patched: Pod) => {
    const prepared = await prepare(old, 'b-2', { to: 'b-2', isBack: false, patched });
    return prepared.kind === 'refused' ? prepared.refusal.because : prepared.kind;
  };
  assert.match(await reasonWith(withImages('mirror/')), /^an admission policy changes the image of \S+ to mirror\//);
  assert.equal(await reasonWith(withImages('')), 'moves');
});

test('a namespace without a label is not named as the source of a revision', async () => {
  const prepared = await prepare(moved, 'b-2', { isBack: true, namespaceLabels: {} });
  assert.ok(prepared.kind === 'moves', JSON.stringify(prepared));
  assert.match(prepared.warnings[0]?.message ?? '', /^new pods get b-2, because their workload has /);
});

for (const [namespaceLabels, change] of [
  [{ 'istio.io/rev': 'a-1' }, 'istio.io/rev=b-2'],
  [{ 'istio-injection': 'enabled' }, 'istio-injection- istio.io/rev=b-2'],
  [undefined, 'istio-injection- istio.io/rev=b-2'],
] as const)
  test(`a pod cannot move to a revision that its namespace overrides: ${JSON.stringify(namespaceLabels)}`, async () => {
    const prepared = await prepare(old, 'a-1', { to: 'b-2', isBack: false, namespaceLabels });
    assert.ok(prepared.kind === 'refused', JSON.stringify(prepared));
    assert.equal(prepared.refusal.cause, 'namespace-label');
    assert.deepEqual(prepared.refusal.hint?.split(' # '), [
      `check that b-2 is installed, then run: kubectl label namespace shop ${change} --overwrite`,
      'unless discoverySelectors, policies, Gateways or objects of Istio use the old revision',
    ]);
  });

for (const [value, because] of [
  ['disabled', 'the label istio-injection of namespace shop switches injection off'],
  [undefined, 'no injector serves the revision b-2'],
] as const)
  test(`a new pod gets no proxy because ${because}`, async () => {
    const namespaceLabels = { 'istio-injection': value };
    const prepared = await prepare(old, 'a-1', { to: 'b-2', isBack: false, tag: 'other', namespaceLabels });
    assert.equal(prepared.kind === 'refused' && prepared.refusal.because, because);
  });

test('another label for the namespace is not suggested while the pod would lose a policy', async () => {
  const metadata = { namespace: 'shop', name: 'deny', labels: { 'istio.io/rev': 'a-1' } };
  const selecting = selectingOf({ apiVersion: 'security.istio.io/v1', kind: 'AuthorizationPolicy', metadata });
  const prepared = await prepare(old, 'a-1', { to: 'b-2', isBack: false, selecting });
  assert.ok(prepared.kind === 'refused', JSON.stringify(prepared));
  assert.match(prepared.refusal.hint ?? '', /^first change shop\/AuthorizationPolicy\/deny: its label/);
});

test('another label for the namespace is not suggested while a pinned agent would not start', async () => {
  const overrides = JSON.stringify({ containers: [{ name: 'istio-proxy', image: 'proxyv2:1.24.5' }] });
  const { metadata, spec } = annotated({ 'proxy.istio.io/overrides': overrides });
  const hooked = { name: 'hooked', lifecycle: { preStop: { httpGet: { port: 80 } } } };
  const pod = { ...old, metadata, spec: { ...spec, containers: [...spec.containers, hooked] } };
  const prepared = await prepare(pod, 'a-1', { to: '1-26-0', isBack: false });
  assert.ok(prepared.kind === 'refused', JSON.stringify(prepared));
  assert.match(prepared.refusal.hint ?? '', /^first update or remove the proxy image of its workload/);
});

test('a refusal says if the pod has the revision, and only new pods get another one', async () => {
  const prepared = await prepare(old, 'b-2', { to: 'a-1', isBack: false });
  assert.ok(prepared.kind === 'refused', JSON.stringify(prepared));
  assert.match(prepared.refusal.because, /^it has a-1 already, but new pods of namespace shop get b-2, /);
});

for (const [what, label, spec, hint] of [
  ['a revision', 'a-1', old.spec, /^remove the label from the selector$/],
  ['a revision, and the pod cannot move in place', 'a-1', { ...old.spec, volumes: [] }, /from the selector$/],
  ['a revision tag', 'prod', old.spec, /, or move the revision tag prod and restart the workload$/],
] as const)
  test(`a restart is suggested only if it keeps the Service, which selects ${what}`, async () => {
    const selector = { 'istio.io/rev': label };
    const service = {
      apiVersion: 'v1',
      kind: 'Service',
      metadata: { namespace: 'shop', name: 'x' },
      spec: { selector },
    };
    const pod = { ...old, spec, metadata: { ...old.metadata, labels: selector } };
    const prepared = await prepare(pod, 'b-2', { to: 'b-2', isBack: false, selecting: selectingOf(service) });
    assert.ok(prepared.kind === 'refused');
    assert.match(prepared.refusal.hint ?? '', hint);
  });

for (const [what, namespace, revisions, isUrgent, expected] of [
  ['only the new revision', 'shop', ['b-2'], false, 'refused'],
  ['both revisions', 'shop', ['a-1', 'b-2'], false, 'moves'],
  ['a third revision', 'shop', ['c-3'], false, 'moves'],
  ['the new revision, from another namespace', 'db', ['b-2'], false, 'moves'],
  ['the revision of a rollback', 'shop', ['b-2'], true, 'moves'],
] as const)
  test(`a pod and a policy that selects ${what}: ${expected}`, async () => {
    const podSelector = { matchExpressions: [{ key: 'istio.io/rev', operator: 'In', values: revisions }] };
    const spec = { ingress: [{ from: [{ namespaceSelector: {}, podSelector }] }] };
    const type = { apiVersion: 'networking.k8s.io/v1', kind: 'NetworkPolicy' };
    const policy = { ...type, metadata: { namespace, name: 'x' }, spec };
    const selecting = selectingOf(policy);
    assert.equal((await prepare(old, 'b-2', { to: 'b-2', isBack: false, isUrgent, selecting })).kind, expected);
  });

test('a selector of another namespace stops a move, but is only a warning on the way back', async () => {
  const admitting = (revision: string) => {
    const from = [{ namespaceSelector: {}, podSelector: { matchLabels: { 'istio.io/rev': revision } } }];
    const type = { apiVersion: 'networking.k8s.io/v1', kind: 'NetworkPolicy' };
    const policy = { ...type, metadata: { namespace: 'db', name: 'x' }, spec: { ingress: [{ from }] } };
    return selectingOf(policy);
  };
  const forward = await prepare(old, 'b-2', { to: 'b-2', isBack: false, selecting: admitting('a-1') });
  assert.equal(forward.kind, 'refused');
  const back = await prepare(moved, 'a-1', { isBack: true, selecting: admitting('b-2') });
  assert.ok(back.kind === 'moves', JSON.stringify(back));
  assert.equal(back.warnings[0]?.path, 'db/NetworkPolicy/x');
});

for (const [to, namespaceLabels] of [
  ['prod', { 'istio.io/rev': 'prod' }],
  ['default', { 'istio-injection': 'enabled' }],
] as const)
  test(`a pod moves to the revision of the tag ${to}, which its namespace names`, async () => {
    const prepared = await prepare(old, 'b-2', { to, isBack: false, namespaceLabels });
    assert.equal(prepared.kind === 'moves' && prepared.move.destination.revision, 'b-2');
  });

test('a pod moves to the revision of a tag', async () => {
  const prepared = await prepare(old, 'b-2', { to: 'prod', isBack: false, tag: 'prod' });
  assert.ok(prepared.kind === 'moves', JSON.stringify(prepared));
  assert.equal(prepared.move.destination.revision, 'b-2');
});

for (const [what, status, message, hint] of [
  [
    'a full quota',
    403,
    'pods "web-1" is forbidden: exceeded quota: team, requested: pods=1, used: pods=20, limited: pods=20',
    /room for one more pod/,
  ],
  ['an invalid pod', 422, 'Pod "web-1" is invalid: spec.containers[1].env[3].valueFrom: …', /^check this field/],
  ['a policy', 422, 'pods "web-1" is forbidden: ValidatingAdmissionPolicy denied: x is invalid', /administrator/],
] as const)
  test(`${what} refuses the dry run, with a way out`, async () => {
    const cluster = { send: () => Promise.resolve({ status, body: { message } }), follow: () => assert.fail() };
    const wanted = {
      namespace: 'shop',
      revision: 'b-2',
      isBack: false,
      selecting: [],
      metrics: new Map(),
      podHttp: () => Promise.resolve({ status: 503, body: '' }),
    };
    const prepared = await preparePod(cluster, old, wanted);
    assert.ok(prepared.kind === 'refused');
    assert.equal(prepared.refusal.because, message);
    assert.match(prepared.refusal.hint ?? '', hint);
  });

const toRetired: readonly (readonly [how: string, pod: Pod, wanted: Wanted, retired: string])[] = [
  ['by its name', old, { to: 'b-2', isBack: false }, 'b-2'],
  ['by a tag', old, { to: 'prod', isBack: false, tag: 'prod' }, 'b-2'],
  ['by the label of its namespace', old, { isBack: false }, 'b-2'],
  ['with --back', moved, { isBack: true }, 'a-1'],
];
for (const [how, pod, wanted, retired] of toRetired)
  test(`a pod does not move to a retired revision ${how}`, async () => {
    const prepared = await prepare(pod, 'b-2', { ...wanted, isRetired: (revision) => revision === retired });
    assert.ok(prepared.kind === 'refused');
    assert.equal(prepared.refusal.because, `fairway.yml marks the revision ${retired} as retired`);
  });

test('a pod of a held namespace moves only to the revision of the hold', async () => {
  const hold = { namespace: 'shop', revision: 'b-2', untilMs: 0, because: '' };
  assert.equal((await prepare(old, 'b-2', { to: 'b-2', isBack: false, hold })).kind, 'moves');
  for (const wanted of [{ to: 'a-1', isBack: false }, { isBack: true }])
    assert.match(
      JSON.stringify(await prepare(moved, 'a-1', { ...wanted, hold })),
      /refused.*held on b-2.*hold release -n shop/,
    );
});

test('a pod can go back while the injector of new pods is down', async () => {
  assert.equal((await prepare(moved, 'down', { isBack: true })).kind, 'moves');
});

test('a pod that keeps its own image moves with a warning', async () => {
  const pinned = { ...old.metadata.annotations, 'sidecar.istio.io/proxyImage': destination.image };
  const pod = { ...old, metadata: { ...old.metadata, annotations: pinned } };
  const prepared = await prepare(pod, 'b-2', { isBack: false });
  assert.deepEqual(prepared.kind === 'moves' && prepared.warnings.map(({ code, path }) => [code, path]), [
    ['proxy-pinned', `shop/${old.metadata.name}`],
  ]);
});

for (const field of ['discoveryAddress', 'discovery_address'])
  test(`a pod that names its own control plane as ${field} moves with a warning`, async () => {
    const annotation = { 'proxy.istio.io/config': `${field}: ${destination.address}` };
    const prepared = await prepare(annotated({ ...old.metadata.annotations, ...annotation }), 'b-2', { isBack: false });
    assert.ok(prepared.kind === 'moves');
    assert.match(prepared.warnings.find(({ code }) => code === 'proxy-pinned')?.message ?? '', /"istiod-b-2:15012"/);
  });

test('a pod whose settings differ from those of new pods moves with a warning', async () => {
  const pod = JSON.parse(JSON.stringify(old).replace('concurrency', 'statNameLength')) as Pod;
  const prepared = await prepare(pod, 'b-2', { isBack: false });
  assert.ok(prepared.kind === 'moves');
  assert.deepEqual(
    prepared.warnings.map(({ code }) => code),
    ['settings-stay'],
  );
});

const edited = (from: string, to: string): Pod => JSON.parse(JSON.stringify(plain).replace(from, to)) as Pod;
const matching = (matcher: string): Pod => edited('2}', `2,proxyStatsMatcher: ${matcher}}`);
function exitingOnRequests(tag: string, more = {}): Pod {
  const env = Object.entries({ FAIRWAY_EXIT_ON_ZERO: 'requests', ...more }).map(([name, value]) => ({ name, value }));
  const pod = edited('"env":[', `"env":${JSON.stringify(env).slice(0, -1)},`);
  return JSON.parse(JSON.stringify(pod).replace('proxyv2:a-1', `proxyv2:${tag}`)) as Pod;
}
const statistics: readonly (readonly [what: string, pod: Pod, isWarned: boolean])[] = [
  ["Istio's default statistics", plain, true],
  ['another suffix', annotated({ [suffixesKey]: 'upstream_rq_active' }), true],
  ['the prefix of outbound requests only', matching('{inclusionPrefixes: [http.outbound]}'), true],
  ['an object in the place of a suffix', matching('{inclusionSuffixes: [{toString: 1}]}'), true],
  ['an expression for retries', matching('{inclusionRegexps: [.*upstream_rq_retry.*]}'), true],
  ['requests, but no buffers', matching('{inclusionSuffixes: [downstream_rq_active]}'), true],
  ['no buffers of HTTP/2', matching('{inclusionRegexps: [.*downstream_.*]}'), true],
  ['the buffers of clusters', matching('{inclusionRegexps: [.*downstream_.*, cluster.*http2.*]}'), true],
  ['an expression for all HTTP statistics', matching('{inclusionRegexps: [http.*]}'), false],
  ['the matcher of the hint', matching(JSON.stringify(requestMatcher).replaceAll('"', "'")), false],
  ['the prefix of all HTTP statistics', matching('{inclusionPrefixes: [http]}'), false],
  ['wider expressions', matching('{inclusionRegexps: [.*downstream_.*, http2.*]}'), false],
  ['an agent that counts requests', exitingOnRequests('a-1-fairway'), false],
  ["that setting, but Istio's agent", exitingOnRequests('a-1'), true],
  ['that setting, but FAIRWAY_COMPAT', exitingOnRequests('a-1-fairway', { FAIRWAY_COMPAT: 'istio' }), true],
  ['that setting, but FAIRWAY_WITHOUT', exitingOnRequests('a-1-fairway', { FAIRWAY_WITHOUT: 'exit-on-zero' }), true],
];
for (const [what, pod, isWarned] of statistics)
  test(`a pod with ${what} moves ${isWarned ? 'with' : 'without'} a warning of cut downloads`, async () => {
    const prepared = await prepare(pod, 'b-2', { isBack: false });
    assert.ok(prepared.kind === 'moves');
    assert.equal(JSON.stringify(prepared.warnings).includes('requests-uncounted'), isWarned);
  });

for (const [linger, isWarned] of [
  ['2m', false],
  ['0', false],
  ['120', true],
  ['-1s', true],
  ['', true],
] as const)
  test(`the linger time "${linger}" is ${isWarned ? 'invalid' : 'valid'}`, async () => {
    const prepared = await prepare(annotated({ 'fairway.dev/linger': linger }), 'b-2', { isBack: false });
    assert.ok(prepared.kind === 'moves');
    assert.equal(JSON.stringify(prepared.warnings).includes('linger-invalid'), isWarned);
  });

test('the pod of a Gateway is refused, unless it has the revision', async () => {
  const own = { 'gateway.istio.io/managed': 'istio', 'sidecar.istio.io/inject': 'false' };
  const pod = { ...old, metadata: { name: 'web-istio-0', labels: own, annotations: { 'istio.io/rev': 'a-1' } } };
  const other = await prepare(pod, 'b-2', { to: 'b-2', isBack: false, tag: 'none' });
  assert.match(other.kind === 'refused' ? other.refusal.because : '', /belongs to a Gateway/);
  assert.equal((await prepare(pod, 'a-1', { to: 'a-1', isBack: false, tag: 'none' })).kind, 'current');
  assert.equal((await prepare(pod, 'a-1', { isBack: false })).kind, 'current');
  assert.equal((await prepare(pod, 'a-1', { to: 'prod', isBack: false, tag: 'prod' })).kind, 'current');
  assert.equal((await prepare(pod, 'b-2', { to: 'prod', isBack: false, tag: 'prod' })).kind, 'refused');
});

test('a gateway of istioctl is refused, unless it has the revision', async () => {
  const own = { 'operator.istio.io/component': 'IngressGateways', 'sidecar.istio.io/inject': 'false' };
  const pod = { ...old, metadata: { name: 'istio-ingressgateway-0', labels: { ...own, 'istio.io/rev': 'a-1' } } };
  const other = await prepare(pod, 'b-2', { to: 'b-2', isBack: false, tag: 'none' });
  assert.match(JSON.stringify(other), /refused.*template contains the proxy.*install it again/);
  assert.equal((await prepare(pod, 'a-1', { to: 'a-1', isBack: false, tag: 'none' })).kind, 'current');
  assert.equal((await prepare(pod, 'a-1', { isBack: false, tag: 'none' })).kind, 'current');
});

test('the pod of a Job is refused only if it has to move', async () => {
  const metadata = { ...old.metadata, ownerReferences: [{ kind: 'Job', name: 'a', controller: true }] };
  const pod = { ...old, metadata, spec: { ...old.spec, restartPolicy: 'OnFailure' } };
  assert.equal((await prepare(pod, 'a-1', { isBack: false })).kind, 'current');
  for (const isUrgent of [false, true])
    assert.match(JSON.stringify(await prepare(pod, 'b-2', { isBack: false, isUrgent })), /refused.*backoffLimit/);
});

const capturing = { name: 'istio-proxy', env: [{ name: 'ISTIO_META_DNS_CAPTURE', value: 'True' }] };
const classic = (image: string) => ({
  containers: [{ ...proxyOf(old), name: 'istio-proxy', image }],
  restartPolicy: 'Never',
});
const withSysctls = (values: Readonly<Record<string, string>>) => ({
  ...classic('proxyv2:a-1'),
  securityContext: { sysctls: Object.entries(values).map(([name, value]) => ({ name, value })) },
});
const reserving = (ports: string) =>
  withSysctls({ 'net.ipv4.ip_local_port_range': '1024 65535', 'net.ipv4.ip_local_reserved_ports': ports });
const [init = { name: '' }] = old.spec.initContainers ?? [];
for (const [what, spec, expected] of [
  ['captures DNS', { containers: [capturing] }, /^bridge-stays: .*DNS queries/],
  [
    'is a gateway with that variable',
    { containers: [{ ...capturing, args: ['proxy', 'router'] }] },
    /^(?!.*bridge-stays)/,
  ],
  ['keeps the image of a classic sidecar in a Job', classic(destination.image), /^bridge-stays: .*restartPolicy Never/],
  ['changes the image of a classic sidecar in a Job', classic('proxyv2:a-1'), /^$/],
  [
    'has a persistent volume',
    { ...classic('proxyv2:a-1'), volumes: [{ name: 'data', persistentVolumeClaim: {} }] },
    /^restore-fails: /,
  ],
  ['may use all ports', withSysctls({ 'net.ipv4.ip_local_port_range': '1024\t65535' }), /^port-in-range: /],
  ['names that sysctl with slashes', withSysctls({ 'net/ipv4/ip_local_port_range': '1024 65535' }), /^port-in-range: /],
  ['may use only high ports', withSysctls({ 'net.ipv4.ip_local_port_range': '20000 65535' }), /^$/],
  ['reserves the ports of Istio', reserving('8080,15000-15299'), /^$/],
  ['reserves other ports', reserving('8080,15000,15020-15090'), /^port-in-range: /],
] as const)
  test(`the warnings before the move of a pod that ${what}`, async () => {
    const prepared = await prepare({ ...old, spec: { ...spec, initContainers: [init] } }, 'b-2', { isBack: false });
    assert.ok(prepared.kind === 'moves', JSON.stringify(prepared));
    assert.match(prepared.warnings.map(({ code, message }) => `${code}: ${message}`).join(), expected);
  });

for (const [what, isUrgent, minReadySeconds, expected] of [
  ['a rescue', true, 120, ['deploy-too-soon shop/DaemonSet/logs']],
  ['a rescue without minReadySeconds', true, 0, []],
  ['an upgrade, which waits', false, 120, []],
] as const)
  test(`the warnings about the next deploy of a DaemonSet in ${what}`, async () => {
    const metadata = { ...old.metadata, ownerReferences: [{ kind: 'DaemonSet', name: 'logs', controller: true }] };
    const lists = { daemonsets: [{ spec: { minReadySeconds } }] };
    const prepared = await prepare({ ...old, metadata }, 'b-2', { isBack: false, isUrgent, lists });
    assert.ok(prepared.kind === 'moves', JSON.stringify(prepared));
    assert.deepEqual(
      prepared.warnings.map(({ code, path }) => `${code} ${path}`),
      expected,
    );
  });

for (const [what, env, to, isOpen, expected] of [
  ['would stay', capturing.env, 'b-2', true, /"refused".*renew its certificate/],
  ['would end', [], 'b-2', true, /"moves"/],
  ['is not needed, because that one serves the revision', capturing.env, 'c-3', true, /"moves"/],
  ['is needed, because that one is closed', capturing.env, 'c-3', false, /"refused".*renew its certificate/],
] as const)
  test(`a pod whose next bridge would share the sockets of a running one, and ${what}: ${expected.source}`, async () => {
    const own = proxyOf(old) ?? assert.fail();
    const spec = { initContainers: [init], containers: [{ ...own, env: [...(own.env ?? []), ...env] }] };
    const bridge = bridgeFor({ ...old, spec }, injectedPod('c-3'));
    const status = { ...old.status, ephemeralContainerStatuses: [{ name: bridge.name, state: { running: {} } }] };
    const pod = { ...old, spec: { ...spec, ephemeralContainers: [bridge] }, status };
    const envoy = { address: 'istiod-c-3:15012', startedMs: 0, isOpen, isDraining: false };
    const podHttp: PodHttp = ({ path }) => Promise.resolve({ status: 200, body: envoyAnswer(envoy, path, {}, 5000) });
    assert.match(JSON.stringify(await prepare(pod, to, { isBack: false, podHttp })), expected);
  });

test('it is known before the move that the bridge stays in a pod of a ServiceEntry', async () => {
  const serviceentries = [{ metadata: { name: 'details' }, spec: { workloadSelector: { labels: { app: 'web' } } } }];
  const prepared = await prepare(old, 'b-2', { isBack: false, lists: { serviceentries } });
  assert.ok(prepared.kind === 'moves');
  assert.match(JSON.stringify(prepared.warnings), /"bridge-stays".*ServiceEntry details/);
});

test('it is known before the move that the kubelet would delay the restart of the proxy', async () => {
  const lastState = { terminated: { startedAt: '1970-01-01T00:00:00Z' } };
  const initContainerStatuses = [{ name: 'istio-proxy', restartCount: 2, lastState }];
  const pod = { ...old, status: { ...old.status, initContainerStatuses } };
  const warningsAt = async (nowMs: number): Promise<string> => {
    const prepared = await prepare(pod, 'b-2', { isBack: false, nowMs });
    assert.ok(prepared.kind === 'moves');
    return prepared.warnings.map(({ code, message }) => `${code}: ${message}`).join();
  };
  assert.match(await warningsAt(60_000), /^bridge-stays: .*third restart.* in 9 minutes/);
  assert.equal(await warningsAt(600_000), '');
});

const limitedSpec = {
  ...old.spec,
  resources: { limits: { memory: '512Mi' } },
  containers: [{ name: 'app', resources: { limits: { memory: '100Mi' } } }],
};

for (const [what, status, heapMib, expected, wasmMachines = 0] of [
  ['a small proxy with Wasm modules', 200, 100, /"refused".*Wasm modules/, 3],
  ['a large proxy', 200, 250, /"refused".*limit of 512 MiB; with a second proxy it may need 876 MiB/],
  ['a small proxy', 200, 100, /"moves"/],
  ['a proxy that does not answer', 503, 250, /"moves"/],
] as const)
  test(`without the cluster's metrics, Envoy's memory decides: ${what}`, async () => {
    const pod = { ...old, spec: limitedSpec };
    const podHttp: PodHttp = ({ port, path }) => {
      if (path.includes('v8'))
        return Promise.resolve({ status, body: `wasm.envoy.wasm.runtime.v8.active: ${wasmMachines}\n` });
      assert.equal(`${port}${path}`, '15000/memory');
      return Promise.resolve({ status, body: JSON.stringify({ total_physical_bytes: `${heapMib * 2 ** 20}` }) });
    };
    assert.match(JSON.stringify(await prepare(pod, 'b-2', { isBack: false, podHttp })), expected);
  });

for (const [isUrgent, expected] of [
  [false, /"refused".*did not answer/],
  [true, /"moves"/],
] as const)
  test(`a ready proxy does not answer requests for its memory${isUrgent ? ' in a rollback' : ''}`, async () => {
    const statuses = [{ name: 'istio-proxy', ready: true }];
    const pod = { ...old, spec: limitedSpec, status: { ...old.status, initContainerStatuses: statuses } };
    const podHttp = () => Promise.reject(new TransientError('connection reset'));
    assert.match(JSON.stringify(await prepare(pod, 'b-2', { isBack: false, isUrgent, podHttp })), expected);
  });

for (const [wanted, expected] of [
  [{}, /"refused".*did not answer: forbidden/],
  [{ isUrgent: true, isMover: true }, /"refused".*did not answer: forbidden/],
  [{ isUrgent: true }, /"moves"/],
] as const)
  test(`port forwarding does not reach a pod without a memory limit: ${JSON.stringify(wanted)}`, async () => {
    const pod = { ...old, status: { ...old.status, initContainerStatuses: [{ name: 'istio-proxy', ready: true }] } };
    const podHttp = () => Promise.reject(new TransientError('forbidden'));
    assert.match(JSON.stringify(await prepare(pod, 'b-2', { isBack: false, podHttp, ...wanted })), expected);
  });

for (const [listener, isUrgent, expected] of [
  ['udp_0.0.0.0_443', false, /"refused".*serves HTTP\/3/],
  ['udp_0.0.0.0_443', true, /"moves"/],
  ['0.0.0.0_443', false, /"moves"/],
] as const)
  test(`a gateway with the listener ${listener}${isUrgent ? ' in a rollback' : ''}`, async () => {
    const pod = JSON.parse(JSON.stringify(old).replace('"sidecar"', '"router"')) as Pod;
    const podHttp = () => Promise.resolve({ status: 200, body: `a::0.0.0.0:15090\n${listener}::0.0.0.0:443\n` });
    assert.match(JSON.stringify(await prepare(pod, 'b-2', { isBack: false, isUrgent, podHttp })), expected);
  });

test('the mover gives a returning pod the present image of its first revision, or else its first image', async () => {
  const pod: Pod = JSON.parse(JSON.stringify(moved).replaceAll('proxyv2:a-1', 'proxyv2:unfixed'));
  const imageWith = async (answer: string, wanted: Partial<Wanted>) => {
    const prepared = await prepare(pod, answer, { isBack: true, ...wanted });
    return prepared.kind === 'moves' ? prepared.move.destination.image : JSON.stringify(prepared);
  };
  assert.equal(await imageWith('a-1', { mayRenew: true }), 'proxyv2:a-1');
  assert.equal(await imageWith('down', { mayRenew: true }), 'proxyv2:unfixed');
  assert.equal(await imageWith('b-2', { mayRenew: true }), 'proxyv2:unfixed');
  assert.equal(await imageWith('a-1', {}), 'proxyv2:unfixed');
});

const tunnel = (options: object): string =>
  JSON.stringify({ configs: [{ name: 'connect_terminate', stream_idle_timeout: '1s', ...options }] }, undefined, 1);
const closingAfter = (time: string): string => tunnel({ common_http_protocol_options: { idle_timeout: time } });

for (const [what, body, isWarned] of [
  ['has no listener for it', '{}', false],
  ['keeps idle tunnels', tunnel({}), true],
  ['never closes them', closingAfter('0s'), true],
  ['closes them too late', closingAfter('3s'), true],
  ['closes them in time', closingAfter('1.500s'), false],
] as const)
  test(`a proxy with HBONE that ${what} moves ${isWarned ? 'with' : 'without'} a warning of idle tunnels`, async () => {
    const pod = JSON.parse(
      JSON.stringify(old).replace('"env":[', '$&{"name":"ISTIO_META_ENABLE_HBONE","value":"true"},'),
    );
    const podHttp: PodHttp = ({ path }) =>
      Promise.resolve(path.endsWith('connect_terminate') ? { status: 200, body } : { status: 503, body: '' });
    const prepared = await prepare(pod, 'b-2', { isBack: false, podHttp });
    assert.ok(prepared.kind === 'moves');
    assert.equal(JSON.stringify(prepared.warnings).includes('tunnels-stay-open'), isWarned);
  });
