import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Selector, selects } from '../../workload/index.ts';
import { type InstallOptions, installManifests } from '../install/index.ts';
import { findUncovered } from './classes.ts';
import { type Configuration, type Injector, injectorsOf, krisprsOf } from './configuration.ts';
import { classFindings, orderFindings, switchedOffFindings } from './findings.ts';
import { namespaceFindings } from './namespace-findings.ts';
import { savedSelectorsAnnotation, switchedOff } from './switched-off.ts';

const key = 'app';
const selectors: readonly (readonly [
  selector: Selector | undefined,
  labels: Readonly<Record<string, string>>,
  selected: boolean,
])[] = [
  [undefined, {}, true],
  [{}, { app: 'x' }, true],
  [{ matchLabels: { app: 'x' } }, { app: 'x', b: 'y' }, true],
  [{ matchLabels: { app: 'x' } }, {}, false],
  [{ matchExpressions: [{ key, operator: 'In', values: ['x', 'y'] }] }, { app: 'y' }, true],
  [{ matchExpressions: [{ key, operator: 'In', values: ['x'] }] }, {}, false],
  [{ matchExpressions: [{ key, operator: 'NotIn', values: ['x'] }] }, {}, true],
  [{ matchExpressions: [{ key, operator: 'NotIn', values: ['x'] }] }, { app: 'x' }, false],
  [{ matchExpressions: [{ key, operator: 'Exists' }] }, { app: '' }, true],
  [{ matchExpressions: [{ key, operator: 'DoesNotExist' }] }, { app: '' }, false],
  [{ matchLabels: { app: 'x' }, matchExpressions: [{ key: 'b', operator: 'Exists' }] }, { app: 'x' }, false],
];
for (const [selector, labels, selected] of selectors)
  test(`${JSON.stringify(selector)} on ${JSON.stringify(labels)}: ${selected}`, () =>
    assert.equal(selects(selector, labels), selected));

function installed(name: string, isDefault: boolean, everyNamespace = false): readonly Configuration[] {
  const options: Omit<InstallOptions, 'inject'> = {
    namespace: 'fairway-system',
    image: 'i',
    replicas: 1,
    caBundle: '',
    mode: 'webhook',
    tlsSecret: undefined,
    apiServers: [],
    clientCa: undefined,
    cluster: undefined,
    files: {},
    kinds: [],
  };
  const objects = installManifests({ ...options, inject: [{ name, isDefault, everyNamespace }] });
  return objects.filter(({ kind }) => kind === 'MutatingWebhookConfiguration') as unknown as readonly Configuration[];
}

const codes = (problems: readonly { readonly code: string }[]): string[] => problems.map(({ code }) => code);

test('the installed configurations select no pod twice and no control plane', () => {
  const injectors = injectorsOf([...installed('a-1', true, true), ...installed('b-2', false)]);
  assert.deepEqual(codes(classFindings(injectors)), []);
  assert.deepEqual(
    injectors.map(({ revision }) => revision),
    ['a-1', 'a-1', 'a-1', 'a-1', 'a-1', 'b-2', 'b-2'],
  );
});

test('two default revisions select the same pods', () => {
  const [problem] = classFindings(injectorsOf([...installed('a-1', true), ...installed('b-2', true)]));
  assert.equal(problem?.code, 'double-injection');
  assert.match(problem.path ?? '', /istio-fairway-inject-a-1.* and istio-fairway-inject-b-2/);
});

test('an injector for all namespaces is only a warning, because istiod switches injection off', () => {
  const everywhere = injectorsOf(installed('a-1', true, true)).slice(-1);
  const problems = classFindings(everywhere.map((each) => ({ ...each, namespaceSelector: undefined })));
  assert.partialDeepStrictEqual(problems, [{ code: 'control-plane-injected', severity: 'warning' }]);
});

for (const [name, count] of [
  ['ca-injector.example.com', 0],
  ['namespace.sidecar-injector.istio.io', 1],
] as const)
  test(`the webhook ${name} without a revision label is ${count === 0 ? 'no' : 'an'} injector`, () => {
    const rules = [{ operations: ['CREATE'], resources: ['pods'] }];
    const webhooks = [{ name, rules, namespaceSelector: { matchLabels: { 'istio-injection': 'enabled' } } }];
    assert.equal(injectorsOf([{ metadata: { name: 'other' }, webhooks }]).length, count);
  });

test('Krispr after an injector is a finding', () => {
  const late = installed('a-1', false).map((each) => ({
    ...each,
    metadata: { ...each.metadata, name: each.metadata.name.replace('fairway-1-krispr', 'krispr') },
  }));
  assert.deepEqual(orderFindings(krisprsOf(installed('a-1', false)), injectorsOf(installed('a-1', false))), []);
  assert.deepEqual(codes(orderFindings(krisprsOf(late), injectorsOf(late))), ['krispr-too-late']);
});

const injectors = injectorsOf([...installed('a-1', true), ...installed('b-2', false)]);
const namespaces: readonly (readonly [
  labels: Readonly<Record<string, string>>,
  effective: string | undefined,
  codes: readonly string[],
])[] = [
  [{}, undefined, []],
  [{ 'istio.io/rev': 'b-2' }, 'b-2', ['label-shadowed']],
  [{ 'istio-injection': 'enabled' }, 'a-1', ['label-shadowed']],
  [{ 'istio-injection': 'enabled', 'istio.io/rev': 'b-2' }, 'a-1', ['revision-shadowed']],
  [{ 'istio-injection': 'disabled', 'istio.io/rev': 'b-2' }, undefined, ['injection-contradiction']],
  [{ 'istio-injection': 'disabled' }, undefined, []],
  [{ 'istio-injection': 'yes' }, undefined, ['injection-value']],
];
for (const [labels, effective, expected] of namespaces)
  test(`namespace ${JSON.stringify(labels)}: ${effective}`, () => {
    const found = namespaceFindings({ name: 'team-a', labels }, injectors);
    assert.deepEqual([found.effective, codes(found.problems)], [effective, expected]);
  });

for (const [labels, hint] of [
  [{ 'istio-injection': 'enabled' }, 'istioctl tag set default --revision REVISION --overwrite'],
  [{ 'istio.io/rev': 'a-1' }, 'change the label istio.io/rev of the namespace first'],
] as const)
  test(`namespace ${JSON.stringify(labels)} gives pods a retired revision`, () => {
    const { problems } = namespaceFindings({ name: 'team-a', labels }, injectors, (revision) => revision === 'a-1');
    assert.deepEqual(codes(problems), ['revision-in-use']);
    assert.ok(problems[0]?.hint?.endsWith(hint), problems[0]?.hint);
  });

test('contradicting labels stay an error if they give pods a retired revision', () => {
  const labels = { 'istio-injection': 'enabled', 'istio.io/rev': 'b-2' };
  const { problems } = namespaceFindings({ name: 'team-a', labels }, injectors, () => true);
  assert.deepEqual(codes(problems), ['revision-shadowed']);
});

test('without a default revision no injector serves istio-injection=enabled', () => {
  const found = namespaceFindings(
    { name: 'team-a', labels: { 'istio-injection': 'enabled' } },
    injectorsOf(installed('b-2', false)),
  );
  assert.deepEqual([found.effective, codes(found.problems)], [undefined, ['injection-unserved']]);
});

const injectorsFor = (...args: Parameters<typeof installed>): readonly Injector[] => injectorsOf(installed(...args));

const coverage: readonly (readonly [
  what: string,
  injectors: readonly Injector[],
  others: readonly Injector[],
  uncovered: RegExp | undefined,
])[] = [
  ['the same rows', injectorsFor('a-1', false), injectorsFor('a-1', false), undefined],
  ['more rows', injectorsFor('a-1', false), injectorsFor('a-1', true, true), undefined],
  ['no injector', injectorsFor('a-1', false), [], /^a pod with .*istio\.io\/rev=a-1/],
  ['another revision', injectorsFor('a-1', false), injectorsFor('b-2', false), /istio\.io\/rev=a-1/],
  [
    'no rows of the default',
    injectorsFor('a-1', true),
    injectorsFor('a-1', false),
    /istio-injection=enabled|inject=true/,
  ],
  [
    'not every namespace',
    injectorsFor('a-1', true, true),
    injectorsFor('a-1', true),
    /^a pod with no labels in a namespace with no labels$/,
  ],
  ['nothing to cover', [], [], undefined],
];
for (const [what, covered, others, uncovered] of coverage)
  test(`the first uncovered pod: ${what}`, () => {
    const found = findUncovered(covered, others);
    if (uncovered === undefined) assert.equal(found, undefined);
    else assert.match(found ?? '', uncovered);
  });

/** Switched off, with the selectors of a chart merged in, so that the annotation is not needed. */
const off = installed('a-1', true).map(({ metadata, webhooks = [] }) => ({
  metadata: { ...metadata, name: `off-${metadata.name}`, labels: { 'istio.io/rev': 'a-1' } },
  webhooks: webhooks.map((each) => ({
    ...each,
    objectSelector: { ...each.objectSelector, ...switchedOff.objectSelector },
  })),
}));

test('a webhook that is switched off is not an injector, even if other selectors were merged in', () => {
  assert.deepEqual(injectorsOf(off), []);
});

test('an injector that is switched off and not replaced is a finding', () => {
  const found = (...others: readonly Configuration[]): readonly string[] =>
    switchedOffFindings([...off, ...others]).map(({ path, message }) => `${path}: ${message}`);
  assert.deepEqual(found(...installed('a-1', true)), []);
  assert.match(
    found(...installed('a-1', false)).join(),
    /^off-istio-fairway-inject-a-1: .*no other injector selects a pod with /,
  );
  assert.match(found().join(), /^off-istio-fairway-inject-a-1: /);
  const [webhook] = installed('a-1', false)[1]?.webhooks ?? [];
  const saved = JSON.stringify({ [webhook?.name ?? '']: webhook });
  const replaced = (annotations: Readonly<Record<string, string>>): Configuration => ({
    metadata: { name: 'whole', annotations },
    webhooks: webhook === undefined ? [] : [{ ...webhook, ...switchedOff }],
  });
  assert.deepEqual(codes(switchedOffFindings([replaced({ [savedSelectorsAnnotation]: saved })])), [
    'taken-over-unserved',
  ]);
  assert.deepEqual(switchedOffFindings([replaced({})]), [], 'its selectors are unknown');
});

test('the hint for a namespace with both labels is the next step of adopt', () => {
  const labels = { 'istio-injection': 'enabled', 'istio.io/rev': 'gone' };
  const { problems } = namespaceFindings(
    { name: 'a', labels },
    injectorsOf(installed('a-1', true)),
    () => false,
    'next',
  );
  assert.deepEqual(
    problems.map(({ hint }) => hint),
    ['next'],
  );
});
