import assert from 'node:assert/strict';
import { test } from 'node:test';
import { proxyVersions } from '../../rollout/fleet/index.ts';
import { type SelectingObject, selectingFindings, selectingOf } from './selecting-findings.ts';

const templates = [{ namespace: 'shop', labels: { app: 'web', 'istio.io/rev': 'a-1' } }];
const rules = { revisionOf: () => 'b-2' };
const versions = proxyVersions(
  undefined,
  new Map([
    ['a-1', 'pilot:1.25.2'],
    ['b-2', 'pilot:1.26.0'],
  ]),
);
const filter = (...patterns: readonly string[]): SelectingObject => {
  const configPatches = patterns.map((proxyVersion) => ({
    applyTo: 'HTTP_FILTER',
    match: { proxy: { proxyVersion } },
  }));
  const metadata = { name: 'x', namespace: 'shop' };
  const object = { apiVersion: 'networking.istio.io/v1alpha3', kind: 'EnvoyFilter', metadata, spec: { configPatches } };
  return object;
};
const service = (selector: object, namespace = 'shop'): SelectingObject =>
  ({ apiVersion: 'v1', kind: 'Service', metadata: { name: 'web', namespace }, spec: { selector } }) as SelectingObject;
const policy = (revision: string): SelectingObject => {
  const metadata = { name: revision, namespace: 'shop', labels: { 'istio.io/rev': revision } };
  return { apiVersion: 'security.istio.io/v1beta1', kind: 'AuthorizationPolicy', metadata };
};
const withSpec = (spec: object): SelectingObject => ({ ...filter(), spec }) as SelectingObject;
const deep = (open: string, close: string): unknown => JSON.parse(`${open.repeat(9000)}1${close.repeat(9000)}`);
const hostileTexts = [deep('[', ']'), { toString: 1 }];

const rows: readonly (readonly [what: string, objects: readonly SelectingObject[], found: readonly string[]])[] = [
  [
    'a Service for the old revision',
    [service({ app: 'web', 'istio.io/rev': 'a-1' })],
    ['selector-loses-pods shop/Service/web'],
  ],
  [
    'a Service for a label that pods get at run time',
    [service({ app: 'web', role: 'primary', 'istio.io/rev': 'a-1' })],
    ['selector-loses-pods shop/Service/web'],
  ],
  ['a Service that names no label of the pods', [service({ role: 'primary', 'istio.io/rev': 'a-1' })], []],
  ['a Service for the current revision', [service({ app: 'web', 'istio.io/rev': 'b-2' })], []],
  ["a Service in Istio's namespace", [service({ app: 'web', 'istio.io/rev': 'a-1' }, 'istio-system')], []],
  ['a Service without the label', [service({ app: 'web' })], []],
  ['a Service of other pods', [service({ app: 'istiod', 'istio.io/rev': 'a-1' })], []],
  ['a Service elsewhere', [service({ app: 'web', 'istio.io/rev': 'a-1' }, 'bank')], []],
  ['a policy for the old revision', [policy('a-1')], ['config-loses-pods shop/AuthorizationPolicy/a-1']],
  ['a patch for the old version', [filter('^1\\.25.*', '1.25')], ['config-loses-pods shop/EnvoyFilter/x']],
  ['patches for each version', [filter('^1\\.25.*', '^1\\.26.*')], []],
  ['thousands of levels', [withSpec({ a: deep('{"a":', '}'), b: deep('[', ']'), sourceLabels: deep('[', ']') })], []],
  [
    'lists and objects instead of texts',
    [
      withSpec({ exportTo: hostileTexts }),
      withSpec({ selector: { matchExpressions: [{ values: hostileTexts }] } }),
      withSpec({ selector: {}, namespaceSelector: { 'kubernetes.io/metadata.name': 'a' }, namespaces: hostileTexts }),
    ],
    [],
  ],
  ['a policy for each revision', [policy('a-1'), policy('b-2')], []],
];
for (const [what, objects, found] of rows)
  test(`selecting: ${what}`, () =>
    assert.deepEqual(
      selectingFindings({ selecting: objects.flatMap(selectingOf), templates, rules, versions }).map(
        ({ code, path }) => `${code} ${path}`,
      ),
      found,
    ));

test('selecting: without rules, the revision in the template is the current one', () => {
  const found = ['a-1', 'b-2'].map(
    (revision) =>
      selectingFindings({
        selecting: selectingOf(service({ 'istio.io/rev': revision })),
        templates,
        rules: undefined,
        versions,
      }).length,
  );
  assert.deepEqual(found, [0, 1]);
});

const pod = (label: string, revision = label) => ({
  namespace: 'shop',
  labels: { app: 'web', 'istio.io/rev': label },
  revision,
});
const forNew = service({ app: 'web', 'istio.io/rev': 'b-2' });
for (const [what, objects, running, count] of [
  ['a Service whose pods have not moved yet', [forNew], [pod('a-1')], 1],
  ['a Service with one pod that has moved', [forNew], [pod('a-1'), pod('b-2')], 0],
  ['a Service without any pods', [forNew], [], 0],
  ['a Service that loses its pods is reported once', [service({ 'istio.io/rev': 'a-1' })], [pod('b-2')], 1],
  ['a policy whose pods have not moved yet', [policy('b-2')], [pod('a-1')], 1],
  ['a policy whose pods have a tag', [policy('b-2')], [pod('stable', 'b-2')], 0],
  ['a policy for each revision', [policy('a-1'), policy('b-2')], [pod('a-1')], 0],
  ['an EnvoyFilter for the next revision', [{ ...filter(), metadata: policy('b-2').metadata }], [pod('a-1')], 0],
  [
    'an object with a selector for each revision is reported once',
    [forNew, service({ 'istio.io/rev': 'a-1' })],
    [pod('a-1')],
    1,
  ],
  ['a patch for the next version', [filter('1.26')], [pod('a-1')], 0],
] as const)
  test(`selecting running pods: ${what}`, () => {
    const selecting = objects.flatMap(selectingOf);
    assert.equal(selectingFindings({ selecting, templates, running, rules, versions }).length, count);
  });

test('configuration follows the revision behind a tag, and a Service follows the tag', () => {
  const selecting = [policy('a-1'), service({ 'istio.io/rev': 'a-1' })].flatMap(selectingOf);
  const found = selectingFindings({
    selecting,
    templates,
    rules: { revisionOf: () => 'stable' },
    versions,
    revisionBehind: () => 'a-1',
  });
  assert.equal(found.map(({ path }) => path).join(), 'shop/Service/web');
});
