import assert from 'node:assert/strict';
import { test } from 'node:test';
import { listServer } from '../testing/list-server.ts';
import { newDifferenceReader, withDifferences } from './revision-differences.ts';

type Installed = Partial<Record<'mesh' | 'values' | 'env', object>>;

function objectsOf(revision: string, { mesh = {}, values = {}, env = [] }: Installed) {
  const metadata = { name: revision, namespace: 'istio-system', labels: { 'istio.io/rev': revision } };
  const parts = Object.entries({
    istio: { mesh: JSON.stringify(mesh) },
    'istio-sidecar-injector': { values: JSON.stringify(values) },
    backup: { mesh: `trustDomain: ${revision}` },
  });
  const spec = { template: { spec: { containers: [{ name: 'discovery', env }] } } };
  return {
    configMaps: parts.map(([name, data]) => ({ metadata: { ...metadata, name: `${name}-${revision}` }, data })),
    istiod: { metadata, spec },
  };
}

const provider = { mesh: { extensionProviders: [{ name: 'sso' }] } };
const limited = { mesh: { discoverySelectors: [{ matchLabels: { wave: '1' } }] } };
const rows: readonly (readonly [from: Installed, to: Installed, expected: RegExp])[] = [
  [provider, {}, /: meshConfig.extensionProviders\[sso\]$/],
  [{}, provider, /^$/],
  [{}, { mesh: { trustDomain: 'corp' } }, /: meshConfig.trustDomain$/],
  [{}, { mesh: { trustDomain: 'cluster.local', defaultConfig: { discoveryAddress: 'b', proxyMetadata: {} } } }, /^$/],
  [
    { values: { global: { tag: '1', proxy: { excludeIPRanges: '10.0.0.0/8' } } } },
    {},
    /: values.global.proxy.excludeIPRanges$/,
  ],
  [{ env: ['PILOT_HTTP10', 'REVISION'].map((name) => ({ name, value: '1' })) }, {}, /: env.PILOT_HTTP10$/],
  [{}, limited, /^a discovers shop, but b does not/],
  [
    { values: { istio_cni: { enabled: true }, pilot: { cni: { enabled: false } } } },
    { values: { pilot: { cni: { enabled: true } } } },
    /^$/,
  ],
  [
    { mesh: { defaultHttpRetryPolicy: {} } },
    { values: { global: { hub: 'other' } } },
    /RetryPolicy, values.global.hub$/,
  ],
  [{ values: { global: { tag: '1-fairway' } } }, { values: { global: { tag: '2' } } }, /: values.global.tag$/],
  [{}, { mesh: { defaultConfig: { image: { imageType: 'distroless' } } } }, /defaultConfig.image/],
  [limited, limited, /^$/],
  [limited, {}, /^$/],
];

for (const [from, to, expected] of rows)
  test(`the differences from ${JSON.stringify(from)} to ${JSON.stringify(to)}`, async () => {
    const both = [objectsOf('a', from), objectsOf('b', to)];
    const cluster = listServer({
      configmaps: both.flatMap(({ configMaps }) => configMaps),
      deployments: both.map(({ istiod }) => istiod),
      namespaces: [{ metadata: { name: 'shop' } }],
    });
    const changes = ['a', 'a', 'gone'].map((each) => ({ from: each, to: 'b' }));
    const read = newDifferenceReader(cluster);
    const problems = [...(await read(changes)), ...(await read(changes))];
    assert.ok(problems.length <= 1);
    assert.match(problems[0]?.message ?? '', expected);
    const snapshot = await withDifferences(cluster, new Map(['a', 'b'].map((name) => [name, {} as never])));
    assert.equal(snapshot.get('b')?.differsFrom !== undefined, problems.length > 0, 'a snapshot has them too');
  });
