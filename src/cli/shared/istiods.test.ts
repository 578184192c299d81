import assert from 'node:assert/strict';
import { test } from 'node:test';
import { injectorOf } from '../testing/mesh-objects.ts';
import { nativeSettings, readIstiods, readSidecarKinds, settingsOfRevision } from './istiods.ts';

const digest = `pilot@sha256:${'0'.repeat(64)}`;

for (const [revision, image, mode] of [
  ['1-26-0', digest, 'never'],
  ['1-27-0', digest, 'auto'],
  ['1-27-0', 'pilot:1.26.0', 'never'],
] as const)
  test(`the istiod of ${revision} with the image ${image.slice(0, 12)} injects native sidecars: ${mode}`, () => {
    const metadata = { name: 'istiod', labels: { 'istio.io/rev': revision } };
    const spec = { template: { spec: { containers: [{ name: 'discovery', image }] } } };
    assert.equal(settingsOfRevision([{ metadata, spec }], revision)[0]?.mode, mode);
  });

test('without an istiod in the cluster, the versions of the injectors decide about the kind of sidecar', async () => {
  const injectors = ['1-25-2', '1-27-0'].map(injectorOf);
  const send = ({ path }: { readonly path: string }) =>
    Promise.resolve({ status: 200, body: { items: path.includes('mutatingwebhook') ? injectors : [] } });
  assert.deepEqual(Object.fromEntries(await readSidecarKinds({ send })), { '1-25-2': false, '1-27-0': true });
});

test('fairway.yml gives the version of an istiod whose image and name show none', () => {
  const metadata = { name: 'istiod', labels: { 'istio.io/rev': 'stable' } };
  const istiods = [{ metadata, spec: { template: { spec: { containers: [{ name: 'discovery', image: digest }] } } } }];
  const modes = [undefined, '1.25.2'].map((version) => nativeSettings(istiods, [], () => version)[0]?.mode);
  assert.deepEqual(modes, ['auto', 'never']);
});

test('the kinds of revisions that are all native are read only if they are needed', async () => {
  const injectors = ['1-27-0', '1-28-0'].map(injectorOf);
  const send = ({ path }: { readonly path: string }) =>
    Promise.resolve({ status: 200, body: { items: path.includes('mutatingwebhook') ? injectors : [] } });
  assert.equal((await readSidecarKinds({ send })).size, 0);
  assert.equal((await readSidecarKinds({ send }, undefined, true)).get('1-28-0'), true);
});

test("Fairway's injector gives native sidecars also to a revision whose istiod does not", async () => {
  const own = injectorOf('1-26-0') as { metadata: object };
  const metadata = { name: 'istio-fairway-inject-1-26-0', labels: { 'fairway.dev/revision': '1-26-0' } };
  const injectors = [injectorOf('1-25-2'), { ...own, metadata }];
  const send = ({ path }: { readonly path: string }) =>
    Promise.resolve({ status: 200, body: { items: path.includes('mutatingwebhook') ? injectors : [] } });
  assert.deepEqual(Object.fromEntries(await readSidecarKinds({ send })), { '1-25-2': false, '1-26-0': true });
});

test("a tenant's Deployment with the label of istiod is left out, but not one beside another injector", async () => {
  const webhooks = [
    { name: 'rev.namespace.sidecar-injector.istio.io', clientConfig: { service: { namespace: 'mesh' } } },
  ];
  const istiods = ['tenant', 'istio-system', 'mesh'].map((namespace) => ({ metadata: { name: 'istiod', namespace } }));
  const items = (path: string) =>
    path.includes('mutatingwebhook') ? [{ metadata: { name: 'a' }, webhooks }] : istiods;
  const send = async ({ path }: { readonly path: string }) => ({ status: 200, body: { items: items(path) } });
  assert.deepEqual(await readIstiods({ send }), istiods.slice(1));
});
