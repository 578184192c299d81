// The real Envoy with configuration of the real istiod, through the agent, with both variants of xDS.
import assert from 'node:assert/strict';
import { before, type TestContext, test } from 'node:test';
import { findDefect, type ReadAdmin } from '../../src/apps/shared/proxy-defects.ts';
import { freePorts, hasLogged, type Scene, type SceneOptions, startScene, waitUntilReady } from '../envoy/scene.ts';
import { activeCertificate, put, rootPath, tokenPath } from '../envoy/secure-scene.ts';
import { startApp } from '../envoy/servers.ts';
import { eventually, type Istiod, type Mesh, startMesh } from './mesh.ts';

let mesh: Mesh;
before(async () => {
  mesh = await startMesh();
});

const timeLimit = { timeout: 240_000 };

interface Place {
  readonly istiod?: Istiod;
  readonly env?: Readonly<Record<string, string>>;
  readonly config?: SceneOptions['config'];
}

async function started(t: TestContext, { istiod = mesh, env = {}, config = {} }: Place = {}): Promise<Scene> {
  const scene = await startScene(t, {
    config: {
      discoveryAddress: `${istiod.host}:15012`,
      customConfigFile: '',
      terminationDrainDuration: '0.1s',
      ...config,
    },
    env: {
      POD_NAME: 'cart-1',
      POD_NAMESPACE: 'shop',
      SERVICE_ACCOUNT: 'cart',
      INSTANCE_IP: '10.0.0.7',
      ISTIO_META_CLUSTER_ID: 'Kubernetes',
      ISTIOD_SAN: istiod.serverName,
      FILE_MOUNTED_CERTS: '',
      ...env,
    },
    prepare: ({ folder }) => {
      put(folder, tokenPath, mesh.token('shop', 'cart'));
      put(folder, rootPath, mesh.root('shop'));
    },
  });
  await waitUntilReady(scene);
  return scene;
}

async function admin({ ports }: Scene, path: string): Promise<string> {
  return (await fetch(`http://127.0.0.1:${ports.admin}${path}`)).text();
}

/** Creates a service, and waits for its cluster in Envoy. */
async function createService(scene: Scene, name: string): Promise<void> {
  mesh.kubectl('-n', 'shop', 'create', 'service', 'clusterip', name, '--tcp=80:8080');
  const cluster = `outbound|80||${name}.shop.svc.cluster.local`;
  await eventually(`the cluster ${cluster}`, async () => (await admin(scene, '/clusters')).includes(cluster));
}

for (const delta of ['true', 'false'] as const) {
  test(
    `ISTIO_DELTA_XDS=${delta}: Envoy receives listeners, clusters and changes, and rejects nothing`,
    timeLimit,
    async (t) => {
      const scene = await started(t, { env: { ISTIO_DELTA_XDS: delta } });
      const listeners = await admin(scene, '/listeners');
      assert.match(listeners, /virtualOutbound/);
      assert.match(listeners, /virtualInbound/);
      await createService(scene, `delta-${delta}`);
      const stats = await admin(scene, '/stats?filter=update_rejected');
      assert.doesNotMatch(stats, /update_rejected: [1-9]/);
    },
  );
}

test('after a restart of istiod, the agent reconnects and Envoy receives changes', timeLimit, async (t) => {
  const scene = await started(t);
  await createService(scene, 'before');
  mesh.restart();
  await eventually('the stream has ended', hasLogged(scene.agent, 'the stream to the control plane ended'));
  await createService(scene, 'after');
});

test('a proxy for which istiod cannot fetch the keys of a JWT issuer has a defect', timeLimit, async (t) => {
  const proxyWith = async (name: string, keys: object): Promise<ReadAdmin> => {
    mesh.apply({
      apiVersion: 'security.istio.io/v1',
      kind: 'RequestAuthentication',
      metadata: { name, namespace: 'shop' },
      spec: { selector: { matchLabels: { app: name } }, jwtRules: [{ issuer: 'login.test', ...keys }] },
    });
    const scene = await started(t, { env: { POD_NAME: name, ISTIO_METAJSON_LABELS: JSON.stringify({ app: name }) } });
    await eventually('the issuer', async () => (await admin(scene, '/config_dump')).includes('login.test'));
    return async (path, onLines) => onLines(await admin(scene, path));
  };
  const old = await proxyWith('with-keys', { jwks: '{"keys":[{"kty":"oct","k":"a2V5"}]}' });
  const fresh = await proxyWith('without-keys', { jwksUri: 'http://127.0.0.1:1/keys' });
  assert.match((await findDefect({ old, fresh })) ?? '', /lacks the keys of the JWT issuer login\.test,/);
  assert.equal(await findDefect({ old: fresh, fresh }), undefined);
  assert.equal(await findDefect({ old, fresh: old }), undefined);
});

test('the DNS proxy receives the name table', timeLimit, async (t) => {
  const scene = await started(t, { env: { ISTIO_META_DNS_CAPTURE: 'true', DNS_PROXY_ADDR: '127.0.0.1:15953' } });
  const table = async (): Promise<string> => (await fetch(`http://127.0.0.1:${scene.ports.status}/debug/ndsz`)).text();
  assert.match(await table(), /kubernetes\.default\.svc/);
  mesh.kubectl('-n', 'shop', 'create', 'service', 'clusterip', 'named', '--tcp=80:8080');
  await eventually('the name', async () => (await table()).includes('named.shop.svc.cluster.local'));
});

test("the agent reports a VM's health, and istiod writes it to the WorkloadEntry", timeLimit, async (t) => {
  const [port = 0] = await freePorts(1);
  mesh.apply({
    apiVersion: 'networking.istio.io/v1',
    kind: 'WorkloadGroup',
    metadata: { name: 'vm', namespace: 'shop' },
    spec: { template: { serviceAccount: 'cart' }, probe: { tcpSocket: { port } } },
  });
  const app = await startApp(t, port);
  const scene = await started(t, {
    env: { ISTIO_META_AUTO_REGISTER_GROUP: 'vm', REWRITE_PROBE_LEGACY_LOCALHOST_DESTINATION: 'true' },
    config: { readinessProbe: { httpGet: { port, path: '/' }, periodSeconds: 1 } },
  });
  await eventually('the entry is healthy', () => healthOf('vm-10.0.0.7').status === 'True');
  await app.close();
  await eventually('the entry is not healthy', () => healthOf('vm-10.0.0.7').status === 'False');
  assert.match(healthOf('vm-10.0.0.7').message ?? '', /ECONNREFUSED/);
  mesh.restart();
  await startApp(t, port);
  await eventually('the entry is healthy again', () => healthOf('vm-10.0.0.7').status === 'True');
  scene.agent.process.kill('SIGTERM');
  assert.equal((await scene.agent.ended).code, 0);
  await eventually(
    'the entry is gone',
    () => mesh.kubectl('-n', 'shop', 'get', 'workloadentries', '-o', 'name') === '',
  );
});

interface Condition {
  readonly type: string;
  readonly status: string;
  readonly message?: string;
}

/** Throws if the health was not reported yet. */
function healthOf(name: string): Condition {
  const { status } = JSON.parse(mesh.kubectl('-n', 'shop', 'get', 'workloadentry', name, '-o', 'json')) as {
    readonly status?: { readonly conditions?: readonly Condition[] };
  };
  return status?.conditions?.find(({ type }) => type === 'Healthy') ?? assert.fail('no condition');
}

test('an agent with the address of another revision connects only to that istiod', timeLimit, async (t) => {
  const other = mesh.startRevision('1-32-0');
  const first = await started(t);
  assert.deepEqual(await Promise.all([isServedBy(mesh), isServedBy(other)]), [true, false]);
  first.agent.process.kill('SIGTERM');
  assert.equal((await first.agent.ended).code, 0);
  const scene = await started(t, { istiod: other });
  await createService(scene, 'moved');
  await eventually('the first istiod is disconnected', async () => !(await isServedBy(mesh)));
  assert.equal(await isServedBy(other), true);
  assert.equal((await activeCertificate(scene))?.identities[0], 'spiffe://cluster.local/ns/shop/sa/cart');
});

/** Whether this istiod is connected to the proxy. */
async function isServedBy({ host }: Istiod): Promise<boolean> {
  return (await (await fetch(`http://${host}:8080/debug/adsz`)).text()).includes('cart-1.shop');
}
