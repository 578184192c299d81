import assert from 'node:assert/strict';
import { test } from 'node:test';
import { selectingOf } from '../../core/admission/injectors/index.ts';
import { injectedPod } from '../../core/sidecar/handover/testing/pod.ts';
import { lostObjects } from './lost-objects.ts';

const old = { 'istio.io/rev': 'a-1' };
const named = (apiVersion: string, kind: string, labels = {}) => {
  const metadata = { name: 'x', namespace: 'shop', labels };
  return { apiVersion, kind, metadata };
};
const objects = [
  { ...named('v1', 'Service'), spec: { selector: old } },
  named('security.istio.io/v1', 'AuthorizationPolicy', old),
  {
    ...named('networking.istio.io/v1alpha3', 'EnvoyFilter'),
    spec: { configPatches: [{ match: { proxy: { proxyVersion: '^1\\.25' } } }] },
  },
];
const selecting = objects.flatMap(selectingOf);
const podWith = (labels: Readonly<Record<string, string>>) => ({
  metadata: { name: 'web', labels, annotations: { 'sidecar.istio.io/status': '{"revision":"a-1"}' } },
  spec: { containers: [{ name: 'istio-proxy', image: 'proxyv2:1.25.2' }] },
});

const rows: readonly (readonly [what: string, labels: Readonly<Record<string, string>>, to: string, lost: string[]])[] =
  [
    ['another version', old, '1.26.0', ['AuthorizationPolicy', 'EnvoyFilter', 'Service']],
    ['another revision of the same version', old, '1.25.3', ['AuthorizationPolicy', 'Service']],
    [
      'another version, from a revision tag',
      { 'istio.io/rev': 'prod' },
      '1.26.0',
      ['AuthorizationPolicy', 'EnvoyFilter'],
    ],
  ];
for (const [what, labels, version, lost] of rows)
  test(`a pod that moves to ${what} is lost by ${lost.join(', ')}`, () => {
    const destination = { revision: 'b-2', image: `proxyv2:${version}`, address: '' };
    const found = lostObjects(podWith(labels), destination, { namespace: 'shop', selecting });
    assert.deepEqual(
      found.map(({ path }) => path),
      lost.map((kind) => `shop/${kind}/x`),
    );
  });

const many = (count: number, pattern: (index: number) => string) => Array.from({ length: count }, (_, i) => pattern(i));
const unknown = /check whether/;
const costly: readonly (readonly [what: string, patterns: readonly string[], message: RegExp])[] = [
  ['3000 patches and their copy', many(6000, (i) => (i < 3000 ? '25' : '26')), /^$/],
  ['short repetitions', ['^1\\.25\\.\\d{1,3}$'], /does not apply/],
  ['long repetitions', ['(a|b){1000}'.repeat(90)], unknown],
  ['a large range of characters', ['(?i)[B-\\x{1E942}]'], unknown],
  ['a long pattern', ['a'.repeat(2000)], unknown],
  ['100 patterns', many(100, (i) => `x${i}`), /^$/],
  ['101 patterns', many(101, (i) => `x${i}`), unknown],
];
for (const [what, patterns, message] of costly)
  test(`an EnvoyFilter with ${what} is checked in a short time`, () => {
    const configPatches = patterns.map((proxyVersion) => ({ match: { proxy: { proxyVersion } } }));
    const filter = { ...named('networking.istio.io/v1alpha3', 'EnvoyFilter'), spec: { configPatches } };
    const place = { namespace: 'shop', selecting: selectingOf(filter) };
    const start = process.cpuUsage();
    const found = lostObjects(podWith(old), { revision: 'b-2', image: 'proxyv2:1.26.0' }, place);
    assert.ok(process.cpuUsage(start).user < 2e6);
    assert.match(found.map((each) => each.message).join(), message);
  });

test("the Service of a StatefulSet's pod does not lose another pod", () => {
  const spec = { selector: { ...old, 'statefulset.kubernetes.io/pod-name': 'db-0' } };
  const service = { ...named('v1', 'Service'), spec };
  const place = { namespace: 'shop', selecting: selectingOf(service) };
  assert.deepEqual(lostObjects(podWith(old), { revision: 'b-2', image: 'proxyv2:1.26.0' }, place), []);
});

test('many selectors that gain a pod give few warnings, and hide no selector that loses it', () => {
  const key = 'istio.io/rev';
  const of = (name: string, selector: object) => ({
    kind: 'NetworkPolicy',
    name,
    namespace: 'shop',
    path: [],
    selector,
  });
  const gaining = of('a', { matchExpressions: [{ key, operator: 'NotIn', values: ['old'] }] });
  const all = [...Array(100).fill(gaining), of('b', { matchLabels: { [key]: 'old' } })];
  const found = lostObjects(injectedPod('old'), { revision: 'new', image: '' }, { namespace: 'shop', selecting: all });
  assert.deepEqual([found.length, found.at(-1)?.code], [21, 'selector-loses-pods']);
});

test("another team's objects do not hide those of the pod's namespace, and are counted", () => {
  const selector = { matchLabels: { 'istio.io/rev': 'old' } };
  const of = (namespace: string) => ({ kind: 'DestinationRule', name: 'a', namespace, path: [], selector });
  const all = [...Array(30).fill(of('other')), of('shop'), of('istio-system')];
  const found = lostObjects(injectedPod('old'), { revision: 'new', image: '' }, { namespace: 'shop', selecting: all });
  assert.deepEqual(
    [found.length, found[0]?.path, found[1]?.path],
    [20, 'istio-system/DestinationRule/a', 'shop/DestinationRule/a'],
  );
  assert.match(found.at(-1)?.message ?? '', /\(and 12 more warnings of this kind\)$/);
});
