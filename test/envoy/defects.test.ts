// The answers of a real Envoy show which part of its configuration it has rejected.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { findCalledServiceDefect } from '../../src/apps/shared/endpoint-defects.ts';
import { findDefect, type ReadAdmin } from '../../src/apps/shared/proxy-defects.ts';
import { encode } from '../../src/core/formats/wire/index.ts';
import {
  cluster,
  endpoints,
  extension,
  listener,
  type Resource,
  resource,
  routes,
  secret,
  types,
} from '../xds/resources.ts';
import { type EnvoyVersion, envoyVersions } from './parts.ts';
import { freePorts, timeLimit, until } from './scene.ts';
import { newMesh, startPlane, startXdsScene } from './xds-scene.ts';

const rbac = 'type.googleapis.com/envoy.extensions.filters.http.rbac.v3.RBAC';

const mesh = await newMesh();
const otherKey = (await mesh.authority.issue({ type: 'dns', value: 'other.test' })).key;

/** Each replaces a valid resource. */
const invalid: Readonly<Record<string, Resource>> = {
  'route 80': resource(types.routes, '80', encode([1, '80'], [2, encode([1, 'without domains'])])),
  'listener 0.0.0.0_80': resource(types.listener, '0.0.0.0_80', encode([1, '0.0.0.0_80'])),
  'certificate for istiod.test': secret('kubernetes://a', { ...mesh.tls.pair, key: otherKey }),
  'extension my_filter': extension('my_filter', rbac, encode([1, encode([1, 7])])),
};

async function startEnvoy(t: TestContext, envoy: EnvoyVersion, ...replaced: readonly Resource[]) {
  const [plane, [port = 0, secondPort = 0]] = await Promise.all([startPlane(t, mesh), freePorts(2)]);
  const extensions = [{ name: 'my_filter', typeUrls: [rbac] }];
  const inbound = listener('0.0.0.0_80', {
    port,
    routes: '80',
    direction: 'inbound',
    extensions,
    secretName: 'kubernetes://a',
  });
  plane.set(cluster('a|80'), endpoints('a|80', [1]), routes('80', 'a|80'), extension('my_filter', rbac, encode()));
  plane.set(inbound, secret('kubernetes://a', mesh.tls.pair), ...replaced);
  const { ports } = await startXdsScene(t, { mesh, port: plane.port, version: envoy });
  const get = (path: string): Promise<Response> => fetch(`http://127.0.0.1:${ports.admin}${path}`);
  await until('Envoy is ready', () =>
    get('/ready').then(
      ({ ok }) => ok,
      () => false,
    ),
  );
  const read: ReadAdmin = async (path, onLines) => onLines(await (await get(path)).text());
  const addServer = async (key: typeof otherKey): Promise<void> => {
    const secretName = 'kubernetes://b';
    const second = listener('0.0.0.0_81', { port: secondPort, routes: '80', direction: 'inbound', secretName });
    plane.set(second, secret(secretName, { ...mesh.tls.pair, key }));
    await until('the second server', async () => (await (await get('/listeners')).text()).includes(`:${secondPort}`));
  };
  return { plane, read, addServer };
}

/** As if the Envoy had once rejected a cluster and a listener. */
function withRejections(read: ReadAdmin): ReadAdmin {
  const counters = 'cluster_manager.cds.update_rejected: 1\nlistener_manager.lds.update_rejected: 1\n';
  return (path, onLines) => (path.startsWith('/stats') ? Promise.resolve(onLines(counters)) : read(path, onLines));
}

for (const envoy of [envoyVersions[0], envoyVersions.at(-1)].filter((each) => each !== undefined))
  test(`Envoy ${envoy} shows which configuration it lacks`, timeLimit, async (t) => {
    const { read: old } = await startEnvoy(t, envoy);
    assert.equal(await findDefect({ old, fresh: old }), undefined);
    for (const [name, replaced] of Object.entries(invalid)) {
      const { read: fresh } = await startEnvoy(t, envoy, replaced);
      assert.match((await findDefect({ old: withRejections(old), fresh })) ?? '', new RegExp(`lacks the ${name},`));
      assert.equal(await findDefect({ old: fresh, fresh }), undefined);
    }
    const { plane, read: fresh } = await startEnvoy(t, envoy);
    const compare = async () => (await findDefect({ old: withRejections(old), fresh: withRejections(fresh) })) ?? '';
    assert.equal(await compare(), '');
    plane.remove(types.cluster, 'a|80');
    await until('the cluster is missed', async () => (await compare()).includes('lacks the cluster a|80,'));
  });

test('a rejected certificate is reported although another server has its names', timeLimit, async (t) => {
  const [old, fresh] = [await startEnvoy(t, '1.40.0'), await startEnvoy(t, '1.40.0')];
  await Promise.all([old.addServer(mesh.tls.pair.key), fresh.addServer(otherKey)]);
  assert.match((await findDefect({ old: old.read, fresh: fresh.read })) ?? '', /of a server for istiod\.test,/);
  for (const { read } of [old, fresh]) assert.equal(await findDefect({ old: fresh.read, fresh: read }), undefined);
  old.plane.remove(types.listener, '0.0.0.0_81');
  await until('the drain', async () => (await findDefect({ old: old.read, fresh: fresh.read })) === undefined);
  await old.read('/certs', (text) => assert.equal(text.match(/"istiod\.test"/g)?.length, 2));
});

test('a host that a gateway lacks is reported', timeLimit, async (t) => {
  const { read: old } = await startEnvoy(t, '1.40.0', routes('80', 'a|80', 'shop.test'));
  const { read: fresh } = await startEnvoy(t, '1.40.0');
  assert.match((await findDefect({ old, fresh })) ?? '', /does not serve shop\.test,/);
  assert.equal(await findDefect({ old: fresh, fresh: old }), undefined);
});

test('a backend that a gateway lacks is reported', timeLimit, async (t) => {
  const name = 'outbound|80||web.team';
  const [route, backend] = [routes('80', name), [cluster(name), endpoints(name, [1])]];
  const { read: old } = await startEnvoy(t, '1.40.0', route, ...backend);
  for (const [rest, expected] of [
    [backend, /no requests to outbound\|80\|\|web\.team,/],
    [[route], /no requests to outbound\|80\|\|web\.team,/],
    [[route, cluster(name), endpoints(name, [])], /no endpoints for outbound\|80\|\|web\.team,/],
  ] as const) {
    const { read: fresh } = await startEnvoy(t, '1.36.4', ...rest);
    assert.match((await findDefect({ old, fresh })) ?? '', expected);
    assert.equal(await findDefect({ old: fresh, fresh: old }), undefined);
  }
});

test('a sidecar needs endpoints only for a Service that the old one has called', timeLimit, async (t) => {
  const name = 'outbound|80||web.team';
  const [port = 0, otherPort = 0, backendPort = 0] = await freePorts(3);
  const sidecar = (at: number, backends: readonly number[]) => [
    listener('virtualOutbound', { port: at, routes: 'out', direction: 'outbound' }),
    routes('out', name),
    cluster(name),
    endpoints(name, backends),
  ];
  const { read: old } = await startEnvoy(t, '1.36.4', ...sidecar(port, [backendPort]));
  const { read: fresh } = await startEnvoy(t, '1.40.0', ...sidecar(otherPort, []));
  assert.equal(await findCalledServiceDefect({ old, fresh }), undefined);
  await (await fetch(`http://127.0.0.1:${port}`)).text();
  assert.match((await findCalledServiceDefect({ old, fresh })) ?? '', /no endpoints for outbound\|80\|\|web\.team,/);
  assert.equal(await findCalledServiceDefect({ old, fresh: old }), undefined);
  const { read: unaware } = await startEnvoy(t, '1.40.0');
  assert.match((await findCalledServiceDefect({ old, fresh: unaware })) ?? '', /not know outbound\|80\|\|web\.team,/);
});
