import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { JsonValue } from '../../std/json.ts';
import { defaultConfigText, defaultValuesText, injectReview, type JsonObject, parseInjector } from './index.ts';
import { strategicMerge } from './merge.ts';
import { diff } from './patch.ts';
import { wholePod } from './schema/schema.ts';
import { checkRenderedSize } from './size.ts';

const image = 'registry.example/proxy:1.25.2';
const context = {
  config: parseInjector({
    config: defaultConfigText(),
    values: defaultValuesText({ image, discovery: 'istiod.istio-system.svc:15012', revision: 'r' }),
    mesh: '',
  }),
  revision: 'r',
  nativeSidecars: true,
  proxyEnv: {},
  compat: 'fairway',
} as const;

interface Pod {
  readonly annotations?: JsonObject;
  readonly labels?: JsonObject;
  readonly containers?: readonly JsonObject[];
}

function resultOf({ annotations = {}, labels = {}, containers = [{ name: 'app' }] }: Pod): string {
  const object = { metadata: { name: 'p', annotations, labels }, spec: { containers: [...containers] } };
  const result = injectReview({ object, namespace: 'shop' }, context);
  return result.kind === 'rejected' ? result.message : result.kind;
}

const many = <T extends JsonValue>(count: number, item: (index: number) => T): T[] =>
  Array.from({ length: count }, (_, index) => item(index));
const config = (value: JsonValue): JsonObject => ({ 'proxy.istio.io/config': JSON.stringify(value) });
const templates = (count: number): JsonObject => ({
  'inject.istio.io/templates': many(count, () => 'sidecar').join(','),
});
const short = { name: 'a', value: '<'.repeat(63) };
const deep = `${'{"a":'.repeat(5000)}1${'}'.repeat(5000)}`;

const tooLarge = /^the pod is too large: it has \d+ fields, and at most \d+ can be injected with \d+ templates?$/;
const rows: readonly (readonly [what: string, pod: Pod, expected: RegExp])[] = [
  [
    'a large real pod',
    { containers: many(20, (i) => ({ name: `c${i}`, env: many(50, (j) => ({ name: `e${j}`, value: 'x' })) })) },
    /^injected$/,
  ],
  [
    'a variable of 100 KB',
    { containers: [{ name: 'app', env: [{ name: 'A', value: 'x'.repeat(100_000) }] }] },
    /^injected$/,
  ],
  [
    'an annotation of another program with 200 KB',
    { annotations: { 'example.com/a': 'x'.repeat(200_000) } },
    /^injected$/,
  ],
  [
    'lists of volumes and mounts for the proxy',
    {
      annotations: {
        'sidecar.istio.io/userVolume': JSON.stringify(many(2, (i) => ({ name: `v${i}`, emptyDir: {} }))),
        'sidecar.istio.io/userVolumeMount': JSON.stringify(many(2, (i) => ({ name: `v${i}`, mountPath: `/v${i}` }))),
      },
    },
    /^injected$/,
  ],
  ['some keys that are numbers', { annotations: Object.fromEntries(many(50, (i) => [String(i), 'x'])) }, /^injected$/],
  [
    'many maps with numbers as keys',
    { containers: many(300, (i) => ({ name: `c${i}`, resources: { limits: { 1023: '1', 2575: '1' } } })) },
    tooLarge,
  ],
  [
    'many escaped numbers as keys in an annotation',
    { annotations: { 'sidecar.istio.io/userVolume': `[${'{"\\u0031023" : 0},'.repeat(400)}{}]` } },
    tooLarge,
  ],
  ['some templates', { annotations: templates(5) }, /^injected$/],
  ['100,000 containers', { containers: many(100_000, () => ({ name: 'c', image: 'x' })) }, tooLarge],
  ['400 containers', { containers: many(400, (i) => ({ name: `c${i}` })) }, /^injected$/],
  [
    '4000 containers',
    { containers: many(4000, (i) => ({ name: `c${i}` })) },
    /it has 4000 containers, and at most 500/,
  ],
  ['containers with one name', { containers: many(200, () => ({ name: 'a' })) }, /^200 containers have the name "a"$/],
  ...['ISTIO_KUBE_APP_PROBERS', 'ISTIO_PROMETHEUS_ANNOTATIONS'].map((name): (typeof rows)[number] => [
    `a long ${name}`,
    { containers: [{ name: 'istio-proxy', env: [{ name, value: '{},'.repeat(40_000) }] }] },
    tooLarge,
  ]),
  ['a long name', { containers: [{ name: 'x'.repeat(100_000) }] }, /^the name of a container has more than 253/],
  ['a long image', { containers: [{ name: 'istio-proxy', image: 'x'.repeat(100_000) }] }, /^the image of a container/],
  [
    'a long image in an annotation',
    { annotations: { 'sidecar.istio.io/proxyImage': `a/${'x'.repeat(9000)}` } },
    /^the image of a container/,
  ],
  ['50,000 ports', { containers: [{ name: 'app', ports: many(50_000, (i) => ({ containerPort: i })) }] }, tooLarge],
  ['6000 empty ports', { containers: [{ name: 'app', ports: many(6000, () => ({})) }] }, tooLarge],
  ['a key of 1 MB', { annotations: { ['x'.repeat(1_000_000)]: '' } }, tooLarge],
  ...['prometheus_istio_io_scrape_targets', 'prometheus.io/path', 'fairway.dev/proxy-lifecycle'].map(
    (key) => [`a long ${key}`, { annotations: { [key]: '1,'.repeat(100_000) } }, tooLarge] as const,
  ),
  [
    'many targets for Prometheus',
    { annotations: { 'prometheus.istio.io/scrape-targets': '1,'.repeat(20_000) } },
    /ISTIO_PROMETHEUS_ANNOTATIONS can have 131000$/,
  ],
  ['1000 templates', { annotations: templates(1000) }, tooLarge],
  [
    '100,000 variables of the proxy',
    { annotations: config({ proxyMetadata: Object.fromEntries(many(100_000, (i) => [`k${i}`, ''])) }) },
    tooLarge,
  ],
  ['a label of 1 MB', { labels: { app: 'x'.repeat(1_000_000) } }, tooLarge],
  [
    'a probe whose header grows in JSON',
    {
      containers: [
        {
          name: 'app',
          livenessProbe: { httpGet: { port: 1, httpHeaders: [{ name: 'a', value: '<'.repeat(900_000) }] } },
        },
      ],
    },
    tooLarge,
  ],
  [
    'many short headers of a probe',
    { containers: [{ name: 'app', livenessProbe: { httpGet: { port: 1, httpHeaders: many(4000, () => short) } } }] },
    /^the probes and hooks are too large: as JSON they have \d+ bytes, and ISTIO_KUBE_APP_PROBERS can have 131000$/,
  ],
  [
    'many short variables of an own proxy',
    { containers: [{ name: 'istio-proxy', env: many(1000, (i) => ({ ...short, name: `e${i}` })) }] },
    /^the pod's own proxy containers are too large: .* proxy.istio.io\/overrides can have 262144$/,
  ],
  ['a name of backslashes', { containers: [{ name: '\\'.repeat(500_000) }] }, /has 15\d{3} fields/],
  ['a label of control characters', { labels: { app: '\x01'.repeat(200_000) } }, tooLarge],
  [
    'a quantity of 100,000 digits',
    { containers: [{ name: 'app', resources: { limits: { cpu: '1'.repeat(100_000) } } }] },
    /quantity/,
  ],
  [
    'a few aliases',
    { annotations: { 'proxy.istio.io/config': 'proxyMetadata: \n  A: &s text\n  B: *s' } },
    /^injected$/,
  ],
  [
    'many aliases of a long text',
    { annotations: { 'proxy.istio.io/config': `x: &s ${'x'.repeat(9000)}\ny: [${'*s,'.repeat(100)}]` } },
    /aliases repeat more than 50000 characters/,
  ],
  [
    'a text that a template makes into many fields',
    { annotations: { 'sidecar.istio.io/userVolume': JSON.stringify(many(6000, () => ({}))) } },
    tooLarge,
  ],
  [
    'a deep annotation',
    { annotations: { 'sidecar.istio.io/userVolume': deep } },
    /userVolume has more than 100 levels/,
  ],
];
for (const [what, pod, expected] of rows)
  test(`the size of a pod: ${what}`, () => assert.match(resultOf(pod), expected));

test('a patch cannot repeat an item many times', () => {
  const patch = { spec: { volumes: many(650, () => ({ name: 'v' })) } };
  assert.throws(
    () => strategicMerge(wholePod(), { spec: { volumes: [] } }, patch),
    /more than 10 items of volumes have the same name/,
  );
});

test('a short result of a template cannot have thousands of containers', () => {
  const patch = { spec: { initContainers: many(2300, () => ({ name: 'a' })) } };
  assert.throws(() => checkRenderedSize(patch, { length: 30_000, templates: 1 }), /2300 containers/);
});

const keys = Array.from({ length: 1000 }, (_, i) => `k${i}`);

test('a patch does not repeat a long key', () => {
  const long = 'x'.repeat(10_000);
  const patch = diff({ [long]: Object.fromEntries(keys.map((key) => [key, 0])) }, { [long]: {} });
  assert.deepEqual(patch, [{ op: 'replace', path: `/${long}`, value: {} }]);
});

test('nested YAML merges copy a limited number of keys', () => {
  const text = `${'{<<: '.repeat(90)}{${keys.join()}}${'}'.repeat(90)}`;
  assert.match(resultOf({ annotations: { 'proxy.istio.io/config': text } }), /merges and aliases repeat/);
});

test('warnings use the final order of the containers', () => {
  const lifecycle = { postStart: { exec: { command: ['curl', 'localhost:15021/healthz/ready'] } } };
  const object = { metadata: { name: 'p' }, spec: { containers: [{ name: 'app', lifecycle }] } };
  assert.match(JSON.stringify(injectReview({ object }, { ...context, nativeSidecars: false })), /may never start/);
});
