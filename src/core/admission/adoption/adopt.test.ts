import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { KindDependence } from '../../workload/index.ts';
import { injectorsOf, type RuleFacts, selectingOf } from '../injectors/index.ts';
import { type AdoptionFacts, adopt, type PodTemplate, type Step } from './index.ts';

const forPods = { rules: [{ operations: ['CREATE'], resources: ['pods'] }] };
const absent = (key: string) => ({ key, operator: 'DoesNotExist' });
const serves = (key: string, value: string) => ({ matchExpressions: [{ key, operator: 'In', values: [value] }] });
const plain = { matchExpressions: [absent('istio.io/rev'), absent('istio-injection')] };
/** The webhooks of istiod's chart, with the default tag on 1-25-2. */
const injectors = injectorsOf([
  {
    metadata: { name: 'istio-revision-tag-default', labels: { 'istio.io/rev': '1-25-2', 'istio.io/tag': 'default' } },
    webhooks: [
      { name: 'namespace', ...forPods, namespaceSelector: serves('istio-injection', 'enabled') },
      {
        name: 'object',
        ...forPods,
        namespaceSelector: plain,
        objectSelector: {
          matchExpressions: [...serves('sidecar.istio.io/inject', 'true').matchExpressions, absent('istio.io/rev')],
        },
      },
    ],
  },
  ...['1-25-2', '1-26-0'].map((revision) => ({
    metadata: { name: `istio-sidecar-injector-${revision}`, labels: { 'istio.io/rev': revision } },
    webhooks: [
      {
        name: 'rev.namespace',
        ...forPods,
        namespaceSelector: {
          matchExpressions: [...serves('istio.io/rev', revision).matchExpressions, absent('istio-injection')],
        },
      },
      { name: 'rev.object', ...forPods, namespaceSelector: plain, objectSelector: serves('istio.io/rev', revision) },
    ],
  })),
]);

const enabled = { 'istio-injection': 'enabled' };
const ambient = { 'istio.io/dataplane-mode': 'ambient' };
const pods = (name: string, revision?: string): PodTemplate => ({
  workload: `shop/${name}`,
  namespace: 'shop',
  labels: { app: 'x', ...(revision === undefined ? {} : { 'istio.io/rev': revision }) },
});
const rules = (isOptedIn: boolean): RuleFacts => ({
  isRetired: () => false,
  revisionOf: () => '1-26-0',
  isUnassigned: () => false,
  versionOf: () => '1.26.0',
  ageLimitMs: () => 0,
  labelsUnlabelled: () => isOptedIn,
});
const dryRun = (label?: string) => ({ dryRuns: new Map([['shop', { kind: 'created', label } as const]]) });
const shop = (labels: Readonly<Record<string, string>>, facts: Partial<AdoptionFacts>) =>
  adopt({
    injectors,
    namespaces: [{ name: 'shop', labels }],
    templates: [],
    hasKrispr: true,
    rules: rules(labels['istio-injection'] !== undefined || labels['istio.io/rev'] !== undefined),
    ...dryRun('1-26-0'),
    ...facts,
  });

const labelled = pods('Deployment/web', '1-26-0');
const policyOf = (revision: string) => {
  const metadata = { name: 'deny', namespace: 'shop', labels: { 'istio.io/rev': revision } };
  return selectingOf({ apiVersion: 'security.istio.io/v1', kind: 'AuthorizationPolicy', metadata });
};
const ambientPods = (revision?: string) => {
  const own = pods('Deployment/db', revision);
  return { ambientTemplates: [{ ...own, labels: { ...own.labels, ...ambient } }] };
};
const limited = injectors.map((each) =>
  each.revision === '1-26-0'
    ? { ...each, namespaceSelector: { ...each.namespaceSelector, matchLabels: { canary: 'yes' } } }
    : each,
);
const rows: readonly (readonly [
  what: string,
  labels: object,
  facts: Partial<AdoptionFacts>,
  step: Step | undefined,
])[] = [
  ['nothing in the mesh', {}, { templates: [pods('Deployment/web')] }, undefined],
  ['injection is off', { 'istio-injection': 'disabled' }, { templates: [labelled] }, undefined],
  [
    'an injector for other namespaces',
    enabled,
    { injectors: limited, templates: [pods('Deployment/web', '1-25-2')] },
    'cover',
  ],
  ['ambient', ambient, { templates: [labelled] }, undefined],
  ['ambient with sidecars', { ...ambient, ...enabled }, { templates: [labelled] }, 'ambient'],
  [
    'ambient with a Gateway that follows its label',
    { ...ambient, 'istio.io/rev': '1-25-2' },
    { unlabelledGateways: ['shop/Gateway/edge'] },
    'gateway',
  ],
  [
    'ambient with a selector of its label',
    { ...ambient, ...enabled },
    { selections: [{ by: 'edge/Gateway/edge', test: (labels) => 'istio-injection' in labels }] },
    'select',
  ],
  ['ambient with injection off', { ...ambient, 'istio-injection': 'disabled' }, {}, undefined],
  ['ambient pods that would lose their sidecar', enabled, ambientPods(), 'ambient'],
  ['ambient pods that keep it by their own label', enabled, ambientPods('1-26-0'), 'remove'],
  [
    'a policy of the present revision',
    enabled,
    { templates: [labelled], configuration: policyOf('1-25-2') },
    'configure',
  ],
  [
    'a policy of the present revision, which Krispr replaces in the pods',
    enabled,
    { templates: [pods('Deployment/web', '1-25-2')], configuration: policyOf('1-25-2') },
    'configure',
  ],
  [
    'a policy of the present revision, and only pods of operators',
    enabled,
    { configuration: policyOf('1-25-2') },
    'configure',
  ],
  ['a policy of the next revision', enabled, { templates: [labelled], configuration: policyOf('1-26-0') }, 'remove'],
  ['a revision whose injector is down', enabled, { templates: [labelled], silent: ['1-26-0'] }, 'serve'],
  [
    'a workload that Krispr gives such a revision',
    enabled,
    { templates: [pods('Deployment/web', '1-25-2')], silent: ['1-26-0'] },
    'serve',
  ],
  [
    'a pinned agent that does not start with the next revision',
    enabled,
    {
      templates: [{ ...labelled, hasOutdatedAgent: true }],
      rules: { ...rules(true), versionOf: (name) => (name === '1-26-0' ? '1.26.0' : '1.24.5') },
    },
    'unpin',
  ],
  [
    'injected hooks that the next agent does not support',
    enabled,
    { templates: [{ ...labelled, forwardsHooks: true }], rules: { ...rules(true), versionOf: () => '1.24.5' } },
    'uninject',
  ],
  ['injected hooks before a new agent', enabled, { templates: [{ ...labelled, forwardsHooks: true }] }, 'remove'],
  [
    'a pinned agent whose istiod already rewrites hooks',
    enabled,
    { templates: [{ ...labelled, hasOutdatedAgent: true }] },
    'remove',
  ],
  [
    'a template that the next revision rejects',
    enabled,
    { templates: [labelled], rejectedTemplates: [labelled.workload] },
    'repair',
  ],
  [
    'a template of an operator that the next revision rejects',
    enabled,
    { templates: [labelled], rejectedTemplates: ['shop/StrimziPodSet/kafka'] },
    'repair',
  ],
  ['a sidecar that the namespace rejects', enabled, { templates: [labelled], rejectingNamespaces: ['shop'] }, 'admit'],
  [
    'an annotation that the next revision rejects',
    enabled,
    {
      templates: [{ ...labelled, rejections: [{ key: 'prometheus.io/port', minor: 26 }] }],
      rules: { ...rules(true), versionOf: (name) => (name === '1-26-0' ? '1.26.0' : '1.25.2') },
    },
    'repair',
  ],
  ...([false, true] as const).map((isPolicy): (typeof rows)[number] => [
    `an annotation that the revision of ${isPolicy ? 'the policy' : 'the webhook'} rejects, with the old label`,
    enabled,
    {
      isPolicy,
      templates: [{ ...pods('Deployment/web', '1-25-2'), rejections: [{ key: 'prometheus.io/port', minor: 26 }] }],
      rules: { ...rules(true), versionOf: (name) => (name === '1-26-0' ? '1.26.0' : '1.25.2') },
    },
    isPolicy ? 'repair' : 'remove',
  ]),
  [
    'a Gateway that the next revision ignores',
    enabled,
    {
      templates: [labelled],
      manualGateways: [{ namespace: 'shop', name: 'web', label: '1-25-2', listeners: ['a 80'] }],
    },
    'copy',
  ],
  ['a sleep hook before native sidecars', enabled, withKind('hook', false), 'keep-classic'],
  ['a sleep hook before classic sidecars', enabled, withKind('hook', true), 'remove'],
  [
    "a sleep hook before Fairway's injector",
    enabled,
    { ...withKind('hook', false), ownInjectors: ['1-26-0'] },
    'remove',
  ],
  ['an early startup probe before classic sidecars', enabled, withKind('early', true), 'keep-native'],
  ['a CronJob before classic sidecars', enabled, withKind('job', true, 'CronJob/report'), 'keep-native'],
  [
    'a CronJob that gets classic sidecars only from Krispr',
    enabled,
    { ...withKind('job', true), templates: [{ ...pods('CronJob/report', '1-25-2'), kindDependences: ['job'] }] },
    'keep-native',
  ],
  ['a Job before classic sidecars', enabled, withKind('job', true, 'Job/once'), 'remove'],
  ['no workload', enabled, {}, 'remove'],
  ['an unlabelled workload', enabled, { templates: [labelled, pods('CronJob/report')] }, 'label'],
  ['all are labelled', enabled, { templates: [labelled] }, 'remove'],
  ['a revision label', { 'istio.io/rev': '1-25-2' }, { templates: [labelled] }, 'remove'],
  ['a revision that no injector serves', enabled, { templates: [pods('Deployment/web', '1-24-5')] }, 'serve'],
  ['pods without a label get none', enabled, { templates: [labelled], rules: rules(false) }, 'cover'],
  ['Krispr is not installed', enabled, { hasKrispr: false }, 'cover'],
  ['no dry run', enabled, { dryRuns: new Map() }, 'cover'],
  ['Krispr is down', enabled, dryRun(), 'cover'],
  ['Krispr uses other files', enabled, dryRun('1-25-2'), 'cover'],
  ['Krispr is down after the label has gone', {}, { templates: [labelled], rules: rules(true), ...dryRun() }, 'cover'],
  ['only Krispr labels a workload', {}, { templates: [pods('Deployment/web')], rules: rules(true) }, 'label'],
  ['no label of the namespace', {}, { templates: [labelled, pods('Deployment/batch')] }, 'done'],
  [
    'a pod that requests the default revision',
    {},
    { templates: [{ ...pods('Deployment/web'), labels: { 'sidecar.istio.io/inject': 'true' } }] },
    'label',
  ],
];
for (const [what, labels, facts, step] of rows)
  test(`adopt: ${what}`, () => assert.equal(shop({ ...labels }, facts)[0]?.step, step));

test("adopt: an operator's pod gets the revision of its own label, although rollouts.yml has another", () => {
  const [found] = shop({ 'istio.io/rev': '1-26-0' }, { operatorPods: [pods('Cluster/db', '1-25-2')] });
  assert.deepEqual([found?.now, found?.after], [['1-26-0'], ['1-25-2', '1-26-0']]);
});

test('adopt: the result names the workloads and the revisions of new pods', () => {
  const templates = [labelled, pods('CronJob/report'), pods('Deployment/api')];
  assert.deepEqual(shop({ ...enabled, 'istio.io/rev': '1-25-2' }, { templates }), [
    {
      namespace: 'shop',
      namespaceLabels: ['istio-injection=enabled', 'istio.io/rev=1-25-2'],
      workloads: 3,
      labelled: 1,
      step: 'label',
      affected: ['shop/CronJob/report', 'shop/Deployment/api'],
      coverage: { kind: 'covered' },
      now: ['1-25-2'],
      after: ['1-26-0'],
    },
  ]);
});

/** The next revision injects the other kind of sidecar. */
function withKind(dependence: KindDependence, wasNative: boolean, name = 'Deployment/web'): Partial<AdoptionFacts> {
  const sidecarKinds = new Map(Object.entries({ '1-25-2': wasNative, '1-26-0': !wasNative }));
  return { templates: [{ ...pods(name, '1-26-0'), kindDependences: [dependence] }], sidecarKinds };
}
