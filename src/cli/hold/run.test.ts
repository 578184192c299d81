import assert from 'node:assert/strict';
import { test } from 'node:test';
import { capture } from '../testing/capture.ts';
import { serveCluster } from '../testing/serve-cluster.ts';

const annotations = { 'sidecar.istio.io/status': '{"revision":"a-1"}' };
const metadata = { name: 'web', labels: { 'istio.io/rev': 'a-1' }, annotations };

for (const [path, isRemote] of [
  ['/inject/cluster/east/net/n1', true],
  ['/inject', false],
] as const)
  test(`fairway hold with the injector path ${path} ${isRemote ? 'warns' : 'does not warn'} of a remote cluster`, async (t) => {
    const service = { name: 'istiod-a-1', namespace: 'istio-system', path };
    const webhooks = [{ name: 'rev.object.sidecar-injector.istio.io', clientConfig: { service } }];
    const injector = { metadata: { name: 'istio-sidecar-injector-a-1' }, webhooks };
    const options = await serveCluster(t, ({ url = '', method }, response) => {
      const items = url.includes('/mutatingwebhookconfigurations') ? [injector] : [];
      response.statusCode = method === 'POST' ? 201 : 200;
      response.end(JSON.stringify(method === 'POST' ? { metadata } : { metadata: {}, items }));
    });
    const { stdout, stderr } = await capture(['hold', '-n', 'shop', '--revision', 'a-1', '--because', 'x'], options);
    assert.equal(/primary/.test(stderr), isRemote, stderr);
    assert.match(stdout, /^Otherwise run `fairway move -n shop`\.$/m);
  });
