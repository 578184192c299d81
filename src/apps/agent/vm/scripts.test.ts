// The shell scripts that start a proxy, with stubs for the programs that need root.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { hostname, tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { fakeHost } from '../testing/fake-host.ts';
import { replaceRules } from './interception.ts';
import { findRunning, startProxy } from './running.ts';

const folder = mkdtempSync(join(tmpdir(), 'fairway-scripts-'));
after(() => rmSync(folder, { recursive: true }));
cpSync('deploy/vm', folder, { recursive: true });
writeFileSync(join(folder, 'discovery-address'), 'mesh.test:15012 \n');
const stubs = {
  chown: 'echo chown "$@"',
  sysctl: 'exit 1',
  setpriv: 'env; ls -ld .; readlink var/run/secrets/*; echo "$@"',
  agent: 'echo "$@"',
};
for (const [name, text] of Object.entries(stubs))
  writeFileSync(join(folder, name), `#!/bin/sh\n${text}\n`, { mode: 0o755 });

const ports = { PROXY_STATUS_PORT: '1', PROXY_ADMIN_PORT: '2', PROXY_REPORT_PORT: '3' };
const rows: readonly (readonly [script: string, env: Readonly<Record<string, string>>, output: RegExp])[] = [
  ['start.sh', { ISTIO_SVC_IP: '203.0.113.7' }, /^INSTANCE_IP=203\.0\.113\.7$/m],
  ['start.sh', {}, new RegExp(`^POD_NAME=${hostname().split('.')[0]}$`, 'm')],
  ['start.sh', {}, /^\/var\/run\/secrets\/workload-spiffe-credentials$/m],
  ['start.sh', {}, /^drwxr-x--- /m],
  ['start.sh', { ISTIO_NAMESPACE: 'shop' }, /^POD_NAMESPACE=shop$/m],
  ['start.sh', { ISTIO_SERVICE: 'vm.shop' }, /serviceCluster: 'vm\.shop'/],
  ['start.sh', { ISTIO_AGENT_FLAGS: '--proxyLogLevel debug' }, /proxy sidecar --proxyLogLevel debug$/m],
  ['start.sh', { ISTIO_INBOUND_INTERCEPTION_MODE: 'TPROXY', ENVOY_USER: 'daemon' }, /--reuid root --regid [1-9]/],
  ['start.sh', { CA_ADDR: 'istiod-1-25-2.istio-system.svc:15012' }, /^CA_ADDR=mesh\.test:15012$/m],
  ['start.sh', { CA_ROOT_CA: '/old.pem' }, /^CA_ROOT_CA=.*\/root-cert\.pem$/m],
  ['start.sh', { CA_ADDR: 'ca.test:443' }, /^CA_ADDR=ca\.test:443$/m],
  ['start.sh', { CA_ADDR: 'ca.test:443', CA_ROOT_CA: 'SYSTEM' }, /^CA_ROOT_CA=SYSTEM$/m],
  ['start.sh', { PROXY_TRIAL: 'true' }, /^WASM_HTTP_REQUEST_MAX_RETRIES=1$/m],
  ['intercept.sh', {}, /^warning: .*Linux 5\.14.*\nistio-iptables/],
  ['intercept.sh', { ISTIO_CUSTOM_IP_TABLES: 'true' }, /^warning: .*\n$/],
];
for (const [script, given, output] of rows)
  test(`${script} with ${JSON.stringify(given)} prints ${output}`, () => {
    const env = { PATH: `${folder}:${process.env['PATH']}`, ENVOY_USER: 'root', ...ports, ...given };
    const cwd = mkdtempSync(join(folder, 'slot-'));
    const { status, stdout, stderr } = spawnSync('/bin/sh', [join(folder, script)], { cwd, env, encoding: 'utf8' });
    assert.equal(status, 0, stderr);
    assert.match(`${stderr}${stdout}`, output);
  });

for (const [name, own, exempt] of [
  ['istio-proxy', '1337', '7,1337'],
  ['istio-proxy', '7', '7'],
  ['root', '0', '7'],
] as const)
  test(`for a proxy with the group 7 and a daemon with ${name} (${own}), intercept.sh exempts ${exempt}`, () => {
    const bin = mkdtempSync(join(folder, 'bin-'));
    const id = `#!/bin/sh\ncase "$*" in -gn) echo ${name} ;; -g) echo ${own} ;; *) echo 7 ;; esac\n`;
    writeFileSync(join(bin, 'id'), id, { mode: 0o755 });
    const env = { PATH: `${bin}:${folder}:${process.env['PATH']}`, ...ports };
    const { stdout } = spawnSync('/bin/sh', [join(folder, 'intercept.sh')], { env, encoding: 'utf8' });
    assert.equal(stdout, `istio-iptables --reconcile -g ${exempt}\n`);
  });

test('start.sh keeps WebSockets only with an Envoy that knows the flag for it', () => {
  const env = { PATH: `${folder}:${process.env['PATH']}`, ENVOY_USER: 'root', ...ports };
  const isSet = (envoy: string): boolean => {
    writeFileSync(join(folder, 'envoy'), envoy);
    const cwd = mkdtempSync(join(folder, 'slot-'));
    return spawnSync('/bin/sh', [join(folder, 'start.sh')], { cwd, env }).stdout.includes(
      'FAIRWAY_KEEP_WEBSOCKETS=true',
    );
  };
  assert.deepEqual([isSet('\0use_connection_event_drain\0'), isSet('\0')], [true, false]);
});

test('start.sh and fairway-agent.service create a missing folder for Wasm modules, and do not change one that exists', () => {
  const modules = join(folder, 'modules');
  const env = { PATH: `${folder}:${process.env['PATH']}`, ENVOY_USER: 'root', FAIRWAY_WASM_FOLDER: modules, ...ports };
  const [inUnit = ''] =
    /(?<=^ExecStartPre=-\+).*istio\/data.*/m.exec(readFileSync('deploy/vm/fairway-agent.service', 'utf8')) ?? [];
  for (const args of [[join(folder, 'start.sh')], ['-c', inUnit.replaceAll('/var/lib/istio/data', modules)]]) {
    const setsOwner = (): boolean => {
      const { stdout } = spawnSync('/bin/sh', args, { cwd: mkdtempSync(join(folder, 'slot-')), env, encoding: 'utf8' });
      return /^chown -h \S+ \S+\/modules$/m.test(stdout);
    };
    assert.deepEqual([setsOwner(), setsOwner()], [true, false]);
    rmSync(modules, { recursive: true });
  }
});

test("mxagent's unit reads Istio's settings as a shell does", () => {
  const unit = readFileSync('deploy/vm/mxagent.service', 'utf8').replaceAll('\\\n', ' ');
  const [, command = ''] = /^ExecStart=(.*)$/m.exec(unit) ?? [];
  const local = command
    .replace(/\/var\/lib\/istio\/envoy|\/etc\/mxagent/g, folder)
    .replace('/usr/bin/mxagent run', 'env');
  writeFileSync(join(folder, 'sidecar.env'), 'A=1 # a comment\nB=1\n');
  writeFileSync(join(folder, 'cluster.env'), 'export B="$A,22"\n');
  const { stdout } = spawnSync('/bin/sh', ['-c', local], { env: {}, encoding: 'utf8' });
  assert.deepEqual(stdout.match(/^[AB]=.*/gm)?.sort(), ['A=1', 'B=1,22']);
});

for (const [state, expected] of [
  ['stopping', 'stop\n'],
  ['running', ''],
  ['degraded', ''],
])
  test(`mxagent's unit ${expected === '' ? 'keeps' : 'ends'} the proxies if the system is ${state}`, () => {
    const unit = readFileSync('deploy/vm/mxagent.service', 'utf8')
      .replaceAll('\\\n', ' ')
      .replaceAll('$$', () => '$');
    const [, command = ''] = /^ExecStopPost=(.*)$/m.exec(unit) ?? [];
    const local = command
      .replace('systemctl is-system-running', `echo ${state}; false`)
      .replace('/usr/bin/mxagent', 'echo');
    const { status, stdout } = spawnSync('/bin/sh', ['-c', local], { env: {}, encoding: 'utf8' });
    assert.deepEqual([status, stdout], [0, expected]);
  });

for (const [env, calls] of [
  [{}, 3],
  [{ ISTIO_CUSTOM_IP_TABLES: 'true' }, 0],
] as const)
  test(`with ${JSON.stringify(env)}, fairway-agent.service changes the interception rules ${calls} times`, () => {
    const unit = readFileSync('deploy/vm/fairway-agent.service', 'utf8').replaceAll('$$', () => '$');
    const commands = unit.match(/(?<=^Exec\w+=\+).*istio-iptables.*/gm) ?? [];
    const local = commands.join('\n').replaceAll('/usr/local/bin/pilot-agent', 'echo');
    const { status, stdout } = spawnSync('/bin/sh', ['-ec', local], { env, encoding: 'utf8' });
    assert.deepEqual([status, stdout.match(/istio-iptables/g)?.length ?? 0], [0, calls]);
  });

for (const unit of ['mxagent', 'fairway-agent'])
  test(`${unit}.service resolves names without nscd, whose queries are intercepted`, () => {
    assert.match(
      readFileSync(`deploy/vm/${unit}.service`, 'utf8'),
      /^After=.* nscd\.service$[^]*^InaccessiblePaths=-\/run\/nscd$/m,
    );
  });

test('a proxy starts in an empty folder, and a link of the last one is not followed', () => {
  const [run, other] = [join(folder, 'run'), join(folder, 'other')];
  mkdirSync(join(run, '0'), { recursive: true });
  writeFileSync(other, 'kept');
  symlinkSync(other, join(run, '0/proxy.json'));
  const fake = fakeHost({});
  const spawn: typeof fake.processes.spawn = (program) => {
    spawnSync(program.path, program.args, { env: { ...process.env, ...program.env } });
    return fake.processes.spawn(program);
  };
  startProxy(
    { ...fake, processes: { ...fake.processes, spawn } },
    { state: folder, run },
    { revision: 'a', slot: 0, isAlone: true },
  );
  assert.deepEqual([readFileSync(other, 'utf8'), readdirSync(join(run, '0'))], ['kept', []]);
  assert.match(readFileSync(join(run, '0.json'), 'utf8'), /"revision":"a"/);
});

test('the rules follow the settings of the running proxy, not those of a later daemon', () => {
  const folders = { state: folder, run: join(folder, 'run-2') };
  mkdirSync(join(folder, 'versions/a'), { recursive: true });
  writeFileSync(join(folder, 'versions/a/intercept.sh'), '#!/bin/sh\necho "$OLD,$NEW,$FAIRWAY_RESOLV_CONF"', {
    mode: 0o755,
  });
  const [fake, outputs] = [fakeHost({}), [] as string[]];
  const daemonWith = (settings: object): typeof fake => {
    const spawn: typeof fake.processes.spawn = (program) => {
      const env = { ...process.env, ...settings, ...program.env };
      outputs.push(spawnSync(program.path, program.args, { env, encoding: 'utf8' }).stdout);
      return fake.processes.spawn(program);
    };
    return { ...fake, processes: { ...fake.processes, spawn } };
  };
  startProxy(daemonWith({ OLD: "a 'b'" }), folders, { revision: 'a', slot: 0, isAlone: true });
  for (const isReady of [true, false])
    void replaceRules(daemonWith({ NEW: 'c' }), folders, { revision: 'a', slot: 0, isReady });
  const copy = join(folders.run, '0.resolv.conf');
  assert.deepEqual(outputs.slice(1), [`a 'b',,${copy}\n`, ',c,\n']);
  assert.equal(readFileSync(copy, 'utf8'), readFileSync('/etc/resolv.conf', 'utf8'));
});

test('a daemon finds proxies by the files that every version writes, and not by those that a proxy can write', () => {
  const record = '{"revision":"a","pid":7,"startTicks":1,"fieldOfLaterVersion":true}';
  const fake = fakeHost({ files: { '/run/1.json': record, '/run/2/proxy.json': record } });
  const host = { ...fake, processes: { ...fake.processes, startTicks: () => 1 } };
  const found = findRunning(host, { state: '/state', run: '/run' });
  assert.deepEqual(
    found.map(({ slot, revision, pid }) => [slot, revision, pid]),
    [[1, 'a', 7]],
  );
});
