import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { KindDependence } from '../../workload/index.ts';
import type { RuleFacts, WorkloadFacts } from './aging.ts';
import { type Configuration, injectorsOf } from './configuration.ts';
import { diagnose, type Snapshot } from './diagnose.ts';
import type { NativeSidecarSetting } from './native.ts';
import type { PolicyFacts } from './policy-findings.ts';
import { missingProxyFindings, proxyFindings } from './proxy-findings.ts';
import { trustFindings } from './trust.ts';

const forPods = { rules: [{ operations: ['CREATE'], resources: ['pods'] }] };
const service = { service: { path: '/x' }, caBundle: 'good' };
const krispr: Configuration = {
  metadata: { name: 'fairway-1-krispr' },
  webhooks: [{ name: 'krispr.fairway.dev', ...forPods, clientConfig: service }],
};
const keys = ['istio.io/rev', 'istio-injection'];
/** The webhooks of istiod's chart for a revision or a tag. */
const serving = (label: string, labels: Readonly<Record<string, string>>): Configuration => {
  const selected = { matchExpressions: [{ key: 'istio.io/rev', operator: 'In', values: [label] }] };
  const unlabelled = { matchExpressions: keys.map((key) => ({ key, operator: 'DoesNotExist' })) };
  const shared = { ...forPods, clientConfig: service };
  return {
    metadata: { name: `istio-${label}`, labels },
    webhooks: [
      { name: 'rev.namespace', ...shared, namespaceSelector: selected },
      { name: 'rev.object', ...shared, namespaceSelector: unlabelled, objectSelector: selected },
    ],
  };
};
const injector = serving('a-1', { 'istio.io/rev': 'a-1' });
const injectors = [injector, serving('b-2', { 'istio.io/rev': 'b-2' })];
const tag = serving('prod', { 'istio.io/rev': 'a-1', 'istio.io/tag': 'prod' });
const deactivated: Configuration = {
  metadata: { name: 'istio-sidecar-injector-deactivated', labels: { 'istio.io/rev': 'default' } },
  webhooks: [
    {
      name: 'rev.object',
      ...forPods,
      clientConfig: { service: {} },
      objectSelector: {
        matchLabels: { 'istio.io/deactivated': 'never-match' },
        matchExpressions: [{ key: 'istio.io/rev', operator: 'In', values: ['default'] }],
      },
    },
  ],
};
const validatorOf = (name: string, isSilent = false): Snapshot['validators'][number] => ({
  configuration: 'istiod-default-validator',
  service: { namespace: 'istio-system', name },
  isSilent,
});
const healthy: Snapshot = {
  configurations: [krispr, ...injectors],
  namespaces: [{ name: 'shop', labels: {} }],
  workloads: [{ key: 'shop/Deployment/web', namespace: 'shop', revision: 'a-1', selectsRevision: false }],
  unwatched: [],
  barePods: [],
  uninjected: [],
  nodes: [{ name: 'n-1', minor: 36 }],
  nativeSettings: [{ injector: 'istiod', mode: 'auto' }],
  trust: [{ kind: 'trusted', webhook: 'k' }],
  validators: [validatorOf('istiod-a-1')],
  istiods: ['a-1'],
  proxies: [{ workload: 'shop/Deployment/web', revision: 'a-1' }],
  policy: undefined,
  stuck: [],
  lost: [],
  probes: [{ kind: 'created', namespace: 'shop', requested: 'istio.io/rev=a-1', label: 'a-1', injected: 'a-1' }],
  rules: {
    isRetired: (revision) => revision === 'old',
    revisionOf: (namespace) => (namespace === 'shop' ? 'b-2' : undefined),
    isUnassigned: (namespace: string) => namespace === 'istio-system',
    versionOf: () => '1.26.0',
    ageLimitMs: () => 100,
    labelsUnlabelled: () => false,
  },
  bundleExpiry: (bundle) => (bundle === 'good' ? 100 : bundle === 'old' ? 5 : 'no certificate'),
  nowMs: 10,
};
const withBundle = (caBundle?: string): Configuration => ({
  ...krispr,
  webhooks: [
    {
      name: 'krispr.fairway.dev',
      ...forPods,
      clientConfig: { service: {}, ...(caBundle === undefined ? {} : { caBundle }) },
    },
  ],
});
const workload = (revision: string | undefined, selectsRevision = false) => [
  { key: 'shop/Deployment/web', namespace: 'shop', revision, selectsRevision },
];
const old = { createdMs: -1000, ...workload('a-1')[0] } as WorkloadFacts;
const policy: PolicyFacts = {
  name: 'p',
  isBound: true,
  hasWebhook: false,
  tables: 1,
  stale: [],
  unknownSelectors: [],
  isGuardEnabled: false,
};
const underPolicy = (changes: Partial<PolicyFacts>): Partial<Snapshot> => ({
  configurations: injectors,
  policy: { ...policy, ...changes },
});
const nodes = (...minors: readonly (number | undefined)[]): Partial<Snapshot> => ({
  nodes: minors.map((minor, i) => ({ name: `n-${i}`, minor })),
});
const withMode = (mode: NativeSidecarSetting['mode']): Partial<Snapshot> => ({
  nativeSettings: [{ injector: 'istiod', mode }],
});
type Mode = NativeSidecarSetting['mode'];
const withKinds = (from: Mode, to: Mode, dependence: KindDependence): Partial<Snapshot> => ({
  workloads: [{ ...old, kindDependences: [dependence] }],
  nativeSettings: [
    { injector: 'istiod-a-1', revision: 'a-1', mode: from },
    { injector: 'istiod-b-2', revision: 'b-2', mode: to },
  ],
});

const rows: readonly (readonly [name: string, changes: Partial<Snapshot>, codes: readonly string[]])[] = [
  ['a healthy cluster', {}, []],
  ['no injector', { configurations: [krispr], workloads: [], proxies: [] }, ['injector-missing']],
  ['a sleep hook before native sidecars', withKinds('never', 'auto', 'hook'), ['sidecar-kind', 'native-sidecars']],
  ['a sleep hook after istiod has changed to native sidecars', withKinds('always', 'auto', 'hook'), ['sidecar-kind']],
  ['a sleep hook with classic sidecars', withKinds('never', 'never', 'hook'), []],
  ['low limits with classic sidecars', withKinds('never', 'never', 'limits'), []],
  ['low limits before classic sidecars', withKinds('auto', 'never', 'limits'), ['sidecar-kind', 'native-sidecars']],
  ['a Job before classic sidecars', withKinds('auto', 'never', 'job'), ['sidecar-kind', 'native-sidecars']],
  [
    'an init container before classic sidecars',
    { ...withKinds('auto', 'never', 'job'), workloads: [{ ...old, mayDependOnKind: true }] },
    ['sidecar-kind', 'native-sidecars'],
  ],
  [
    'an init container that shares files with a native sidecar, before classic sidecars',
    {
      ...withKinds('auto', 'never', 'job'),
      workloads: [{ ...old, mayDependOnKind: true, kindDependences: ['files'] }],
    },
    ['sidecar-kind', 'native-sidecars'],
  ],
  [
    'an init container before native sidecars',
    { ...withKinds('never', 'auto', 'job'), workloads: [{ ...old, mayDependOnKind: true }] },
    ['sidecar-kind', 'native-sidecars'],
  ],
  [
    'an init container of pods that Krispr labels, before classic sidecars',
    { ...withKinds('auto', 'never', 'job'), workloads: [{ ...old, revision: 'b-2', mayDependOnKind: true }] },
    ['sidecar-kind', 'native-sidecars'],
  ],
  [
    "a Job that leaves Fairway's injector for classic sidecars",
    {
      ...withKinds('never', 'never', 'job'),
      configurations: [
        krispr,
        { ...injector, metadata: { ...injector.metadata, name: 'istio-fairway-inject-a-1' } },
        ...injectors.slice(1),
      ],
    },
    ['sidecar-kind'],
  ],
  ['a Job that has a classic sidecar', withKinds('never', 'never', 'job'), []],
  [
    'a sleep hook whose template has moved, but not its pods',
    { ...withKinds('never', 'auto', 'hook'), workloads: [{ ...old, revision: 'b-2', kindDependences: ['hook'] }] },
    ['sidecar-kind', 'native-sidecars'],
  ],
  [
    'a Job that only Krispr brings into the mesh',
    {
      ...withKinds('auto', 'never', 'job'),
      proxies: [],
      workloads: [{ ...old, revision: 'gone', kindDependences: ['job'] }],
    },
    ['revision-in-use', 'sidecar-kind', 'native-sidecars'],
  ],
  [
    'an init container of a CronJob that only Krispr labels, before native sidecars',
    {
      ...withKinds('never', 'auto', 'job'),
      proxies: [],
      workloads: [{ ...old, revision: 'gone', mayDependOnKind: true }],
    },
    ['revision-in-use', 'sidecar-kind', 'native-sidecars'],
  ],
  [
    'an init container of pods whose classic sidecar Krispr has kept',
    {
      ...withKinds('auto', 'auto', 'job'),
      proxies: [{ workload: old.key, revision: 'b-2', isNative: false }],
      workloads: [{ ...old, mayDependOnKind: true }],
    },
    ['sidecar-kind'],
  ],
  ['rejected pods', { workloads: [{ ...old, hasRejectedPods: true }] }, ['pods-rejected']],
  ['rejected pods without a sidecar', { workloads: [{ ...old, hasRejectedPods: true, isOutside: true }] }, []],
  ['no Krispr', { configurations: injectors }, ['krispr-missing']],
  [
    'Krispr after an injector',
    { configurations: [{ ...krispr, metadata: { name: 'istio-b' } }, ...injectors] },
    ['krispr-too-late'],
  ],
  [
    'a label that differs from the injected revision',
    { probes: [{ kind: 'created', namespace: 'shop', requested: 'x', label: 'b', injected: 'a-1' }] },
    ['order-broken'],
  ],
  [
    'a label that no injector serves',
    { probes: [{ kind: 'created', namespace: 'shop', requested: 'x', label: 'b', injected: undefined }] },
    ['order-broken'],
  ],
  [
    'a namespace that allows no pods',
    { probes: [{ kind: 'rejected', requested: 'x', message: 'quota' }] },
    ['order-broken'],
  ],
  [
    'an injector that does not answer',
    { probes: [{ kind: 'rejected', requested: 'x', message: 'failed calling webhook "rev.object": not found' }] },
    ['injector-silent'],
  ],
  [
    'an injector that denies the pod',
    {
      probes: [
        {
          kind: 'rejected',
          requested: 'x',
          message: `admission webhook "${injectors[0]?.webhooks?.[0]?.name}" denied the request`,
        },
      ],
    },
    ['injector-silent'],
  ],
  [
    'a policy that denies the pod',
    { probes: [{ kind: 'rejected', requested: 'x', message: 'admission webhook "kyverno" denied the request' }] },
    ['order-broken'],
  ],
  ['no caBundle', { configurations: [withBundle(), ...injectors] }, ['ca-bundle']],
  [
    'no caBundle in a webhook that istioctl has deactivated',
    {
      configurations: [krispr, ...injectors, deactivated],
    },
    [],
  ],
  ['an expired caBundle', { configurations: [withBundle('old'), ...injectors] }, ['ca-bundle']],
  ['an invalid caBundle', { configurations: [withBundle('junk'), ...injectors] }, ['ca-bundle']],
  [
    'a namespace that overrides labels of pods',
    { namespaces: [{ name: 'shop', labels: { 'istio.io/rev': 'a-1' } }] },
    ['label-shadowed'],
  ],
  ['a validator that is gone', { validators: [validatorOf('istiod', true)] }, ['validator-silent']],
  ['a validator of a retired revision', { validators: [validatorOf('istiod-old')] }, ['validator-silent']],
  ['a retired revision in use', { workloads: workload('old') }, ['revision-in-use']],
  ['a template whose revision no injector serves', { workloads: workload('other') }, ['revision-in-use']],
  [
    'a gateway in istio-system, which rollouts.yml does not name',
    { workloads: [{ ...old, namespace: 'istio-system' }] },
    ['gateway-unassigned'],
  ],
  ['istiod', { workloads: [{ ...old, namespace: 'istio-system', isOutside: true }] }, []],
  [
    'a retired proxy in a template',
    { workloads: [{ ...old, isOutside: true, templateProxy: 'old' }] },
    ['revision-in-use'],
  ],
  ['no label', { workloads: workload(undefined), proxies: [] }, ['unlabelled']],
  ['a Rollout with workloadRef', { workloads: [{ ...old, revision: undefined, isIndirect: true }] }, []],
  ['no label, without rules', { workloads: workload(undefined), rules: undefined }, []],
  [
    'no label, in a namespace outside the mesh',
    { workloads: [{ ...old, namespace: 'other', revision: undefined }], proxies: [] },
    [],
  ],
  [
    'a retired revision, in an ambient namespace',
    { workloads: workload('old'), namespaces: [{ name: 'shop', labels: { 'istio.io/dataplane-mode': 'ambient' } }] },
    ['revision-in-use'],
  ],
  [
    'no label, in an ambient namespace',
    {
      workloads: workload(undefined),
      namespaces: [{ name: 'shop', labels: { 'istio.io/dataplane-mode': 'ambient' } }],
    },
    [],
  ],
  [
    'Krispr does not answer',
    { probes: [{ kind: 'uncorrected', namespace: 'shop', expected: 'b-2' }] },
    ['krispr-silent'],
  ],
  [
    'Krispr does not answer, and the revision is unknown',
    { probes: [{ kind: 'uncorrected', namespace: 'shop', expected: undefined }] },
    [],
  ],
  [
    'Krispr with other rules',
    { probes: [{ kind: 'created', namespace: 'shop', requested: '', label: 'a-1', injected: 'a-1', expected: 'b-2' }] },
    ['krispr-stale'],
  ],
  [
    'an uncorrected label without Krispr',
    { configurations: injectors, probes: [{ kind: 'uncorrected', namespace: 'shop', expected: 'b-2' }] },
    ['krispr-missing'],
  ],
  [
    'a certificate that the caBundle does not trust',
    { trust: [{ kind: 'untrusted', webhook: 'k', certificate: 'x', reason: 'y' }] },
    ['ca-bundle'],
  ],
  [
    'several unreachable servers',
    { trust: ['k', 'l'].map((webhook) => ({ kind: 'unchecked', webhook, reason: 'y' })) },
    ['ca-bundle-unchecked'],
  ],
  ['one old node of two', nodes(36, 32), ['native-sidecars']],
  ['one node without a version', nodes(36, undefined), ['native-sidecars']],
  ['only old nodes', nodes(32, 31), []],
  ['no nodes', nodes(), []],
  ['one old node, never native', { ...nodes(36, 32), ...withMode('never') }, []],
  ['one old node, always native', { ...nodes(36, 32), ...withMode('always') }, []],
  ['a node without support, always native', { ...nodes(36, 28), ...withMode('always') }, ['native-sidecars']],
  ['bare pods', { barePods: ['shop/one'] }, ['never-ages']],
  ['restarted often', { workloads: [{ ...old, restartedMs: 1 }] }, ['never-ages']],
  ['restarted long ago', { workloads: [{ ...old, restartedMs: -900 }] }, []],
  ['restarted, created recently', { workloads: [{ ...old, createdMs: 0, restartedMs: 1 }] }, []],
  ['restarted, with a stamp', { workloads: [{ ...old, restartedMs: 1, stampMs: 1 }] }, []],
  ['a stamp in the future', { workloads: [{ ...old, stampMs: Number.MAX_SAFE_INTEGER }] }, ['stamp-ahead']],
  ["restarted, on today's revision", { workloads: [{ ...old, namespace: 'other', restartedMs: 1 }] }, []],
  ['an old proxy image', { workloads: [{ ...old, pinnedImage: 'proxyv2:1.24.5' }] }, ['workload-stuck']],
  ['the current proxy image', { workloads: [{ ...old, pinnedImage: 'proxyv2:1.26.1' }] }, []],
  ['OnDelete', { workloads: [{ ...old, unreached: 'on-delete' }] }, ['workload-stuck']],
  ["OnDelete, on today's revision", { workloads: [{ ...old, namespace: 'other', unreached: 'on-delete' }] }, []],
  ['OnDelete, without a sidecar', { workloads: [{ ...old, unreached: 'on-delete', isOutside: true }] }, []],
  ['no label, without a sidecar', { workloads: [{ ...old, revision: undefined, isOutside: true }] }, []],
  ['a policy', underPolicy({}), ['policy-no-age']],
  [
    'a policy without binding and tables',
    underPolicy({ isBound: false, tables: 0, isGuardEnabled: true }),
    ['policy-incomplete', 'policy-no-age', 'policy-no-guard'],
  ],
  [
    'a policy, a webhook, and outdated tables',
    underPolicy({ hasWebhook: true, stale: [{ namespace: 'shop', stored: 'a-1', desired: undefined }] }),
    ['policy-stale', 'policy-no-age', 'policy-and-webhook'],
  ],
  ['a policy whose controller is down', underPolicy({ isControllerDown: true }), ['policy-stale', 'policy-no-age']],
  ['a tag that the policy does not know', underPolicy({ unknownTags: ['prod'] }), ['policy-stale', 'policy-no-age']],
  ['unlabelled pods, with a policy', underPolicy({ labelsUnlabelled: true }), ['policy-no-age', 'policy-gap']],
  ['a bare pod, with a policy', { ...underPolicy({}), barePods: ['shop/one'] }, ['policy-no-age']],
  [
    'a Job on another revision, with a policy',
    { ...underPolicy({}), workloads: [{ ...old, unreached: 'runs-to-end' }] },
    ['policy-no-age', 'workload-stuck'],
  ],
  [
    'a selector with the label, errors first',
    { workloads: workload('old', true) },
    ['selector-has-revision', 'revision-in-use'],
  ],
  [
    'a value that Istio 1.27 reads differently',
    { workloads: workload('a-1').map((each) => ({ ...each, injectValue: 'disabled' })) },
    ['injection-value'],
  ],
  ...(
    [
      ['1.30.2', []],
      ['1.31.0', ['annotation-rejected']],
    ] as const
  ).map(
    ([version, codes]) =>
      [
        `a named metrics port before Istio ${version}`,
        {
          workloads: workload('a-1').map((each) => ({
            ...each,
            rejections: [{ key: 'prometheus.io/port', minor: 31 }],
          })),
          rules: { ...healthy.rules, versionOf: () => version } as NonNullable<Snapshot['rules']>,
        },
        codes,
      ] as const,
  ),
  ['the selector of istiod', { workloads: workload('a-1', true).map((each) => ({ ...each, isOutside: true })) }, []],
  [
    'a selector with the label in a namespace without injection',
    { workloads: workload('a-1', true), namespaces: [{ name: 'shop', labels: { 'istio-injection': 'disabled' } }] },
    [],
  ],
  ['owners of an unwatched kind', { unwatched: [{ kind: 'StrimziPodSet', pods: 3 }] }, ['never-ages']],
];
for (const [name, changes, codes] of rows)
  test(`doctor: ${name}`, () =>
    assert.deepEqual(
      diagnose({ ...healthy, ...changes }).map(({ code }) => code),
      codes,
    ));

const inShop = (labels: Readonly<Record<string, string>>): Partial<Snapshot> => ({
  namespaces: [{ name: 'shop', labels }],
});
const created = (label: string, injected: string): Partial<Snapshot> => ({
  probes: [{ kind: 'created', namespace: 'shop', requested: 'x', label, injected }],
});
const running = (revision: string, istiods: readonly string[]): Partial<Snapshot> => ({
  istiods,
  proxies: [{ workload: 'shop/StatefulSet/db', revision }],
});
const gateway = {
  ...old,
  namespace: 'istio-system',
  revision: undefined,
  podLabels: { 'sidecar.istio.io/inject': 'true' },
};
const everywhere: Partial<Snapshot> = {
  rules: { ...healthy.rules, revisionOf: () => 'a-1' } as NonNullable<Snapshot['rules']>,
};
const primary: Partial<Snapshot> = {
  workloads: workload('gone').map((each) => ({ ...each, podLabels: { app: 'db', 'istio.io/rev': 'gone' } })),
  selectingServices: [
    {
      kind: 'Service',
      namespace: 'shop',
      name: 'db',
      path: [],
      crossesNamespaces: false,
      selector: { matchLabels: { app: 'db', role: 'primary', 'istio.io/rev': 'gone' } },
    },
  ],
};
const silent = (name: string, isTrusted: boolean): Partial<Snapshot> => ({
  trust: [{ kind: 'silent', webhook: 'w', service: { namespace: 'istio-system', name }, isTrusted }],
});
const withService = (name: string): Partial<Snapshot> => ({
  configurations: [
    krispr,
    {
      ...injector,
      webhooks: (injector.webhooks ?? []).map((each) => ({
        ...each,
        clientConfig: { caBundle: 'good', service: { namespace: 'istio-system', name } },
      })),
    },
    ...injectors.slice(1),
  ],
});

const severities: readonly (readonly [name: string, changes: Partial<Snapshot>, found: readonly string[]])[] = [
  ['a revision tag', { configurations: [krispr, ...injectors, tag], ...created('prod', 'a-1') }, []],
  [
    'a revision tag, and the sidecar of another revision',
    { configurations: [krispr, ...injectors, tag], ...created('prod', 'c-3') },
    ['error order-broken'],
  ],
  ['a template with a revision tag', { configurations: [krispr, ...injectors, tag], workloads: workload('prod') }, []],
  [
    'a template with the tag of the current revision, and OnDelete',
    {
      configurations: [krispr, ...injectors, tag],
      ...everywhere,
      workloads: [{ ...old, revision: 'prod', unreached: 'on-delete' }],
    },
    [],
  ],
  [
    'a template with the tag of a retired revision',
    {
      configurations: [krispr, ...injectors, serving('prod', { 'istio.io/rev': 'old', 'istio.io/tag': 'prod' })],
      workloads: workload('prod'),
    },
    ['warning revision-in-use'],
  ],
  [
    'a namespace that decides about the revision',
    { ...inShop({ 'istio.io/rev': 'a-1' }), ...created('b-2', 'a-1') },
    ['warning label-shadowed'],
  ],
  ['a namespace whose revision no injector serves', inShop({ 'istio.io/rev': 'gone' }), ['error injection-unserved']],
  [
    'the same in ambient mode',
    inShop({ 'istio.io/rev': 'gone', 'istio.io/dataplane-mode': 'ambient' }),
    ['warning label-shadowed'],
  ],
  [
    'an unserved template that Krispr corrects',
    { ...everywhere, workloads: workload('gone') },
    ['warning revision-in-use'],
  ],
  [
    'an empty label, which Krispr does not correct',
    { ...everywhere, workloads: workload('') },
    ['error revision-in-use'],
  ],
  [
    'an unserved template whose label a Service selects',
    {
      ...everywhere,
      workloads: workload('gone').map((each) => ({ ...each, podLabels: { 'istio.io/rev': 'gone' } })),
      selectingServices: [
        {
          kind: 'Service',
          namespace: 'shop',
          name: 'web',
          path: [],
          crossesNamespaces: false,
          selector: { matchLabels: { 'istio.io/rev': 'gone', 'service.istio.io/canonical-name': 'web' } },
        },
      ],
    },
    ['error revision-in-use'],
  ],
  [
    'an unserved template that a Service selects only with another label',
    { ...everywhere, ...primary },
    ['warning revision-in-use'],
  ],
  [
    'the same in policy mode',
    { ...everywhere, ...underPolicy({}), ...primary },
    ['error revision-in-use', 'warning policy-no-age'],
  ],
  [
    'an unserved template without Krispr',
    { ...everywhere, configurations: injectors, workloads: workload('gone') },
    ['error revision-in-use', 'warning krispr-missing'],
  ],
  [
    "an unserved template, if Krispr's revision is not served either",
    { configurations: [krispr, injector], workloads: workload('gone') },
    ['error revision-unserved', 'error revision-in-use'],
  ],
  [
    'an unserved gateway, which Krispr does not change',
    { workloads: [{ ...old, namespace: 'istio-system', revision: 'gone' }] },
    ['error revision-in-use', 'warning gateway-unassigned'],
  ],
  ['an unserved template of pods without a proxy', { workloads: [{ ...old, revision: 'gone', isOutside: true }] }, []],
  [
    'an unserved template in a namespace that decides',
    { ...inShop({ 'istio.io/rev': 'a-1' }), workloads: workload('gone') },
    ['warning label-shadowed', 'warning revision-in-use'],
  ],
  [
    'a gateway for the default revision, which is missing',
    { workloads: [gateway] },
    ['error injection-unserved', 'warning gateway-unassigned'],
  ],
  [
    'a revision of rollouts.yml that the cluster does not have',
    { configurations: [krispr, injector] },
    ['error revision-unserved'],
  ],
  [
    'a revision of rollouts.yml whose injector is limited to other namespaces',
    {
      configurations: [
        krispr,
        injector,
        JSON.parse(
          JSON.stringify(injectors[1]).replace('{"key":"istio-injection"', '{"key":"canary","operator":"Exists"},$&'),
        ),
      ],
    },
    ['error revision-unserved'],
  ],
  [
    'a missing revision, for a namespace that decides about the revision',
    { configurations: [krispr, injector], ...inShop({ 'istio.io/rev': 'a-1' }) },
    ['warning label-shadowed', 'warning revision-unserved'],
  ],
  ['running proxies of a revision that is gone', running('gone', ['a-1']), ['error proxy-left-behind']],
  ['running proxies without an injector', running('gone', ['a-1', 'gone']), ['warning proxy-left-behind']],
  ['running proxies of a retired revision', running('old', ['old']), ['warning proxy-left-behind']],
  ['running proxies of an istiod outside of the cluster', running('a-1', []), []],
  [
    'an injector without a ready pod',
    { ...withService('istiod-a-1'), ...silent('istiod-a-1', false) },
    ['error injector-silent'],
  ],
  ['another webhook without a ready pod', silent('other', false), ['warning ca-bundle-unchecked']],
  ['another webhook without a ready pod, with a known root', silent('other', true), []],
];
for (const [name, changes, found] of severities)
  test(`doctor, with severities: ${name}`, () =>
    assert.deepEqual(
      diagnose({ ...healthy, ...changes }).map(({ severity, code }) => `${severity} ${code}`),
      found,
    ));

test("running proxies need an istiod, also while Fairway's injector answers", () => {
  const planes = {
    injectors: injectorsOf([{ ...injector, metadata: { ...injector.metadata, name: 'istio-fairway-inject-a-1' } }]),
    isRetired: () => false,
  };
  const counts = [[], ['a-1']].map(
    (istiods) => proxyFindings({ workload: 'web', revision: 'a-1' }, { ...planes, istiods }).length,
  );
  assert.deepEqual(counts, [1, 0]);
});

test('a pod without label and proxy is reported only where Krispr should have labelled it', () => {
  const pods = ['shop', 'other', 'istio-system'].map((namespace) => ({
    workload: `${namespace}/Job/a`,
    namespace,
    hasLabel: false,
  }));
  const optedIn = {
    revisionOf: () => 'a-1',
    labelsUnlabelled: (name: string) => name !== 'other',
  } as unknown as RuleFacts;
  assert.deepEqual(
    missingProxyFindings(pods, [], () => ({}), optedIn).map(({ path }) => path),
    ['shop/Job/a'],
  );
});

test('an istiod without a ready pod is an error also after take-over', () => {
  const used = { namespace: 'istio-system', name: 'istiod-a-1' };
  const metadata = { name: 'istiod', annotations: { 'fairway.dev/selectors-before-take-over': '{}' } };
  const configuration = { metadata, webhooks: [{ name: 'off', clientConfig: { service: used } }] };
  const found = trustFindings(
    [{ kind: 'silent', webhook: 'istiod/off', service: used, isTrusted: false }],
    [configuration],
  );
  assert.deepEqual(
    found.map(({ code, severity }) => [code, severity]),
    [['injector-silent', 'error']],
  );
});

test('Krispr without a ready pod is an error also without a dry run', () => {
  const used = { namespace: 'fairway-system', name: 'fairway-admission' };
  const configuration = {
    metadata: { name: 'k' },
    webhooks: [{ name: 'krispr.fairway.dev', clientConfig: { service: used } }],
  };
  const found = trustFindings([{ kind: 'silent', webhook: 'k/k', service: used, isTrusted: true }], [configuration]);
  assert.deepEqual(
    found.map(({ code }) => code),
    ['krispr-silent'],
  );
});

test('a dry-run pod that a webhook has made invalid is an error', () => {
  const probe = {
    kind: 'rejected',
    requested: 'x',
    message: 'Pod "fairway-doctor-a" is invalid: spec.initContainers[1]',
  } as const;
  const found = diagnose({ ...healthy, probes: [probe] });
  assert.deepEqual(
    found.map(({ code, severity }) => [code, severity]),
    [['order-broken', 'error']],
  );
});

test('Krispr does not correct a tag that stands for a retired revision', () => {
  const configurations = [krispr, ...injectors, serving('prod', { 'istio.io/rev': 'old', 'istio.io/tag': 'prod' })];
  const found = diagnose({ ...healthy, configurations, workloads: workload('prod') });
  assert.match(found[0]?.hint ?? '', /^Krispr keeps a tag/);
});

for (const [revision, severity] of [
  ['a-1', 'warning'],
  ['b-2', 'error'],
] as const)
  test(`rejected pods with a sleep hook and the label ${revision} are a finding of the severity ${severity}`, () => {
    const workloads = [{ ...old, revision, kindDependences: ['hook'], hasRejectedPods: true } as const];
    const found = diagnose({ ...healthy, ...withKinds('never', 'auto', 'hook'), workloads });
    assert.equal(found.find(({ code }) => code === 'pods-rejected')?.severity, severity);
  });

test('a workload whose running pods have a sidecar is reported if its next pods get none', () => {
  const workloads = healthy.workloads.map((each) => ({ ...each, revision: undefined }));
  const found = (more: Partial<Snapshot>, isCovered: boolean): string => {
    const rules = { ...(healthy.rules as RuleFacts), labelsUnlabelled: () => isCovered };
    const problems = diagnose({ ...healthy, workloads, rules, ...more });
    return problems.flatMap(({ code, severity }) => (code === 'sidecar-lost' ? severity : [])).join();
  };
  const withoutKrispr = { configurations: injectors };
  assert.deepEqual([found(withoutKrispr, true), found({}, false), found({}, true)], ['error', 'warning', '']);
  assert.equal(found({ ...withoutKrispr, proxies: [] }, true), '');
  const namespaces = [{ name: 'shop', labels: { 'istio.io/rev': 'a-1' } }];
  assert.equal(found({ ...withoutKrispr, namespaces }, true), '');
});

for (const [owner, key] of [
  ['shop/ReplicationController/web-3', 'shop/DeploymentConfig/web'],
  ['shop/Rollout/web', 'shop/Deployment/template'],
] as const)
  test(`${key} is reported if the next pods of ${owner} get no sidecar`, () => {
    const rollout = { ...old, key: 'shop/Rollout/web', revision: undefined, podLabels: {}, isIndirect: true };
    const workloads = [
      { ...old, key, revision: undefined },
      { ...rollout, templateIn: 'shop/Deployment/template' },
    ];
    const problems = diagnose({ ...healthy, workloads, proxies: [{ workload: owner, revision: 'a-1' }] });
    assert.deepEqual(
      problems.flatMap(({ code, path }) => (code === 'sidecar-lost' ? path : [])),
      [key],
    );
  });

test('an unserved revision is an error for a Job with manualSelector, because Krispr keeps its label', () => {
  const severityWith = (hasManualSelector: boolean) => {
    const problems = diagnose({ ...healthy, workloads: [{ ...old, revision: 'gone', hasManualSelector }] });
    return problems.find(({ code }) => code === 'revision-in-use')?.severity;
  };
  assert.deepEqual([true, false].map(severityWith), ['error', 'warning']);
});

test('a Job with an init container is reported if Krispr takes its classic sidecar for a native one', () => {
  const workloads = [{ ...old, kindDependences: ['job'], mayDependOnKind: true } as const];
  const isReported = (version: string): boolean => {
    const rules = {
      ...(healthy.rules as RuleFacts),
      versionOf: (each: string) => (each === 'a-1' ? version : '1.26.0'),
    };
    const found = diagnose({ ...healthy, ...withKinds('never', 'never', 'job'), workloads, rules });
    return found.some(({ code }) => code === 'sidecar-kind');
  };
  assert.deepEqual(['1.28.0', '1.26.1'].map(isReported), [true, false]);
});

test('a CronJob that has kept its native sidecar is reported after all native revisions are gone', () => {
  const key = 'shop/CronJob/sum';
  const classic: Snapshot = {
    ...healthy,
    nativeSettings: [{ injector: 'istiod', revision: 'a-1', mode: 'auto' }],
    nodes: [{ name: 'n-1', minor: 32 }],
    workloads: [{ key, namespace: 'shop', revision: 'a-1', selectsRevision: false, kindDependences: ['job'] }],
  };
  const reported = [[], [{ workload: key, revision: 'a-1', isNative: true }]].map((lastJobProxies) =>
    diagnose({ ...classic, lastJobProxies }).some(({ code }) => code === 'sidecar-kind'),
  );
  assert.deepEqual(reported, [false, true]);
});
