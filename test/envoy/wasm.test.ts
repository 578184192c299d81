// Extensions with a remote Wasm module: the agent downloads it, and the real Envoy loads it from a file. If the
// download fails, requests are allowed or rejected, as the extension is configured.
import assert from 'node:assert/strict';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { TestContext } from 'node:test';
import { findDefect, type ReadAdmin } from '../../src/apps/shared/proxy-defects.ts';
import { encode } from '../../src/core/formats/wire/index.ts';
import { cluster, endpoints, extension, listener, type Resource, routes } from '../xds/resources.ts';
import { emptyFilter } from '../xds/wasm-module.ts';
import { runConcurrently } from './run-concurrently.ts';
import { type Scene, timeLimit, until } from './scene.ts';
import { startApp } from './servers.ts';
import { newMesh, startPlane, startXdsScene } from './xds-scene.ts';

const test = runConcurrently('remote Wasm modules');
const wasmType = 'envoy.extensions.filters.http.wasm.v3.Wasm';
const typeUrls = [wasmType, 'envoy.extensions.filters.http.rbac.v3.RBAC'];
const filter = 'ns.filter';

/** A filter with a remote module. `failurePolicy` 3 allows requests without the module. */
function wasmFilter(url: string, failurePolicy: number): Resource {
  const uri = encode([1, url], [2, 'unused'], [3, encode([1, 5])]);
  const code = encode([2, encode([1, uri], [2, 'nil'])]); // istiod writes `nil` for no checksum
  const machine = encode([1, 'vm'], [2, 'envoy.wasm.runtime.v8'], [3, code]);
  const plugin = encode([1, 'plugin'], [3, machine], [7, failurePolicy]);
  return extension(filter, wasmType, encode([1, plugin]));
}

/** Serves modules by their paths. */
async function startModules(t: TestContext, modules: Readonly<Record<string, Uint8Array>>): Promise<string> {
  const server = createServer((request, response) => {
    const module = modules[request.url ?? ''];
    response.writeHead(module === undefined ? 404 : 200).end(module);
  });
  await new Promise<void>((resolve) => void server.listen(0, '127.0.0.1', resolve));
  t.after(() => {
    server.close();
    server.closeAllConnections();
  });
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

async function statusIs({ ports }: Scene, wanted: number): Promise<void> {
  const status = (): Promise<number> =>
    fetch(`http://127.0.0.1:${ports.inbound}/`).then(
      (response) => response.status,
      () => 0,
    );
  await until(`status ${wanted}`, async () => (await status()) === wanted, 30_000);
}

for (const variant of ['DELTA_GRPC', 'GRPC'] as const) {
  test(
    `${variant}: a remote Wasm module is downloaded and loaded; without it, requests are rejected or allowed`,
    timeLimit,
    async (t) => {
      const mesh = await newMesh();
      const plane = await startPlane(t, mesh);
      const modules = await startModules(t, { '/m.wasm': emptyFilter() });
      const env = { FAIRWAY_WASM_FOLDER: 'modules' };
      const scene = await startXdsScene(t, { mesh, port: plane.port, variant, env });
      await startApp(t, scene.ports.app);
      const { inbound: port, app } = scene.ports;
      const extensions = [{ name: filter, typeUrls }];
      plane.set(
        cluster('app'),
        endpoints('app', [app]),
        routes('in', 'app'),
        wasmFilter(`${modules}/none.wasm`, 2),
        listener('in', { port, routes: 'in', direction: 'inbound', extensions }),
      );
      await statusIs(scene, 403);
      const admin = async (path: string) => await (await fetch(`http://127.0.0.1:${scene.ports.admin}${path}`)).text();
      const dumpPath = '/config_dump?resource=ecds_filters';
      const standIn = await admin(dumpPath);
      plane.set(wasmFilter(`${modules}/none.wasm`, 3));
      await statusIs(scene, 200);
      const current: ReadAdmin = (path, onLines) => admin(path).then(onLines);
      const denying: ReadAdmin = async (path, onLines) => onLines(path.includes('ecds') ? standIn : await admin(path));
      assert.match((await findDefect({ old: current, fresh: denying })) ?? '', /Wasm module/);
      plane.set(wasmFilter(`${modules}/m.wasm`, 2));
      await until('Envoy has the file', async () => (await admin(dumpPath)).includes('"filename": "modules/'));
      await statusIs(scene, 200);
      assert.match((await findDefect({ old: current, fresh: denying })) ?? '', /cannot download or load a Wasm module/);
      assert.equal(await findDefect({ old: current, fresh: current }), undefined);
      plane.set(extension(filter, wasmType, encode()));
      await until('the rejection', () =>
        plane.acknowledgements.some(({ error }) => error?.includes('has neither a remote nor a local module') === true),
      );
      await statusIs(scene, 200);
    },
  );
}

test('an Envoy shows that it cannot load a module', timeLimit, async (t) => {
  const mesh = await newMesh();
  const modules = await startModules(t, { '/m.wasm': emptyFilter(), '/cut.wasm': emptyFilter().subarray(0, 20) });
  const startWith = async (module: string): Promise<ReadAdmin> => {
    const plane = await startPlane(t, mesh);
    const scene = await startXdsScene(t, { mesh, port: plane.port, env: { FAIRWAY_WASM_FOLDER: 'modules' } });
    await startApp(t, scene.ports.app);
    const { inbound: port, app, admin } = scene.ports;
    const inbound = listener('in', {
      port,
      routes: 'in',
      direction: 'inbound',
      extensions: [{ name: filter, typeUrls }],
    });
    plane.set(
      cluster('app'),
      endpoints('app', [app]),
      routes('in', 'app'),
      wasmFilter(`${modules}/${module}`, 2),
      inbound,
    );
    await statusIs(scene, module === 'm.wasm' ? 200 : 500);
    return async (path, onLines) => onLines(await (await fetch(`http://127.0.0.1:${admin}${path}`)).text());
  };
  const [old, fresh] = await Promise.all([startWith('m.wasm'), startWith('cut.wasm')]);
  assert.match((await findDefect({ old, fresh })) ?? '', /cannot download or load a Wasm module/);
});
