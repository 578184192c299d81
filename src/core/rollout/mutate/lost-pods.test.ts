import assert from 'node:assert/strict';
import { test } from 'node:test';
import { byteText } from '../../formats/manifest/index.ts';
import { proxyVersions } from '../fleet/index.ts';
import { lostPods } from './lost-pods.ts';
import { revisionLabel } from './mutators/revision-label.ts';
import { mutateStream } from './stream.ts';

const mutators = [revisionLabel({ revisionOf: () => ({ kind: 'assigned', revision: '1-26-0' }) })];
const revisions = new Map([['stable', { name: 'stable', proxyImage: 'proxyv2:1.25.2', retired: false }]]);
const versions = proxyVersions({ revisions });

/** The warnings about an object whose file is beside that of a Deployment. */
function warnings(manifest: string, labels = 'app: shop, istio.io/rev: 1-25-2', by = mutators) {
  const deployment = `apiVersion: apps/v1
kind: Deployment
metadata: {name: shop, namespace: shop}
spec:
  template:
    metadata: {labels: {${labels}}}
    spec: {containers: []}
`;
  const streams = [manifest, deployment].map((text) => {
    const source = byteText(text);
    return { source, result: mutateStream(source, { mutators: by }) };
  });
  return lostPods(streams, { kinds: [], versions }).flat();
}

function object(type: string, spec: string, namespace = 'shop'): string {
  const [apiVersion, kind] = type.split(' ');
  return `apiVersion: ${apiVersion}\nkind: ${kind}\nmetadata: {name: x, namespace: ${namespace}}\nspec: ${spec}\n`;
}

const pinned = 'app: shop, istio.io/rev: 1-25-2';
const matching = `{matchLabels: {${pinned}}}`;
const term = `{labelSelector: ${matching}, topologyKey: zone}`;
const otherPod = (spec: string) => object('v1 Pod', `{${spec}, containers: []}`);

const losing: readonly (readonly [what: string, text: string, path: string])[] = [
  ['a Service', object('v1 Service', `{selector: {${pinned}}}`), 'spec.selector'],
  [
    'a Service whose selector is an alias of another item of a List',
    `apiVersion: v1
kind: List
items:
- {apiVersion: v1, kind: ConfigMap, metadata: {name: c, labels: &labels {${pinned}}}}
- {apiVersion: v1, kind: Service, metadata: {name: x, namespace: shop}, spec: {selector: *labels}}
`,
    'spec.selector',
  ],
  ['a Service with an unset value', object('v1 Service', `{selector: {${pinned}, track: null}}`), 'spec.selector'],
  [
    'a Service in JSON',
    JSON.stringify({
      apiVersion: 'v1',
      kind: 'Service',
      metadata: { name: 'x', namespace: 'shop' },
      spec: { selector: { 'istio.io/rev': '1-25-2' } },
    }),
    'spec.selector',
  ],
  ...['\\/', '\\u002f'].map(
    (slash) =>
      [
        `a slash as ${slash}`,
        object('v1 Service', `{selector: {"istio.io${slash}rev": 1-25-2}}`),
        'spec.selector',
      ] as const,
  ),
  [
    'an exception of Calico for a prefix',
    object('projectcalico.org/v3 NetworkPolicy', `{notSelector: "istio.io/rev starts with '1-26'"}`),
    'spec.notSelector',
  ],
  [
    'an exception of Calico',
    object('projectcalico.org/v3 NetworkPolicy', `{ingress: [{source: {notSelector: 'istio.io/rev == "1-26-0"'}}]}`),
    'spec.ingress.0.source.notSelector',
  ],
  ...['statefulset.kubernetes.io/pod-name', 'pod-template-hash', 'service.istio.io/canonical-name'].map(
    (key) =>
      [`a Service with ${key}`, object('v1 Service', `{selector: {${key}: a, ${pinned}}}`), 'spec.selector'] as const,
  ),
  ...["starts with '1-25'", "ends with '-2'", "contains '25'"].map(
    (condition) =>
      [
        `Calico's ${condition}`,
        object('projectcalico.org/v3 NetworkPolicy', `{selector: "istio.io/rev ${condition}"}`),
        'spec.selector',
      ] as const,
  ),
  ['a budget', object('policy/v1 PodDisruptionBudget', `{selector: ${matching}}`), 'spec.selector'],
  ['a NetworkPolicy', object('networking.k8s.io/v1 NetworkPolicy', `{podSelector: ${matching}}`), 'spec.podSelector'],
  [
    'a peer of a NetworkPolicy elsewhere',
    object(
      'networking.k8s.io/v1 NetworkPolicy',
      `{ingress: [{from: [{namespaceSelector: {}, podSelector: ${matching}}]}]}`,
      'bank',
    ),
    'spec.ingress.0.from.0.podSelector',
  ],
  [
    'an expression',
    object(
      'policy/v1 PodDisruptionBudget',
      '{selector: {matchExpressions: [{key: istio.io/rev, operator: In, values: [1-25-2]}]}}',
    ),
    'spec.selector',
  ],
  [
    'topology spread',
    otherPod(`topologySpreadConstraints: [${term}]`),
    'spec.topologySpreadConstraints.0.labelSelector',
  ],
  [
    'affinity',
    otherPod(`affinity: {podAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [${term}]}}`),
    'spec.affinity.podAffinity.requiredDuringSchedulingIgnoredDuringExecution.0.labelSelector',
  ],
  [
    'a Sidecar',
    object('networking.istio.io/v1 Sidecar', `{workloadSelector: {labels: {${pinned}}}}`),
    'spec.workloadSelector',
  ],
  [
    'a policy of the whole mesh',
    object('security.istio.io/v1 AuthorizationPolicy', `{selector: ${matching}}`, 'istio-system'),
    'spec.selector',
  ],
  ['a Gateway elsewhere', object('networking.istio.io/v1 Gateway', `{selector: {${pinned}}}`, 'edge'), 'spec.selector'],
  [
    'a subset',
    object('networking.istio.io/v1 DestinationRule', `{subsets: [{name: a, labels: {${pinned}}}]}`),
    'spec.subsets.0.labels',
  ],
  ['a PodMonitor', object('monitoring.coreos.com/v1 PodMonitor', `{selector: ${matching}}`), 'spec.selector'],
  [
    'labels that an alias makes a selector',
    `apiVersion: v1\nkind: Service\nmetadata: {name: x, namespace: shop, labels: &l {${pinned}}}\nspec: {selector: *l}\n`,
    'spec.selector',
  ],
];
for (const [what, text, path] of losing) {
  test(`a selector that loses its pods is reported: ${what}`, () => {
    const [found, ...more] = warnings(text);
    assert.deepEqual(
      [found?.severity, found?.code, found?.name, more.length],
      ['warning', 'selector-loses-pods', 'x', 0],
    );
    assert.ok(
      found?.message.startsWith(`${path} contains istio.io/rev and will not select the pods of Deployment/shop/shop`),
      found?.message,
    );
    assert.match(found?.hint ?? '', /remove istio.io\/rev from this selector/);
  });
}

for (const [operator, values, expected] of [
  ['NotIn', '1-25-2', ['selector-gains-pods']],
  ['NotIn', '1-25-2, 1-26-0', []],
  ['NotIn', '1-24-0', []],
  ['In', '1-26-0', []],
] as const)
  test(`a policy that starts to select the pods is reported only if it excludes the old revision: ${operator} ${values}`, () => {
    const selector = `{matchExpressions: [{key: istio.io/rev, operator: ${operator}, values: [${values}]}]}`;
    const found = warnings(object('networking.k8s.io/v1 NetworkPolicy', `{podSelector: ${selector}}`));
    assert.deepEqual(
      found.map(({ code }) => code),
      expected,
    );
  });

const bound = (type: string, { labels = 'istio.io/rev: 1-25-2', namespace = 'shop', spec = '{}' } = {}) =>
  object(type, spec, `${namespace}, labels: {${labels}}`);
const applying: readonly (readonly [what: string, text: string, isLost: boolean])[] = [
  ['a policy', bound('security.istio.io/v1 AuthorizationPolicy'), true],
  [
    'a policy for these pods',
    bound('security.istio.io/v1 PeerAuthentication', { spec: '{selector: {matchLabels: {app: shop}}}' }),
    true,
  ],
  [
    'a policy for other pods',
    bound('security.istio.io/v1 PeerAuthentication', { spec: '{selector: {matchLabels: {app: x}}}' }),
    false,
  ],
  [
    'a Sidecar for other pods',
    bound('networking.istio.io/v1 Sidecar', { spec: '{workloadSelector: {labels: {app: x}}}' }),
    false,
  ],
  ['a policy elsewhere', bound('security.istio.io/v1 AuthorizationPolicy', { namespace: 'bank' }), false],
  [
    'a policy of the whole mesh',
    bound('security.istio.io/v1 AuthorizationPolicy', { namespace: 'istio-system' }),
    true,
  ],
  ['a route elsewhere', bound('networking.istio.io/v1 VirtualService', { namespace: 'bank' }), true],
  ...(['[.]', '[., db]', '[shop]', "['*']", '[]'] as const).map((exportTo, i) => {
    const spec = `{exportTo: ${exportTo}}`;
    const text = bound('networking.istio.io/v1 VirtualService', { namespace: 'bank', spec });
    return [`a route elsewhere with ${spec}`, text, i > 1] as const;
  }),
  ['a private route', bound('networking.istio.io/v1 VirtualService', { spec: '{exportTo: [.]}' }), true],
  [
    'a private DestinationRule elsewhere',
    bound('networking.istio.io/v1 DestinationRule', { namespace: 'bank', spec: '{exportTo: [.]}' }),
    false,
  ],
  ['a Gateway of other pods', bound('networking.istio.io/v1 Gateway', { spec: '{selector: {app: x}}' }), false],
  [
    'a Gateway of these pods, elsewhere',
    bound('networking.istio.io/v1 Gateway', { namespace: 'bank', spec: '{selector: {app: shop}}' }),
    true,
  ],
  ['an HTTPRoute', bound('gateway.networking.k8s.io/v1 HTTPRoute'), true],
  ['a Gateway with a workload of its own', bound('gateway.networking.k8s.io/v1 Gateway'), false],
  ['the new revision', bound('security.istio.io/v1 AuthorizationPolicy', { labels: 'istio.io/rev: 1-26-0' }), false],
  [
    'a revision that the pods did not have',
    bound('security.istio.io/v1 AuthorizationPolicy', { labels: 'istio.io/rev: 1-24-5' }),
    false,
  ],
  ['no label', bound('security.istio.io/v1 AuthorizationPolicy', { labels: '' }), false],
];
for (const [what, text, isLost] of applying) {
  test(`configuration for one revision ${isLost ? 'is reported' : 'is not reported'}: ${what}`, () =>
    assert.deepEqual(
      warnings(text).map(({ code }) => code),
      isLost ? ['config-loses-pods'] : [],
    ));
}

test('a copy of the configuration for the new revision replaces it', () => {
  const [old, copy] = ['1-25-2', '1-26-0'].map((revision) =>
    bound('networking.istio.io/v1alpha3 EnvoyFilter', { labels: `istio.io/rev: ${revision}` }),
  );
  assert.equal(warnings(`${old}`).length, 1);
  assert.deepEqual(warnings(`${old}---\n${copy}`), []);
});

test('a copy counts also if it selects by a label that the injector adds', () => {
  const spec = '{selector: {matchLabels: {service.istio.io/canonical-name: shop}}}';
  const [old, copy] = ['1-25-2', '1-26-0'].map((revision) =>
    bound('security.istio.io/v1 AuthorizationPolicy', { labels: `istio.io/rev: ${revision}`, spec }),
  );
  assert.deepEqual([warnings(`${old}`).length, warnings(`${old}---\n${copy}`).length], [1, 0]);
});

const keeping: readonly (readonly [what: string, text: string])[] = [
  ['the new revision', object('v1 Service', '{selector: {app: shop, istio.io/rev: 1-26-0}}')],
  ['other pods', object('v1 Service', '{selector: {app: bank, istio.io/rev: 1-25-2}}')],
  ['another namespace', object('v1 Service', `{selector: {${pinned}}}`, 'bank')],
  [
    'a selector of namespaces',
    object('networking.k8s.io/v1 NetworkPolicy', `{ingress: [{from: [{namespaceSelector: ${matching}}]}]}`),
  ],
  [
    'the selector of a webhook',
    object('admissionregistration.k8s.io/v1 MutatingWebhookConfiguration', `{objectSelector: ${matching}}`),
  ],
  ['only a label', `apiVersion: v1\nkind: Service\nmetadata: {name: x, namespace: shop, labels: {${pinned}}}\n`],
];
for (const [what, text] of keeping) {
  test(`no warning: ${what}`, () => assert.deepEqual(warnings(text), []));
}

for (const [from, count] of [
  ['shop', 1],
  ['db', 0],
] as const)
  test(`a NetworkPolicy that admits pods of the namespace ${from} gives ${count} warnings`, () => {
    const peer = `{namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: ${from}}}, podSelector: ${matching}}`;
    const policy = object('networking.k8s.io/v1 NetworkPolicy', `{ingress: [{from: [${peer}]}]}`, 'bank');
    assert.equal(warnings(policy).length, count);
  });

test('pods without the label have had the one of their injector', () => {
  assert.equal(warnings(object('v1 Service', `{selector: {${pinned}}}`), 'app: shop').length, 1);
  assert.equal(warnings(object('v1 Service', `{selector: {${pinned}}}`), 'app: shop, istio.io/rev: 1-26-0').length, 0);
});

test('the selector of another workload loses no pods, because it selects only its own', () => {
  const other = object('apps/v1 Deployment', `{selector: {matchLabels: {istio.io/rev: 1-25-2}}, template: {}}`);
  assert.deepEqual(warnings(other), []);
});

const patches = (...patterns: readonly string[]) =>
  patterns.map((pattern) => `{applyTo: HTTP_FILTER, match: {proxy: {proxyVersion: '${pattern}'}}}`).join(', ');
const filter = (patterns: readonly string[], { namespace = 'shop', labels = 'app: shop' } = {}) =>
  object(
    'networking.istio.io/v1alpha3 EnvoyFilter',
    `{workloadSelector: {labels: {${labels}}}, configPatches: [${patches(...patterns)}]}`,
    namespace,
  );
const namedFilter = (pattern: string, name: string) =>
  filter([pattern]).replace('applyTo:', `patch: {value: {name: ${name}}}, applyTo:`);
const filters: readonly (readonly [what: string, text: string, isLost: boolean])[] = [
  ['the old version', filter(['^1\\.25.*']), true],
  ['the old version twice', filter(['^1\\.25.*', '1.25']), true],
  ['the old version, in the whole mesh', filter(['^1\\.25.*'], { namespace: 'istio-system' }), true],
  ['the old version, beside a patch for both', filter(['^1\\.25.*', '^1\\.2[56].*']), true],
  [
    'the old version in its metadata',
    filter(['']).replace("proxyVersion: ''", 'metadata: {ISTIO_VERSION: 1.25.2}'),
    true,
  ],
  ['each version, with other filters', `${namedFilter('1.25', 'auth')}---\n${namedFilter('1.26', 'lua')}`, true],
  [
    'each version, with one filter',
    `${namedFilter('1.25', 'envoy.lua')}---\n${namedFilter('1.26', 'envoy.filters.http.lua')}`,
    false,
  ],
  ['both versions', filter(['^1\\.2[56].*']), false],
  ['each version', filter(['^1\\.25.*', '^1\\.26.*']), false],
  ['each version, in two objects', `${filter(['^1\\.25.*'])}---\n${filter(['^1\\.26.*'])}`, false],
  ['a version that the pods did not have', filter(['^1\\.20.*']), false],
  ['other pods', filter(['^1\\.25.*'], { labels: 'app: bank' }), false],
  ['another namespace', filter(['^1\\.25.*'], { namespace: 'bank' }), false],
];
for (const [what, text, isLost] of filters)
  test(`an EnvoyFilter for ${what} ${isLost ? 'is reported' : 'is not reported'}`, () => {
    for (const old of ['1-25-2', 'stable'])
      assert.deepEqual(
        warnings(text, `app: shop, istio.io/rev: ${old}`).map(({ code }) => code),
        isLost ? ['config-loses-pods'] : [],
      );
  });

test('without the old label, each patch of an EnvoyFilter needs its own replacement', () => {
  const count = (...patterns: string[]) => warnings(filter(patterns), 'app: shop').length;
  for (const old of ['^1\\.25.*', '1.25.2', '^1\\.2[3-5]', '^1\\.(24|25)'])
    assert.deepEqual([count(old, '^1\\.2[4-9]'), count(old, old, '1.26'), count(old, '1.26')], [1, 1, 0], old);
  for (const other of ['1.18', '1.27']) assert.equal(count(other, other, '1.26'), 0, other);
});

test('if the new version is unknown, the warning says what to check', () => {
  const to = [revisionLabel({ revisionOf: () => ({ kind: 'assigned', revision: 'next' }) })];
  const found = warnings(filter(['^1\\.25.*', '1.25']), 'app: shop, istio.io/rev: stable', to);
  assert.equal(found.length, 1);
  assert.match(found[0]?.message ?? '', /version matches \^1\\\.25\.\*: check whether this includes next/);
});

test('other configuration for the new revision does not hide the one without a copy', () => {
  const named = (name: string, text: string) => text.replace(/\bname: [\w-]+/, `name: ${name}`);
  const lost = (...texts: string[]) =>
    warnings(texts.join('---\n')).map((each) => /login|stats/.exec(JSON.stringify(each))?.[0]);
  const patch = (name: string, version: string) => named(name, filter([version]));
  const policy = (name: string, revision: string) =>
    named(name, bound('security.istio.io/v1 AuthorizationPolicy', { labels: `istio.io/rev: ${revision}` }));
  assert.deepEqual(lost(patch('login', '1.25'), patch('stats', '1.2[56]')), ['login']);
  assert.deepEqual(lost(patch('login', '^1.25'), patch('stats-25', '1.25'), patch('stats-26', '1.26')), ['login']);
  assert.deepEqual(lost(policy('login', '1-25-2'), policy('stats', '1-25-2'), policy('stats-26', '1-26-0')), ['login']);
  assert.deepEqual(lost(policy('login', '1-25-2'), policy('renamed', '1-26-0')), []);
  const audit = bound('security.istio.io/v1 AuthorizationPolicy', {
    labels: 'istio.io/rev: 1-26-0',
    spec: '{action: AUDIT}',
  });
  assert.deepEqual(lost(policy('login', '1-25-2'), audit), ['login']);
});

const cilium = (labels: string) =>
  object('cilium.io/v2 CiliumNetworkPolicy', `{endpointSelector: {matchLabels: {${labels}}}}`);
const clients: readonly (readonly [what: string, text: string])[] = [
  [
    'a route',
    object('networking.istio.io/v1 VirtualService', `{http: [{match: [{sourceLabels: {${pinned}}}]}]}`, 'bank'),
  ],
  ['a policy of Cilium', object('cilium.io/v2 CiliumNetworkPolicy', `{ingress: [{fromEndpoints: [${matching}]}]}`)],
  ['a policy of Cilium with the source of labels', cilium('"any:app": shop, "k8s:istio.io/rev": 1-25-2')],
  ['a policy of Cilium with a namespace', cilium(`${pinned}, "k8s:io.kubernetes.pod.namespace": shop`)],
  [
    'a Rollout with workloadRef',
    object('argoproj.io/v1alpha1 Rollout', `{selector: ${matching}, workloadRef: {kind: Deployment, name: shop}}`),
  ],
  [
    'a Service without a namespace',
    `apiVersion: v1\nkind: Service\nmetadata: {name: x}\nspec: {selector: {${pinned}}}\n`,
  ],
];
for (const [what, text] of clients)
  test(`${what} that selects the old revision is reported`, () =>
    assert.equal(warnings(text)[0]?.code, 'selector-loses-pods'));

const calico: readonly (readonly [selector: string, loses: boolean])[] = [
  [`istio.io/rev == '1-25-2'`, true],
  [`has(app) && !has(tier) && istio.io/rev in {"1-24-0", "1-25-2"}`, true],
  [`istio.io/rev != '1-26-0'`, true],
  [`istio.io/rev not in {'1-26-0'}`, true],
  [`(app == 'shop' || app == 'db') && istio.io/rev == '1-25-2'`, true],
  [`app == 'db' && istio.io/rev == '1-25-2'`, false],
  [`istio.io/rev == '1-25-2' || istio.io/rev == '1-26-0'`, false],
  ['has(istio.io/rev)', false],
];
for (const [selector, loses] of calico)
  test(`Calico's selector ${selector} ${loses ? 'loses' : 'does not lose'} the pods`, () => {
    const policy = object('projectcalico.org/v3 NetworkPolicy', JSON.stringify({ selector }));
    assert.equal(warnings(policy).length, loses ? 1 : 0);
  });

const istiod = (revision: string): string => `{matchLabels: {app: istiod, istio.io/rev: ${revision}}}`;
const egress = (own: string, ...allowed: readonly string[]): string => {
  const peers = allowed.map((each) => `{namespaceSelector: {}, podSelector: ${istiod(each)}}`);
  return object('networking.k8s.io/v1 NetworkPolicy', `{podSelector: ${own}, egress: [{to: [${peers.join(', ')}]}]}`);
};
for (const [what, text, count] of [
  ['the old one', egress('{}', '1-25-2'), 1],
  ['the old one, in istio-system', egress('{}', '1-25-2').replace('namespace: shop', 'namespace: istio-system'), 0],
  ['the old one, and any', egress('{}', '1-25-2', 'any').replace(', istio.io/rev: any', ''), 0],
  [
    'a denial',
    object(
      'projectcalico.org/v3 NetworkPolicy',
      `{selector: "app == 'shop'", egress: [{action: Deny, destination: {selector: "app == 'istiod' && istio.io/rev == '1-25-2'"}}]}`,
    ),
    0,
  ],
  ['that without a revision', egress('{}', 'x').replace('istio.io/rev: x', 'istio: pilot'), 0],
  ['the old one, without a podSelector', egress('null', '1-25-2'), 1],
  ...['istiod-1-25-2', 'istiod-1-26-0'].flatMap((name, i) => [
    [
      `the Service ${name}, with Calico`,
      object('projectcalico.org/v3 GlobalNetworkPolicy', `{egress: [{destination: {services: {name: ${name}}}}]}`),
      1 - i,
    ] as const,
    [
      `the Service ${name}, in the specs of Cilium`,
      object(
        'cilium.io/v2 CiliumNetworkPolicy',
        `null\nspecs: [{endpointSelector: {}, egress: [{toServices: [{k8sService: {serviceName: ${name}}}]}]}]`,
      ),
      1 - i,
    ] as const,
  ]),
  ...(
    [
      ['namespaces: {}', 1],
      ['namespaces: {matchLabels: {kubernetes.io/metadata.name: cart}}', 0],
      ['pods: {namespaceSelector: {}, podSelector: {matchLabels: {app: cart}}}', 0],
    ] as const
  ).map(([subject, expected]) => {
    const spec = `{subject: {${subject}}, egress: [{action: Allow, to: [{pods: {podSelector: ${istiod('1-25-2')}}}]}]}`;
    return [
      `the old one, for ${subject}`,
      object('policy.networking.k8s.io/v1alpha1 AdminNetworkPolicy', spec),
      expected,
    ] as const;
  }),
  [
    'the old one, with the action Accept',
    object(
      'policy.networking.k8s.io/v1alpha2 ClusterNetworkPolicy',
      `{subject: {namespaces: {}}, egress: [{action: Accept, to: [{pods: {podSelector: ${istiod('1-25-2')}}}]}]}`,
    ),
    1,
  ],
  [
    'the old one, and all of istio-system',
    egress('{}', '1-25-2').replace(
      '[{to: [',
      '[{to: [{namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: istio-system}}}, ',
    ),
    0,
  ],
  [
    'the old one, beside a denial of Cilium',
    object(
      'cilium.io/v2 CiliumNetworkPolicy',
      `{egress: [{toEndpoints: [${istiod('1-25-2')}]}], egressDeny: [{toEndpoints: [{matchLabels: {app: vault}}]}], endpointSelector: {}}`,
    ),
    1,
  ],
  ...(
    [
      ['namespaceSelector: projectcalico.org/name == "legacy", ', 'istiod-1-25-2'],
      ['', 'istiod-remote'],
      ['', 'istiod-revision-tag-prod'],
    ] as const
  ).map(([scope, name]) => {
    const spec = `{${scope}egress: [{destination: {services: {name: ${name}}}}]}`;
    return [`${scope}the Service ${name}`, object('projectcalico.org/v3 GlobalNetworkPolicy', spec), 0] as const;
  }),
  ['both', egress('{}', '1-25-2', '1-26-0'), 0],
  ['both, in two policies', `${egress('{}', '1-25-2')}---\n${egress('{}', '1-26-0')}`, 0],
  ['the old one, for other pods', egress('{matchLabels: {app: cart}}', '1-25-2'), 0],
  [
    'the old one, with Cilium',
    object(
      'cilium.io/v2 CiliumNetworkPolicy',
      `{endpointSelector: {}, egress: [{toEndpoints: [${istiod('1-25-2')}]}]}`,
    ),
    1,
  ],
  [
    'the old one, with Calico',
    object(
      'projectcalico.org/v3 NetworkPolicy',
      `{selector: "app == 'shop'", egress: [{destination: {selector: "app == 'istiod' && istio.io/rev == '1-25-2'"}}]}`,
    ),
    1,
  ],
] as const)
  test(`a policy that allows egress to the istiod of some revisions: ${what}`, () => {
    assert.deepEqual(
      warnings(text).map(({ message }) => message.includes('istiod is unreachable')),
      Array(count).fill(true),
    );
  });

test('`istio: pilot` selects only the istiod without a revision', () => {
  const policy = egress('{}', 'x').replace(istiod('x'), '{matchLabels: {istio: pilot}}');
  assert.equal(warnings(policy, 'istio.io/rev: default').length, 1);
  assert.equal(warnings(policy.replace('istio: pilot', 'app: istiod'), 'istio.io/rev: default').length, 0);
});

test('pods with a revision tag may lose the configuration of any other revision', () => {
  const policy = (revision: string) =>
    bound('security.istio.io/v1 AuthorizationPolicy', { labels: `istio.io/rev: ${revision}` });
  const count = (revision: string, label: string) =>
    warnings(policy(revision), `app: shop, istio.io/rev: ${label}`).length;
  assert.deepEqual([count('1-25-2', 'prod'), count('1-26-0', 'prod'), count('1-25-2', '1-24-5')], [1, 0, 0]);
});

test('a webhook loses pods, unless it belongs to the mesh', () => {
  const head = object('admissionregistration.k8s.io/v1 MutatingWebhookConfiguration', '{}', 'other');
  const count = (name: string) => warnings(`${head}webhooks: [{name: ${name}, objectSelector: ${matching}}]`).length;
  assert.deepEqual(['vault.example.com', 'rev.object.sidecar-injector.istio.io'].map(count), [1, 0]);
});

test('a selector of a cluster-scoped kind applies to all namespaces', () =>
  assert.equal(
    warnings(object('spire.spiffe.io/v1alpha1 ClusterSPIFFEID', `{podSelector: ${matching}}`, 'other')).length,
    1,
  ));
