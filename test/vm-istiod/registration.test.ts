// The WorkloadEntry of a machine, while its proxy and its control plane change.
import assert from 'node:assert/strict';
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { portsOf } from '../../src/apps/agent/vm/layout.ts';
import { cli } from '../cluster/kube.ts';
import { put } from '../envoy/secure-scene.ts';
import { eventually, type Istiod, type Mesh, startMeshOnBridge } from '../istiod/mesh.ts';
import { goSource } from '../rig/build.ts';
import type { Machine, MachineOptions } from '../vm/machine.ts';
import { ports } from '../vm/ports.ts';
import { assertNothingLost, startScript } from '../vm/scripts.ts';
import { Site } from '../vm/site.ts';
import { crashWhileBlocked, loseKeysWhileBlocked } from './blocked-envoy.ts';
import { endAgent, failAfterTrial, failInTrial, isServed, reconnectInDrain } from './faults.ts';

/** istiod removes an entry 10 s after its proxy has disconnected. */
const removalMs = 15_000;
const probe = { tcpSocket: { port: ports.app }, periodSeconds: 1, failureThreshold: 8 };
const entries = '/apis/networking.istio.io/v1/namespaces/shop/workloadentries';

/** The tag, what mxagent logs, and the istiods that take the entry over. */
const changes = [
  ['1-32-0', 'serves', ['1-32-0']],
  ['1-31-0', 'serves', ['1-31-0']],
  ['1-32-1', 'failed', ['1-32-0', '1-31-0']],
] as const;

test('a machine keeps one healthy WorkloadEntry during an upgrade, the way back, and a failed upgrade', async (t) => {
  const mesh = await startMeshOnBridge();
  const istiods = { '1-31-0': mesh, '1-32-0': mesh.startRevision('1-32-0') };
  createWorkload(mesh);
  const site = new Site(t, mesh.host.replace(/\.\d+$/, ''));
  connectBridges(site, mesh);
  await site.start();
  await site.publish('1-31-0', '1.39.3', filesFor(mesh, istiods['1-31-0']));
  await site.publish('1-32-0', '1.40.0', filesFor(mesh, istiods['1-32-0']));
  await site.publish('1-32-1', '1.40.0', {
    ...filesFor(mesh, istiods['1-32-0']),
    'intercept.sh': '#!/bin/sh\nexit 1\n',
  });
  const machine = await site.addMachine(configureMachine(site, mesh, Object.values(istiods)));
  const healthyAt = (revision: string): string => `vm-${machine.address} istiod-${revision} True`;
  const list = (): EntryList => JSON.parse(mesh.kubectl('get', '--raw', entries)) as EntryList;
  machine.setTag('1-31-0');
  await machine.serves('1-31-0');
  await eventually('the entry is healthy', () => list().items.map(summarize).join() === healthyAt('1-31-0'));
  // The proxy gets the ports of the Service only after its registration.
  await eventually('the proxy forwards HTTP', () => isServed(site, machine));
  const client = await site.startClient(100);
  const checks = await startScript(machine.inside, 'agent-client.ts', ports.envoyStatus, 'vm.shop.svc.cluster.local');
  await failInTrial({ site, mesh, machine });
  bindAddress(mesh, machine);
  for (const [revision, result, controllers] of changes) {
    const before = list();
    machine.setTag(revision);
    await machine.logs(new RegExp(`${revision} ${result}`));
    await sleep(removalMs);
    assert.deepEqual(
      [...new Set(changesSince(mesh, before))],
      controllers.map((each) => `MODIFIED ${healthyAt(each)}`),
    );
  }
  assertPlanned(site, mesh);
  await moveByRollouts(t, { site, mesh, machine });
  await sleep(removalMs);
  assert.equal(list().items.map(summarize).join(), healthyAt('1-32-0'));
  await assertRenews(site);
  await assertNothingLost(t, client);
  await assertNothingLost(t, checks);
  await failAfterTrial({ site, mesh, machine });
  const beforeCrash = list();
  await crashWhileBlocked({ site, mesh, machine }, () => list().items.map(summarize).join() === healthyAt('1-31-0'));
  assert.doesNotMatch(changesSince(mesh, beforeCrash).join(), /DELETED/);
  await loseKeysWhileBlocked({ site, mesh, machine });
  await endAgent({ site, mesh, machine });
  await sleep(removalMs);
  assert.equal(list().items.map(summarize).join(), healthyAt('1-32-0'));
  for (const revision of ['1-31-0', '1-32-0'])
    await reconnectInDrain({ site, mesh, machine }, revision, () =>
      list().items.map(summarize).join().includes(revision),
    );
  // The drain is shorter than the probe needs to fail.
  machine.setTag('1-31-0');
  await eventually('the new proxy has joined', () => machine.report().joined === '1-31-0');
  machine.app?.kill();
  await machine.serves('1-31-0');
  assert.match(list().items.map(summarize).join(), / False$/);
});

/** Adds a listener on the machine's address, with a port below 1024. The network namespace of a trial lacks the address and the setting. */
function bindAddress(mesh: Mesh, { address, inside }: Machine): void {
  assert.equal(inside.run('sysctl', '-qw', 'net.ipv4.ip_unprivileged_port_start=0').status, 0);
  const [port, hosts] = [{ number: 99, protocol: 'HTTP_PROXY', name: 'proxy' }, ['*/*']];
  const spec = { egress: [{ port, bind: address, captureMode: 'NONE', hosts }, { hosts }] };
  mesh.apply({
    apiVersion: 'networking.istio.io/v1',
    kind: 'Sidecar',
    metadata: { name: 'vm', namespace: 'shop' },
    spec,
  });
}

/** The proxy has started while /etc/certs had the certificate of its predecessor. */
async function assertRenews({ folder }: Site): Promise<void> {
  const read = (): string => readFileSync(join(folder, 'certs/cert-chain.pem'), 'utf8');
  const before = read();
  await eventually('the certificate is renewed', () => read() !== before);
}

/** `snapshot` and `plan` find the machine by the entry that istiod has written. */
function assertPlanned({ folder }: Site, { kubeconfig }: Mesh): void {
  const input = execFileSync(process.execPath, [cli, 'snapshot', '--kubeconfig', kubeconfig], { encoding: 'utf8' });
  const machines = [{ namespace: 'shop', workload: 'WorkloadGroup/vm', revision: '1-31-0', count: 1 }];
  assert.partialDeepStrictEqual(JSON.parse(input), { machines }, input);
  put(folder, 'old.yml', 'production: {1-31-0: 100}');
  put(folder, 'new.yml', 'production: {1-32-0: 100}');
  const plan = [cli, 'plan', '--from', 'old.yml', '--to', 'new.yml', '--snapshot', '-'];
  const { stdout, stderr } = spawnSync(process.execPath, plan, { cwd: folder, input, encoding: 'utf8' });
  assert.match(stdout, /\b1 VM\b/, `${stdout}${stderr}`);
}

/** The mover sets the tag. The old proxy connects again during its drain, as it does when istiod closes an old connection. */
async function moveByRollouts(
  t: TestContext,
  { site, mesh, machine }: { site: Site; mesh: Mesh; machine: Machine },
): Promise<void> {
  const tags = join(site.folder, 'tags');
  put(join(tags, machine.name), 'mesh-group', 'shop/vm');
  put(join(tags, machine.name), 'mesh-cluster', 'eu');
  put(join(tags, machine.name), 'address', machine.address);
  put(site.folder, 'rollouts.yml', 'production: {1-32-0: 100}');
  put(site.folder, 'fairway.yml', 'mover: {machines: {spread: 0}}');
  const [old] = machine.status().proxies;
  const flags = ['--machines', `folder:${tags}`, '--config', site.folder, '-n', 'shop', '--interval', '1s'];
  const serve = [cli, 'mover', 'serve', '--kubeconfig', mesh.kubeconfig, '--cluster', 'eu'];
  const mover = spawn(process.execPath, [...serve, ...flags]);
  t.after(() => mover.kill('SIGKILL'));
  await machine.logs(/now draining/);
  const reconnect = `http://127.0.0.1:${portsOf(old?.slot ?? 0).status}/reconnect`;
  assert.equal(machine.inside.run('curl', '-sf', '--noproxy', '*', '-XPOST', reconnect).status, 0);
  await machine.serves('1-32-0');
  const isFinished = (): boolean => readFileSync(join(tags, machine.name, 'mesh-updating-since'), 'utf8').trim() === '';
  await eventually('the mover has seen the new revision', isFinished);
  mover.kill('SIGKILL');
}

function createWorkload(mesh: Mesh): void {
  const [metadata, labels] = [{ name: 'vm', namespace: 'shop' }, { app: 'vm' }];
  const spec = { metadata: { labels }, template: { serviceAccount: 'cart' }, probe };
  mesh.apply(
    { apiVersion: 'networking.istio.io/v1', kind: 'WorkloadGroup', metadata, spec },
    {
      apiVersion: 'v1',
      kind: 'Service',
      metadata,
      spec: { selector: labels, ports: [{ name: 'http', port: ports.app }] },
    },
  );
}

/** The rig's number is in its addresses and in the name of its bridge. */
function connectBridges({ outside }: Site, { host }: Istiod): void {
  const bridge = `fairway${host.split('.')[2]}`;
  execFileSync(
    'ip',
    `link add ${bridge}vm up master ${bridge} type veth peer name rig0 netns ${basename(outside.path)}`.split(' '),
  );
  assert.equal(outside.run('ip', 'link', 'set', 'rig0', 'up', 'master', 'site0').status, 0);
}

function filesFor(mesh: Mesh, { serverName }: Istiod): Record<string, string> {
  const template = join(goSource('istio.io/istio'), 'tools/packaging/common/envoy_bootstrap.json');
  return {
    'bootstrap.json': readFileSync(template, 'utf8'),
    'root-cert.pem': mesh.root('shop'),
    'discovery-address': `${serverName}:${ports.controlPlane}`,
  };
}

/** What `istioctl x workload entry configure` writes. Only the daemon and its proxies see the files. */
function configureMachine(site: Site, mesh: Mesh, istiods: readonly Istiod[]): MachineOptions {
  const [root, certs] = [join(site.folder, 'root'), join(site.folder, 'certs')];
  const proxyMetadata = {
    ISTIO_META_AUTO_REGISTER_GROUP: 'vm',
    ISTIO_META_CLUSTER_ID: 'Kubernetes',
    ISTIO_METAJSON_LABELS: '{"app":"vm"}',
    ISTIO_META_DNS_CAPTURE: 'true',
    CAPTURE_ALL_DNS: 'true',
    POD_NAMESPACE: 'shop',
    SERVICE_ACCOUNT: 'cart',
  };
  put(root, 'etc/istio/config/mesh', JSON.stringify({ defaultConfig: { proxyMetadata, readinessProbe: probe } }));
  put(
    root,
    'etc/hosts',
    ['127.0.0.1 localhost', ...istiods.map(({ host, serverName }) => `${host} ${serverName}`), ''].join('\n'),
  );
  put(root, 'run/secrets/tokens/istio-token', mesh.token('shop', 'cart'));
  for (const folder of [certs, join(root, 'etc/certs')]) mkdirSync(folder);
  execFileSync('chown', ['1337:1337', certs]);
  const mounts = `cp /etc/passwd /etc/group "$0/etc"
    mount --bind "$0/run" /run
    mount -t overlay overlay -o "lowerdir=$0/etc:/etc" /etc
    mount --bind "$0/../certs" /etc/certs
    exec "$@"`;
  const identity = { FILE_MOUNTED_CERTS: '', PROV_CERT: '/etc/certs', OUTPUT_CERTS: '/etc/certs', SECRET_TTL: '40s' };
  return {
    env: { ...proxyMetadata, POD_NAME: 'vm-1', ...identity },
    wrapper: ['unshare', '--mount', 'sh', '-ec', mounts, root],
  };
}

interface Entry {
  readonly metadata: { readonly name: string; readonly annotations: Readonly<Record<string, string>> };
  readonly status?: { readonly conditions?: readonly { readonly type: string; readonly status: string }[] };
}

interface EntryList {
  readonly metadata: { readonly resourceVersion: string };
  readonly items: readonly Entry[];
}

/** The name, the istiod that controls it, and the health. */
function summarize({ metadata: { name, annotations }, status }: Entry): string {
  const health = status?.conditions?.find(({ type }) => type === 'Healthy')?.status;
  return `${name} ${annotations['istio.io/workloadController']?.replace(/-\w+-\w+$/, '')} ${health}`;
}

/** A watch also shows states that lasted only a moment. */
function changesSince(mesh: Mesh, { metadata }: EntryList): readonly string[] {
  const path = `${entries}?watch=true&timeoutSeconds=3&resourceVersion=${metadata.resourceVersion}`;
  return mesh
    .kubectl('get', '--raw', path)
    .trim()
    .split('\n')
    .map((line) => {
      const { type, object } = JSON.parse(line) as { readonly type: string; readonly object: Entry };
      return `${type} ${summarize(object)}`;
    });
}
