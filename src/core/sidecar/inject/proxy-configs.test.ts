import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseInjector } from './config.ts';
import { defaultConfigText, defaultValuesText } from './default-template.ts';
import { indexProxyConfigs, proxyConfigResource } from './proxy-configs.ts';
import { injectReview } from './review.ts';

const config = parseInjector({
  config: defaultConfigText(),
  values: defaultValuesText({
    image: 'example.test/proxy:2',
    discovery: 'istiod.istio-system.svc:15012',
    revision: 'b-2',
  }),
  mesh: 'defaultConfig: {proxyMetadata: {FROM: mesh, MESH: "1"}}',
});

const resource = (namespace: string, spec: object, metadata: object = {}) =>
  proxyConfigResource({ metadata: { namespace, name: 'a', ...metadata }, spec });
const says = (from: string) => ({ environmentVariables: { FROM: from } });
const labelled = (from: string) => ({ ...says(from), selector: { matchLabels: { app: 'web' } } });
const annotation = { 'proxy.istio.io/config': 'proxyMetadata: {FROM: annotation}' };

const rows: readonly (readonly [
  name: string,
  resources: readonly ReturnType<typeof resource>[],
  annotated: boolean,
  from: string,
])[] = [
  ['no resources', [], false, 'mesh'],
  [
    'the pod’s namespace overrides the root namespace',
    [resource('istio-system', says('root')), resource('shop', says('own'))],
    false,
    'own',
  ],
  ['the root namespace applies to all', [resource('istio-system', says('root'))], false, 'root'],
  ['another namespace does not apply', [resource('other', says('other'))], false, 'mesh'],
  ['the annotation overrides the namespace', [resource('shop', says('own'))], true, 'annotation'],
  ['a workload selector overrides the annotation', [resource('shop', labelled('workload'))], true, 'workload'],
  [
    'a workload selector in the root namespace does not apply to other namespaces',
    [resource('istio-system', labelled('root'))],
    false,
    'mesh',
  ],
  ['a selector without labels selects nothing', [resource('shop', { ...says('own'), selector: {} })], false, 'mesh'],
  [
    'the oldest resource is used',
    [
      resource('shop', says('young'), { creationTimestamp: '2026-02-01T00:00:00Z' }),
      resource('shop', says('old'), { name: 'b', creationTimestamp: '2026-01-01T00:00:00Z' }),
    ],
    false,
    'old',
  ],
  [
    'of equal age, the first by name is used',
    [resource('shop', says('b'), { name: 'b' }), resource('shop', says('a'))],
    false,
    'a',
  ],
  [
    'a resource for another revision does not apply',
    [resource('shop', says('own'), { labels: { 'istio.io/rev': 'a-1' } })],
    false,
    'mesh',
  ],
  [
    'a resource for the pod’s revision applies',
    [resource('shop', says('own'), { labels: { 'istio.io/rev': 'b-2' } })],
    false,
    'own',
  ],
  [
    'fields with wrong types are ignored',
    [resource('shop', { concurrency: 'x', image: 1, environmentVariables: { FROM: 2 } })],
    false,
    'mesh',
  ],
];
for (const [name, resources, annotated, from] of rows)
  test(`ProxyConfig: ${name}`, () => {
    const env = proxyEnv(resources, annotated ? annotation : {});
    assert.equal(env['FROM'], from);
    assert.equal(env['MESH'], '1');
  });

test('PROXY_CONFIG contains concurrency and image', () => {
  const env = proxyEnv([resource('shop', { concurrency: 0, image: { imageType: 'debug' } })], {});
  assert.match(env['PROXY_CONFIG'] ?? '', /"concurrency":0/);
  assert.match(env['PROXY_CONFIG'] ?? '', /"imageType":"debug"/);
});

function reviewWith(resources: readonly ReturnType<typeof resource>[], annotations: Record<string, string>) {
  const object = {
    metadata: { name: 'web', labels: { app: 'web' }, annotations },
    spec: { containers: [{ name: 'app', image: 'example.test/app:1' }] },
  };
  return injectReview(
    { object, namespace: 'shop' },
    {
      config,
      revision: 'b-2',
      nativeSidecars: true,
      proxyEnv: {},
      compat: 'fairway',
      proxyConfigs: indexProxyConfigs(resources.filter((each) => each !== undefined)),
    },
  );
}

/** The environment of the injected proxy. */
function proxyEnv(
  resources: readonly ReturnType<typeof resource>[],
  annotations: Record<string, string>,
): Record<string, string> {
  const result = reviewWith(resources, annotations);
  assert.equal(result.kind, 'injected');
  const text = JSON.stringify(result.kind === 'injected' ? result.patch : []);
  const found = [...text.matchAll(/\{"name":"(FROM|MESH|PROXY_CONFIG)","value":("(?:[^"\\]|\\.)*")\}/g)];
  return Object.fromEntries(found.map(([, key = '', value = '""']) => [key, JSON.parse(value) as string]));
}

const variables = (count: number) => Object.fromEntries(Array.from({ length: count }, (_, i) => [`V${i}`, '']));
const large = { environmentVariables: variables(2000) };
for (const [name, namespace, spec, kind] of [
  ['500 variables are injected', 'shop', { environmentVariables: variables(500) }, 'injected'],
  ['a large one rejects the pods of its namespace', 'shop', large, 'rejected'],
  ['a large one rejects the pods that it selects', 'shop', { ...labelled(''), ...large }, 'rejected'],
  ['a large one leaves other pods alone', 'shop', { ...large, selector: { matchLabels: { a: 'b' } } }, 'injected'],
  ['a large one leaves other namespaces alone', 'other', large, 'injected'],
  ['a large selector counts for all pods', 'shop', { selector: { matchLabels: variables(2000) } }, 'rejected'],
] as const)
  test(`ProxyConfig: ${name}`, () => {
    const read = resource(namespace, spec);
    assert.equal(reviewWith([read], {}).kind, kind);
    assert.ok(JSON.stringify(read).length < 10_000);
  });
