// Faults that need a real istiod. Only `reconnectInDrain` changes the machine's revision.
import assert from 'node:assert/strict';
import type { ChildProcess } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { portsOf } from '../../src/apps/agent/vm/layout.ts';
import { eventually, type Mesh } from '../istiod/mesh.ts';
import type { Machine } from '../vm/machine.ts';
import { ports } from '../vm/ports.ts';
import type { Site } from '../vm/site.ts';

export interface Scene {
  readonly site: Site;
  readonly mesh: Mesh;
  readonly machine: Machine;
}

/** Only the istiod of 1-32-0 sends the cluster, and only to a proxy that reports its version and the machine's address. */
export async function failInTrial({ mesh, machine }: Scene): Promise<void> {
  const port = { number: 9080, name: 'http', protocol: 'HTTP' };
  const spec = { hosts: ['vm.test'], location: 'MESH_INTERNAL', resolution: 'STATIC', ports: [port] };
  mesh.apply({
    apiVersion: 'networking.istio.io/v1',
    kind: 'ServiceEntry',
    metadata: { name: 'bad', namespace: 'shop' },
    spec: { ...spec, workloadSelector: { labels: { app: 'vm' } } },
  });
  breakInbound(mesh, '1-32-0', { proxy: { proxyVersion: '^1\\.32' }, cluster: { portNumber: port.number } });
  machine.setTag('1-32-0');
  await machine.logs(/1-32-0 failed: its proxy did not get ready: the new Envoy rejected/);
  mesh.kubectl('-n', 'shop', 'delete', 'envoyfilter,serviceentry', 'bad');
  machine.setTag('1-31-0');
  await machine.reports('1-31-0');
}

/** The trial does not register, so it does not get the cluster. Requests can be lost for a moment. */
export async function failAfterTrial({ site, mesh, machine }: Scene): Promise<void> {
  breakInbound(mesh, '1-31-0', {
    proxy: { metadata: { AUTO_REGISTER_GROUP: 'vm' } },
    cluster: { portNumber: ports.app },
  });
  machine.setTag('1-31-0');
  await machine.logs(/now joining[^]*1-31-0 failed: the new Envoy rejected/);
  for (let i = 0; i < 20; i++) assert.ok(isServed(site, machine));
  mesh.kubectl('-n', 'shop', 'delete', 'envoyfilter', 'bad');
  machine.setTag('1-32-0');
  await eventually('one proxy runs', () => machine.status().proxies.length === 1);
}

/** An open connection keeps the old proxy running after it has closed its ports. */
async function openConnection({ site, machine }: Scene): Promise<ChildProcess> {
  const request = `exec 3<> /dev/tcp/${machine.address}/${ports.app}; printf 'GET / HTTP/1.1\\r\\nHost: vm\\r\\n\\r\\n' >&3`;
  const client = site.outside.start('bash', '-c', `${request}; head -c 1 <&3; exec sleep 120`);
  await new Promise((resolve) => client.stdout?.once('data', resolve));
  return client;
}

/** The old proxy connects again during its drain, as it does when istiod closes an old connection. */
export async function reconnectInDrain(scene: Scene, revision: string, isOwner: () => boolean): Promise<void> {
  const { machine } = scene;
  const client = await openConnection(scene);
  const [old] = machine.status().proxies;
  machine.setTag(revision);
  await machine.logs(/now draining/);
  // mxagent registers once after 5 s in any case.
  await sleep(15_000);
  const reconnect = `http://127.0.0.1:${portsOf(old?.slot ?? 0).status}/reconnect`;
  assert.equal(machine.inside.run('curl', '-sf', '--noproxy', '*', '-XPOST', reconnect).status, 0);
  await eventually('the old proxy has the entry', () => !isOwner());
  await eventually('the new proxy has the entry again', isOwner);
  assert.equal(machine.status().proxies.length, 2, 'the old proxy still drains');
  client.kill();
  await machine.serves(revision);
}

export async function endAgent(scene: Scene): Promise<void> {
  const { site, machine } = scene;
  const client = await openConnection(scene);
  const [old] = machine.status().proxies;
  assert.ok(old !== undefined);
  process.kill(old.pid, 'SIGTERM');
  await machine.logs(/its agent is shutting down[^]*proxy is ready/);
  assert.deepEqual([isServed(site, machine), machine.status().proxies.length], [true, 2]);
  client.kill();
  await eventually('one proxy runs', () => machine.status().proxies.length === 1);
}

export function isServed({ outside }: Site, { address }: Machine): boolean {
  return outside.run('curl', '-sf', '--noproxy', '*', `http://${address}:${ports.app}`).status === 0;
}

/** Envoy rejects this policy for a cluster of the type ORIGINAL_DST. */
function breakInbound(mesh: Mesh, revision: string, where: object): void {
  const match = { context: 'SIDECAR_INBOUND', ...where };
  const patch = { operation: 'MERGE', value: { lb_policy: 'RING_HASH' } };
  mesh.apply({
    apiVersion: 'networking.istio.io/v1alpha3',
    kind: 'EnvoyFilter',
    metadata: { name: 'bad', namespace: 'shop', labels: { 'istio.io/rev': revision } },
    spec: { configPatches: [{ applyTo: 'CLUSTER', match, patch }] },
  });
}
