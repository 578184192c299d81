// The control plane: `control-plane.ts PORT ROOT_FILE` serves the configuration of the machine's proxies as `istiod.test`,
// and writes the root certificate by which they trust it.
import { writeFileSync } from 'node:fs';
import { encode } from '../../src/core/formats/wire/index.ts';
import { nameTableType } from '../../src/core/sidecar/xds/index.ts';
import { newMesh } from '../envoy/xds-scene.ts';
import { cluster, endpoints, listener, resource, routes } from '../xds/resources.ts';
import { startXdsServer } from '../xds/server.ts';
import { ports } from './ports.ts';

const [port, rootFile = ''] = process.argv.slice(2);
const mesh = await newMesh();
const plane = await startXdsServer({ tls: mesh.tls, port: Number(port), host: '0.0.0.0' });
for (const [name, from, to] of [
  ['inbound', ports.inbound, ports.app],
  ['outbound', ports.outbound, ports.elsewhere],
] as const)
  plane.set(
    cluster(name),
    endpoints(name, [to]),
    listener(name, { port: from, host: '0.0.0.0', routes: name, direction: name }),
    routes(name, name),
  );
// Istio's usual access log. This listener gets no requests, so that the output stays short.
plane.set(
  listener('logged', { port: ports.logged, routes: 'inbound', direction: 'inbound', accessLog: '/dev/stdout' }),
);
plane.set(resource(nameTableType, '', encode([1, encode([1, 'cart.test'], [2, encode([1, '203.0.113.7'])])])));
writeFileSync(rootFile, mesh.authority.root);
process.stdout.write('ready\n');
