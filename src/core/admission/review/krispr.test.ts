import assert from 'node:assert/strict';
import { test } from 'node:test';
import { assigned } from '../../rollout/spec/testing/assigned.ts';
import { writeReview } from './envelope.ts';
import { type Outcome, type ReviewContext, reviewKrispr } from './krispr.ts';

const context: ReviewContext = {
  rules: {
    assignmentOf: (namespace) => assigned(namespace, 'b-2'),
    remutateAfterMs: () => 1000,
    isRetired: (revision) => revision === 'gone',
    unlabelled: () => 'label',
    isNewer: () => false,
  },
  served: undefined,
  ownersOf: (controller) =>
    controller === undefined
      ? { chain: [], end: { kind: 'top' } }
      : { chain: [], end: { kind: 'missing', reference: controller } },
  namespaceLabels: () => undefined,
};

const request = {
  uid: 'u-1',
  operation: 'CREATE',
  resource: { group: '', version: 'v1', resource: 'pods' },
  namespace: 'shop',
  object: { metadata: { name: 'p', labels: { 'istio.io/rev': 'b-2' } }, spec: {} },
};
const review = (changes: object = {}) => ({
  apiVersion: 'admission.k8s.io/v1',
  kind: 'AdmissionReview',
  request: { ...request, ...changes },
});
const pod = (metadata: unknown) => review({ object: { metadata } });
const run = (body: unknown): Outcome => reviewKrispr(body, context, 0);

const shapes: readonly (readonly [name: string, body: unknown, expected: string])[] = [
  ['a number', 7, 'malformed'],
  ['nothing', null, 'malformed'],
  ['a list', [], 'malformed'],
  ['another kind', { ...review(), kind: 'Pod' }, 'malformed'],
  ['v1beta1', { ...review(), apiVersion: 'admission.k8s.io/v1beta1' }, 'malformed'],
  ['no request', { ...review(), request: undefined }, 'malformed'],
  ['a request that is a text', { ...review(), request: 'CREATE' }, 'malformed'],
  ['no uid', review({ uid: undefined }), 'malformed'],
  ['an empty uid', review({ uid: '' }), 'malformed'],
  ['a uid that is a number', review({ uid: 1 }), 'malformed'],
  ['UPDATE', review({ operation: 'UPDATE' }), 'pass operation'],
  ['DELETE', review({ operation: 'DELETE', object: null }), 'pass operation'],
  ['CONNECT to exec', review({ operation: 'CONNECT', subResource: 'exec' }), 'pass operation'],
  ['a binding', review({ subResource: 'binding' }), 'pass subresource'],
  ['a Deployment', review({ resource: { group: 'apps', version: 'v1', resource: 'deployments' } }), 'pass resource'],
  [
    'pods of another group',
    review({ resource: { group: 'metrics.k8s.io', version: 'v1', resource: 'pods' } }),
    'pass resource',
  ],
  ['no resource', review({ resource: undefined }), 'pass resource'],
  ['no object', review({ object: undefined }), 'pass object'],
  ['metadata that is a text', pod('no map'), 'pass object'],
  ['labels that are a list', pod({ name: 'p', labels: [] }), 'pass object'],
  ['no namespace', review({ namespace: undefined }), 'pass object'],
  ['a pod', review(), 'decided leave current'],
  ['a pod without labels', pod({ name: 'p' }), 'decided label unlabelled'],
  ['an empty label', pod({ name: 'p', labels: { 'istio.io/rev': '' } }), 'decided label unlabelled'],
];
for (const [name, body, expected] of shapes) test(`review: ${name}`, () => assert.equal(summary(run(body)), expected));

const patches: readonly (readonly [name: string, metadata: object, patch: unknown])[] = [
  ['no labels', {}, [{ op: 'add', path: '/metadata/labels', value: { 'istio.io/rev': 'b-2' } }]],
  ['labels null', { labels: null }, [{ op: 'replace', path: '/metadata/labels', value: { 'istio.io/rev': 'b-2' } }]],
  ['other labels', { labels: { app: 'x' } }, [{ op: 'add', path: '/metadata/labels/istio.io~1rev', value: 'b-2' }]],
  [
    'a retired label',
    { labels: { 'istio.io/rev': 'gone' } },
    [{ op: 'replace', path: '/metadata/labels/istio.io~1rev', value: 'b-2' }],
  ],
];
for (const [name, metadata, patch] of patches)
  test(`patch: ${name}`, () => {
    const outcome = run(pod(metadata));
    assert.ok(outcome.kind === 'decided');
    assert.deepEqual(outcome.answer.patch, patch);
  });

test('managedFields cause no warning, because every object of an API server has them', () => {
  const managedFields = [{ manager: 'kubectl', operation: 'Update' }];
  const labels = { 'istio.io/rev': 'gone' };
  const outcome = run(review({ object: { metadata: { name: 'p', labels, managedFields }, spec: {}, status: {} } }));
  assert.ok(outcome.kind === 'decided');
  assert.deepEqual(outcome.answer.warnings, ['krispr: revision gone is retired: using b-2']);
});

test('a pod that `admission.unlabelled` adds to the mesh causes no warning', () => {
  const outcome = reviewKrispr(pod({ name: 'p' }), { ...context, namespaceLabels: () => ({}) }, 0);
  assert.ok(outcome.kind === 'decided');
  assert.deepEqual([outcome.verdict.kind, outcome.answer.warnings], ['label', []]);
});

test('what is logged names the namespace of the request, and a generated name', () => {
  const ownerReferences = [
    { apiVersion: 'batch/v1', kind: 'Job', name: 'other', uid: 'o' },
    { apiVersion: 'apps/v1', kind: 'ReplicaSet', name: 'web-7d', uid: 'r', controller: true },
  ];
  const outcome = run(
    review({ dryRun: true, object: { metadata: { generateName: 'web-7d-', namespace: 'default', ownerReferences } } }),
  );
  assert.ok(outcome.kind === 'decided');
  assert.deepEqual(outcome.summary, {
    pod: 'shop/web-7d-*',
    workload: 'ReplicaSet/web-7d',
    dryRun: true,
    guarded: false,
  });
});

test('an answer holds patch and patchType together or neither, and short warnings', () => {
  const base64 = (text: string): string => Buffer.from(text).toString('base64');
  const written = (outcome: Outcome): unknown =>
    outcome.kind === 'malformed' ? undefined : writeReview(outcome.answer, base64);
  assert.deepEqual(written(run(review())), {
    apiVersion: 'admission.k8s.io/v1',
    kind: 'AdmissionReview',
    response: { uid: 'u-1', allowed: true, auditAnnotations: { verdict: 'leave current' } },
  });
  assert.deepEqual(written(run(pod({ labels: { 'istio.io/rev': 'gone' } }))), {
    apiVersion: 'admission.k8s.io/v1',
    kind: 'AdmissionReview',
    response: {
      uid: 'u-1',
      allowed: true,
      patchType: 'JSONPatch',
      patch: base64('[{"op":"replace","path":"/metadata/labels/istio.io~1rev","value":"b-2"}]'),
      warnings: ['krispr: revision gone is retired: using b-2'],
      auditAnnotations: { verdict: 'label retired', revision: 'gone -> b-2' },
    },
  });
  const rejected = writeReview({ uid: 'u', patch: [], warnings: [], audit: {}, rejection: 'no sidecar' }, base64);
  assert.deepEqual(rejected['response'], { uid: 'u', allowed: false, status: { message: 'no sidecar' } });
  const long = writeReview({ uid: 'u', patch: [], warnings: [`a\nb${'x'.repeat(200)}`], audit: {} }, base64);
  const [warning = ''] = (long['response'] as { warnings: string[] }).warnings;
  assert.equal(warning.length, 120);
  assert.match(warning, /^a b[x]+…$/);
  const many = writeReview(
    { uid: 'u', patch: [], warnings: Array.from({ length: 3000 }, () => 'w'), audit: {} },
    base64,
  );
  assert.equal((many['response'] as { warnings: string[] }).warnings.length, 50);
});

function summary(outcome: Outcome): string {
  if (outcome.kind === 'malformed') return 'malformed';
  if (outcome.kind === 'pass') return `pass ${outcome.because}`;
  return `decided ${outcome.verdict.kind} ${outcome.verdict.because}`;
}

const [app, proxy] = [{ name: 'app' }, { name: 'istio-proxy', image: 'auto' }];
const sleeping = { ...proxy, lifecycle: { preStop: { sleep: { seconds: 10 } } } };
const volumeMounts = [{ name: 'filters' }];
const sharing = { initContainers: [{ name: 'copy', volumeMounts }], containers: [app, { ...proxy, volumeMounts }] };
const kindKey = 'sidecar.istio.io/nativeSidecar';

for (const [what, label, annotations, spec, expected] of [
  ['a proxy among its init containers', '1-27-0', {}, { containers: [app], initContainers: [proxy] }, 'true'],
  ['an injected classic proxy', '1-26-0', { 'sidecar.istio.io/status': '{}' }, { containers: [app, proxy] }, 'false'],
  ['a sleep in its proxy', '1-26-0', {}, { containers: [app, sleeping] }, 'false'],
  ['a sleep in a proxy that is native already', '1-27-0', {}, { containers: [app, sleeping] }, undefined],
  ['files for its proxy', '1-26-0', {}, sharing, 'false'],
  ['files for the proxy of its Job', '1-26-0', {}, { ...sharing, restartPolicy: 'Never' }, 'false'],
  [
    'certificates for its proxy',
    '1-26-0',
    {},
    { containers: [app], initContainers: [{ name: 'fetch', volumeMounts: [{ name: 'workload-certs' }] }] },
    'false',
  ],
  [
    'certificates from its proxy',
    '1-26-0',
    { 'proxy.istio.io/config': 'proxyMetadata: {OUTPUT_CERTS: /f}' },
    sharing,
    undefined,
  ],
  ['files for a proxy that is native already', '1-27-0', {}, sharing, undefined],
  ['a sleep in its gateway', '1-26-0', {}, { containers: [sleeping] }, undefined],
  ['its own choice', '1-26-0', { [kindKey]: 'true' }, { containers: [app, sleeping] }, undefined],
  ['other settings of its proxy', '1-26-0', {}, { containers: [app, proxy] }, undefined],
  ['the current label', 'b-2', {}, { containers: [app], initContainers: [proxy] }, undefined],
] as const)
  test(`a pod with ${what} gets the annotation nativeSidecar: ${expected}`, () => {
    const object = { metadata: { labels: { 'istio.io/rev': label }, annotations }, spec };
    const outcome = reviewKrispr(
      review({ object }),
      { ...context, rules: { ...context.rules, remutateAfterMs: () => 0 } },
      0,
    );
    const patch = outcome.kind === 'decided' ? outcome.answer.patch : assert.fail();
    assert.equal(
      patch.filter((each) => each.op === 'add').find(({ path }) => path.endsWith('nativeSidecar'))?.value,
      expected,
    );
  });

test('the pod of a Job keeps its native sidecar on the way back to Istio 1.26', () => {
  const object = {
    metadata: { labels: { 'istio.io/rev': '1-27-0' } },
    spec: { containers: [app], restartPolicy: 'Never' },
  };
  const rules = { ...context.rules, assignmentOf: () => assigned('shop', '1-26-0'), remutateAfterMs: () => 0 };
  assert.match(JSON.stringify(reviewKrispr(review({ object }), { ...context, rules }, 0)), /nativeSidecar":"true"/);
});

for (const [other, isNative] of [
  ['1-27-0', true],
  ['1-25-2', false],
] as const)
  test(`the pod of a Job without a label gets a ${isNative ? 'native' : 'classic'} sidecar of 1-26-0 while ${other} is installed`, () => {
    const object = { metadata: {}, spec: { containers: [app], restartPolicy: 'Never' } };
    const rules = {
      ...context.rules,
      assignmentOf: () => assigned('shop', '1-26-0'),
      unlabelled: () => 'label' as const,
    };
    const served = { revisions: new Set(['1-26-0', other]), tags: new Set<string>() };
    const text = JSON.stringify(reviewKrispr(review({ object }), { ...context, rules, served }, 0));
    assert.deepEqual([text.includes('label unlabelled'), text.includes('nativeSidecar":"true"')], [true, isNative]);
  });

for (const [own, isClassic] of [
  [['1-27-0'], true],
  [['1-27-0', '1-28-0'], false],
  [[], false],
] as const)
  test(`a pod with a sleep hook gets a ${isClassic ? 'classic' : 'native'} sidecar of 1-28-0 if Fairway injects [${own.join()}]`, () => {
    const object = { metadata: { labels: { 'istio.io/rev': '1-27-0' } }, spec: { containers: [app, sleeping] } };
    const rules = { ...context.rules, assignmentOf: () => assigned('shop', '1-28-0'), remutateAfterMs: () => 0 };
    const served = { revisions: new Set(['1-27-0', '1-28-0']), tags: new Set<string>(), own };
    const text = JSON.stringify(reviewKrispr(review({ object }), { ...context, rules, served }, 0));
    assert.deepEqual([text.includes('label forced'), text.includes('nativeSidecar":"false"')], [true, isClassic]);
  });

test('the shutdown guard does not remove the annotation nativeSidecar from a pod without other annotations', () => {
  const spec = { containers: [{ ...app, ports: [{ containerPort: 80 }] }, sleeping] };
  const object = { metadata: { labels: { 'istio.io/rev': 'gone' } }, spec };
  const guarded = { ...context, guard: { seconds: 7 }, injects: () => true };
  const outcome = reviewKrispr(review({ object }), guarded, 0);
  const patch = outcome.kind === 'decided' ? outcome.answer.patch : assert.fail();
  const last = patch.filter((each) => each.op === 'add').findLast(({ path }) => path === '/metadata/annotations');
  assert.deepEqual(Object.keys(last?.value ?? {}), [kindKey, 'fairway.dev/shutdown-guard']);
});

for (const [selected, expected] of [
  [['a-1'], 'leave wanted-unserved'],
  [['a-1', 'b-2'], 'label forced'],
  [[], 'label forced'],
] as readonly (readonly [readonly string[], string])[])
  test(`a pod of a-1 that the injectors of [${selected}] select: ${expected}`, () => {
    const injects: ReviewContext['injects'] = (_, labels) => selected.includes(labels['istio.io/rev'] ?? '');
    const rules = { ...context.rules, remutateAfterMs: () => 0 };
    const outcome = reviewKrispr(pod({ labels: { 'istio.io/rev': 'a-1' } }), { ...context, rules, injects }, 0);
    assert.equal(outcome.kind === 'decided' && outcome.answer.audit['verdict'], expected);
  });

const httpHook = { preStop: { httpGet: { port: 8080 } } };
for (const [label, image, lifecycle, expected] of [
  ['1-24-5', 'proxyv2:1.24.5-distroless', httpHook, 'leave pinned-image'],
  ['1-24-5', 'proxyv2:1.24.5', { postStart: { tcpSocket: { port: 8080 } } }, 'leave pinned-image'],
  ['1-24-5', 'proxyv2:1.24.5', { preStop: { sleep: { seconds: 5 } } }, 'label forced'],
  ['1-24-5', 'proxyv2:1.25.2', httpHook, 'label forced'],
  ['1-25-2', 'proxyv2:1.24.5', httpHook, 'label forced'],
] as const)
  test(`a pod of ${label} with the image ${image} and ${JSON.stringify(lifecycle)}: ${expected}`, () => {
    const metadata = { labels: { 'istio.io/rev': label }, annotations: { 'sidecar.istio.io/proxyImage': image } };
    const object = { metadata, spec: { containers: [{ name: 'app', lifecycle }] } };
    const rules = { ...context.rules, assignmentOf: () => assigned('shop', '1-26-0'), remutateAfterMs: () => 0 };
    assert.equal(summary(reviewKrispr(review({ object }), { ...context, rules }, 0)), `decided ${expected}`);
  });

for (const [to, path, expected] of [
  ['1-24-6', '/app-lifecycle/app/prestopz', 'leave pinned-image'],
  ['1-24-6', '/app-health/app/readyz', 'label forced'],
  ['1-25-2', '/app-lifecycle/app/prestopz', 'label forced'],
] as const)
  test(`an injected pod whose proxy forwards ${path}, on its way to ${to}: ${expected}`, () => {
    const env = [{ name: 'ISTIO_KUBE_APP_PROBERS', value: JSON.stringify({ [path]: { httpGet: { port: 80 } } }) }];
    const metadata = { labels: { 'istio.io/rev': '1-26-0' }, annotations: { 'sidecar.istio.io/status': '{}' } };
    const object = {
      metadata,
      spec: { containers: [{ name: 'app' }, { name: 'istio-proxy', image: 'p:1.26.0', env }] },
    };
    const rules = { ...context.rules, assignmentOf: () => assigned('shop', to), remutateAfterMs: () => 0 };
    assert.equal(summary(reviewKrispr(review({ object }), { ...context, rules }, 0)), `decided ${expected}`);
  });

for (const [annotations, labels, isNative] of [
  [{}, {}, true],
  [{ 'inject.istio.io/templates': 'sidecar,spire' }, {}, false],
  [{}, { 'istio.io/rev': '1-25-2' }, false],
] as const)
  test(`a Job's pod with ${JSON.stringify(annotations)} in a namespace with ${JSON.stringify(labels)} is native: ${isNative}`, () => {
    const object = { metadata: { annotations }, spec: { restartPolicy: 'Never', containers: [{ name: 'app' }] } };
    const rules = {
      ...context.rules,
      assignmentOf: () => assigned('shop', '1-25-2'),
      unlabelled: () => 'label' as const,
    };
    const served = { revisions: new Set(['1-25-2', '1-27-0']), tags: new Set<string>() };
    const result = reviewKrispr(review({ object }), { ...context, rules, served, namespaceLabels: () => labels }, 0);
    assert.equal(summary(result), 'decided label unlabelled');
    const body = JSON.stringify(result);
    assert.equal(body.includes('nativeSidecar'), isNative, body);
  });

for (const [label, spec, revisions, expected] of [
  ['', { containers: [app, sleeping] }, ['1-27-0'], undefined],
  ['', { containers: [app, sleeping] }, ['1-27-0', '1-25-2'], 'false'],
  ['', { ...sharing, restartPolicy: 'Never' }, ['1-27-0', '1-25-2'], undefined],
  [
    '',
    { containers: [app], initContainers: [{ name: 'fetch' }], restartPolicy: 'Never' },
    ['1-25-2', '1-27-0'],
    undefined,
  ],
  [
    '1-27-0',
    { containers: [app], initContainers: [{ name: 'fetch' }], restartPolicy: 'Never' },
    ['1-25-2', '1-27-0'],
    'true',
  ],
  [
    '',
    { containers: [app], initContainers: [{ name: 'fetch' }], resources: { limits: { cpu: 1 } } },
    ['1-25-2', '1-27-0'],
    'true',
  ],
  ['prod', { restartPolicy: 'Never', containers: [{ name: 'app' }] }, ['1-25-2', '1-27-0'], 'true'],
] as const)
  test(`a pod with the label "${label}" that is held on ${revisions.join(' beside ')} gets the annotation ${expected}`, () => {
    const object = { metadata: { labels: { 'istio.io/rev': label }, annotations: {} }, spec };
    const rules = { ...context.rules, unlabelled: () => 'label' as const };
    const served = { revisions: new Set<string>(revisions), tags: new Set(['prod']) };
    const holds = new Map([['shop', { namespace: 'shop', revision: revisions[0], untilMs: 9, because: '' }]]);
    const result = reviewKrispr(review({ object }), { ...context, rules, served, holds }, 0);
    assert.equal(summary(result), 'decided label held');
    assert.equal(/nativeSidecar","value":"(\w+)"/.exec(JSON.stringify(result))?.[1], expected);
  });

test("a Job keeps its native sidecar on the way from Fairway's injector to an istiod before 1.27", () => {
  const object = {
    metadata: { labels: { 'istio.io/rev': '1-26-0' } },
    spec: { restartPolicy: 'Never', containers: [app] },
  };
  const rules = { ...context.rules, assignmentOf: () => assigned('shop', '1-25-2'), remutateAfterMs: () => 0 };
  const annotates = (own: readonly string[]): boolean => {
    const served = { revisions: new Set(['1-25-2', '1-26-0']), tags: new Set<string>(), own };
    return JSON.stringify(reviewKrispr(review({ object }), { ...context, rules, served }, 0)).includes('nativeSidecar');
  };
  assert.deepEqual([[], ['1-26-0'], ['1-25-2', '1-26-0']].map(annotates), [false, true, false]);
});

test('the answer and the log do not repeat a very long label or name', () => {
  const long = 'x'.repeat(100_000);
  const outcome = run(pod({ name: long, labels: { 'istio.io/rev': long } }));
  assert.equal(outcome.kind, 'decided');
  assert.ok(JSON.stringify(outcome).length < 5000);
});

test('an unlabelled Job with an init container keeps its native sidecar during a hold', () => {
  const spec = { containers: [app], initContainers: [{ name: 'fetch' }], restartPolicy: 'Never' };
  const rules = {
    ...context.rules,
    assignmentOf: () => assigned('shop', '1-27-0'),
    unlabelled: () => 'label' as const,
  };
  const served = { revisions: new Set(['1-26-0', '1-27-0']), tags: new Set<string>() };
  const holds = new Map([['shop', { namespace: 'shop', revision: '1-26-0', untilMs: 9, because: '' }]]);
  const result = reviewKrispr(review({ object: { metadata: {}, spec } }), { ...context, rules, served, holds }, 0);
  assert.match(JSON.stringify(result), /nativeSidecar":"true"/);
});

for (const [tagged, expected] of [
  ['a-1', 'decided leave namespace-label'],
  ['b-2', 'decided label forced'],
] as const)
  test(`a namespace whose tag stands for ${tagged}: ${expected}`, () => {
    const withTag: ReviewContext = {
      ...context,
      rules: { ...context.rules, remutateAfterMs: () => 0 },
      namespaceLabels: () => ({ 'istio-injection': 'enabled' }),
      revisionBehind: (label) => (label === 'default' ? tagged : label),
    };
    const outcome = reviewKrispr(pod({ name: 'p', labels: { 'istio.io/rev': 'a-1' } }), withTag, 0);
    assert.equal(summary(outcome), expected);
    assert.deepEqual(outcome.kind === 'decided' && outcome.answer.warnings, []);
  });
