import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { JsonObject } from '../../std/json.ts';
import { refusals } from './refusal.ts';
import { rulesOf } from './rules.ts';

const app: JsonObject = { name: 'app', image: 'x' };
const safe: JsonObject = {
  allowPrivilegeEscalation: false,
  runAsNonRoot: true,
  capabilities: { drop: ['ALL'] },
  seccompProfile: { type: 'RuntimeDefault' },
};
const { seccompProfile: _profile, ...withoutProfile } = safe;
const resources = (cpu: string, limit?: string): JsonObject => ({
  resources: { requests: { cpu }, ...(limit === undefined ? {} : { limits: { cpu: limit } }) },
});
const proxy = (more: JsonObject = {}): JsonObject => ({
  name: 'istio-proxy',
  image: 'x',
  securityContext: safe,
  ...more,
});
const init: JsonObject = {
  name: 'istio-init',
  image: 'x',
  securityContext: { runAsUser: 0, capabilities: { drop: ['ALL'], add: ['NET_ADMIN', 'NET_RAW'] } },
};

const rule = (kind: string, spec: JsonObject): JsonObject => ({ kind, metadata: { name: 'r', namespace: 'a' }, spec });
const range = (item: JsonObject, type = 'Container'): JsonObject => rule('LimitRange', { limits: [{ type, ...item }] });
const quota = (hard: JsonObject, more: JsonObject = {}): JsonObject => rule('ResourceQuota', { hard, ...more });
const priority = (operator: string): JsonObject => ({
  scopeSelector: { matchExpressions: [{ scopeName: 'PriorityClass', operator, values: ['high'] }] },
});
const level = (name: string): JsonObject => ({
  kind: 'Namespace',
  metadata: { name: 'a', labels: { 'pod-security.kubernetes.io/enforce': name } },
});

/** rules of the namespace, added containers, other fields of the injected spec, a pattern for each refusal */
type Row = readonly [name: string, rules: readonly JsonObject[], added: JsonObject, expected: readonly RegExp[]];
const rows: readonly Row[] = [
  ['no rules', [], { containers: [app, proxy()] }, []],
  ['a request above its limit', [], { containers: [app, proxy(resources('4', '2'))] }, [/requests 4 of cpu/]],
  ['a negative request', [], { containers: [app, proxy(resources('-1'))] }, [/cpu is negative/]],
  [
    'two ports with one name',
    [],
    { containers: [app, proxy({ ports: [{ name: 'p' }, { name: 'p' }, {}, {}] })] },
    [/ports are called p/],
  ],
  [
    'privileged without escalation',
    [],
    { containers: [app, proxy({ securityContext: { ...safe, privileged: true } })] },
    [/needs allowPrivilegeEscalation/],
  ],
  [
    'an invalid name of a variable',
    [],
    { containers: [app, proxy({ env: [{ name: 'A=B' }] })] },
    [/its variable "A=B"/],
  ],
  ['an invalid container', [], { containers: [app, proxy({ image: '' })] }, [/containers\[1\]\.image: Required value/]],
  ['two containers with one name', [], { containers: [app, proxy(), proxy()] }, [/Duplicate value: "istio-proxy"/]],
  [
    'a merged volume with two types',
    [],
    { containers: [app, proxy()], volumes: [{ name: 'istio-data', emptyDir: {}, secret: {} }] },
    [/volume istio-data has the name of one that the proxy needs/],
  ],
  [
    'two volumes at one path',
    [],
    {
      containers: [
        app,
        proxy({
          volumeMounts: [
            { name: 'a', mountPath: '/x' },
            { name: 'b', mountPath: '/x' },
          ],
        }),
      ],
      volumes: [{ name: 'a' }, { name: 'b' }],
    },
    [/istio-proxy: it mounts two volumes at \/x/],
  ],
  [
    'a LimitRange with a smaller maximum',
    [range({ max: { cpu: '1' } })],
    { containers: [app, proxy(resources('100m', '2'))] },
    [/LimitRange r rejects .*istio-proxy: its limit of cpu is 2, the maximum is 1/],
  ],
  ['a LimitRange sets a missing limit', [range({ max: { cpu: '1' } })], { containers: [app, proxy()] }, []],
  [
    'a LimitRange with a larger minimum',
    [range({ min: { cpu: '200m' } })],
    { containers: [app, proxy(resources('100m'))] },
    [/requests 100m of cpu, the minimum is 200m/],
  ],
  [
    'a LimitRange with a ratio',
    [range({ maxLimitRequestRatio: { cpu: '10' } })],
    { containers: [app, proxy(resources('100m', '2'))] },
    [/limit of cpu is more than 10 times its request/],
  ],
  [
    'a ratio without a limit',
    [range({ maxLimitRequestRatio: { cpu: '2' } })],
    { containers: [app, proxy(resources('100m'))] },
    [/no limit of cpu, which may be at most 2 times its request/],
  ],
  [
    "the pod's own limit counts instead of the sum",
    [range({ max: { cpu: '3' } }, 'Pod'), quota({ 'limits.cpu': '3' })],
    { resources: { limits: { cpu: 3 } }, containers: [{ ...app, ...resources('1', '2') }, proxy(resources('1', '2'))] },
    [],
  ],
  [
    'a LimitRange for whole pods',
    [range({ max: { cpu: '1' }, min: { 'ephemeral-storage': '1' } }, 'Pod')],
    { containers: [{ ...app, ...resources('1', '1') }, proxy(resources('100m', '2'))] },
    [/its limit of cpu is 3, the maximum is 1/],
  ],
  [
    'the minimum for pods also applies to their limit',
    [range({ min: { cpu: '2' } }, 'Pod')],
    { containers: [{ ...app, ...resources('2') }, proxy(resources('100m', '250m'))] },
    [/its limit of cpu is 250m, the minimum is 2/],
  ],
  [
    'the maximum for pods also applies to their request',
    [range({ max: { cpu: '2' } }, 'Pod')],
    { containers: [{ ...app, ...resources('1', '1') }, proxy(resources('4'))] },
    [/it requests 5 of cpu, the maximum is 2/],
  ],
  [
    'empty resources of the pod do not satisfy a quota',
    [quota({ 'limits.cpu': '10' })],
    { resources: { requests: {} }, containers: [app, proxy(resources('100m'))] },
    [/istio-proxy must specify limits.cpu/],
  ],
  [
    'a quota that needs limits',
    [quota({ 'limits.cpu': '10', pods: '4' })],
    { containers: [app, proxy(resources('100m'))] },
    [/ResourceQuota r rejects .*: istio-proxy must specify limits.cpu/],
  ],
  [
    'a quota that is smaller than one pod',
    [quota({ cpu: '50m' })],
    { containers: [app, proxy(resources('100m'))] },
    [/one pod has requests.cpu 100m, the quota is 50m/],
  ],
  [
    'a default limit below the request of the proxy',
    [range({ default: { cpu: '200m' } })],
    { containers: [app, proxy(resources('500m'))] },
    [/istio-proxy requests 500m of cpu, but its limit is 200m/],
  ],
  [
    'defaults of the application count for the pod and for a quota',
    [range({ default: { cpu: '1' } }), range({ max: { cpu: '2' } }, 'Pod'), quota({ 'limits.cpu': '2' })],
    { containers: [app, proxy(resources('100m', '2'))] },
    [/its limit of cpu is 3, the maximum is 2/, /one pod has limits.cpu 3, the quota is 2/],
  ],
  ...(
    [
      [{ scopes: ['NotTerminating'] }, {}, true],
      [{ scopes: ['NotTerminating'] }, { activeDeadlineSeconds: 5 }, false],
      [{ scopes: ['BestEffort'] }, {}, false],
      [{ scopes: ['NotTerminating', 'CrossNamespacePodAffinity'] }, {}, false],
      [priority('In'), { priorityClassName: 'high' }, true],
      [priority('In'), {}, false],
      [priority('NotIn'), {}, true],
      [priority('Exists'), {}, false],
    ] satisfies [JsonObject, JsonObject, boolean][]
  ).map(
    ([scopes, fields, applies]): Row => [
      `a quota with ${JSON.stringify(scopes)} and a pod with ${JSON.stringify(fields)}`,
      [quota({ cpu: '150m' }, scopes)],
      { ...fields, containers: [{ ...app, ...resources('100m') }, proxy(resources('100m'))] },
      applies ? [/one pod has requests.cpu 200m/] : [],
    ],
  ),
  [
    'a quota that applies only because the proxy has resources',
    [quota({ cpu: '10' }, { scopes: ['NotBestEffort'] })],
    { containers: [app, proxy(resources('100m'))] },
    [/: app must specify requests.cpu/],
  ],
  [
    'baseline',
    [level('baseline')],
    { initContainers: [init], containers: [app, proxy()] },
    [/Pod Security baseline .* rejects istio-init: it adds the capabilities NET_ADMIN and NET_RAW; with Istio's CNI/],
  ],
  ['restricted, a proxy without privileges', [level('restricted')], { containers: [app, proxy()] }, []],
  [
    'restricted, a proxy without seccompProfile',
    [level('restricted')],
    { containers: [app, proxy({ securityContext: withoutProfile })] },
    [/rejects istio-proxy: it has no seccompProfile; set global.proxy.seccompProfile/],
  ],
  [
    'restricted, the pod has the seccompProfile',
    [level('restricted')],
    {
      containers: [app, proxy({ securityContext: withoutProfile })],
      securityContext: { seccompProfile: { type: 'RuntimeDefault' } },
    },
    [],
  ],
];
for (const [name, objects, after, expected] of rows)
  test(`refused after the injection: ${name}`, () => {
    const before = { containers: [(after['containers'] as JsonObject[])[0] ?? app] };
    const found = refusals({ before, after }, rulesOf(objects, 'a'));
    assert.equal(found.length, expected.length, found.join('\n'));
    for (const [index, pattern] of expected.entries()) assert.match(found[index] ?? '', pattern);
    const elsewhere = refusals({ before, after }, rulesOf(objects, 'b'));
    assert.equal(elsewhere.length, objects.length === 0 ? expected.length : 0, 'rules of another namespace');
  });

test('problems that the pod had before are not reported', () => {
  const before = { containers: [{ name: 'app', ...resources('2', '1') }] };
  assert.deepEqual(refusals({ before, after: { containers: [proxy(), ...before.containers] } }, rulesOf([], 'a')), []);
});

test('a proxy that replaces an older one is checked too', () => {
  const before = { containers: [app, proxy(resources('100m', '1'))] };
  const after = { containers: [app, proxy({ ...resources('100m', '2'), securityContext: { privileged: true } })] };
  const found = refusals({ before, after }, rulesOf([range({ max: { cpu: '1' } }), level('baseline')], 'a'));
  assert.match(found.join(), /its limit of cpu is 2.*it is privileged/);
});
