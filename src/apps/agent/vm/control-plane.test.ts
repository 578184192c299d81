import assert from 'node:assert/strict';
import { test } from 'node:test';
import { answer, fakeHost } from '../testing/fake-host.ts';
import { runMxagent } from './commands.ts';
import { coverScript } from './hide-sockets.ts';

const listeners = 'a::0.0.0.0:15001\nb::[::1]:80\nc::@abstract\nunix:///run/shop/a_0::/run/shop/a\nd::/run/shop/b\n';

/** The ends of the relays that a command of mxagent opens. */
async function relaysOf(args: readonly string[], env: Readonly<Record<string, string>>) {
  const fake = fakeHost({
    files: {
      '/var/lib/mxagent/state.json': JSON.stringify({ phase: { at: 'idle' }, requested: 'a', serving: 'a' }),
      '/etc/mxagent/revision': 'b',
      '/etc/nsswitch.conf': 'passwd: files sss\nhosts: resolve [!UNAVAIL=return] files\n',
      '/var/run/nscd': '',
      '/run/mxagent/old-proxy.json': JSON.stringify({ '/listeners': listeners }),
      '/var/lib/mxagent/versions/b/start.sh': '',
      '/var/lib/mxagent/versions/b/discovery-address': 'mesh.test:15012',
    },
    fetch: () => answer(200),
  });
  const relays: (readonly [from: string, to: string])[] = [];
  const relay: typeof fake.net.relay = (from, to) => {
    relays.push([Object.values(from).join(':'), Object.values(to).join(':')]);
    return fake.net.relay(from, to);
  };
  const programs: string[] = [];
  const run: typeof fake.processes.run = (program, words) => {
    programs.push([program, ...words].join(' '));
    return fake.processes.run(program, words);
  };
  const host = { ...fake, net: { ...fake.net, relay }, processes: { ...fake.processes, run, pid: 1 } };
  void runMxagent({ args, env, host, self: ['mxagent'], openStore: () => assert.fail() });
  await fake.advance(9000);
  return { relays, programs, written: fake.written, hosts: fake.written.get('/run/mxagent/hosts') ?? '' };
}

const controlPlane = '127.0.0.2:15012 mesh.test:15012';
for (const [ca, routes] of [
  ['', [controlPlane]],
  ['mesh.test:15012', [controlPlane]],
  ['mesh.test:443', [controlPlane, '127.0.0.2:443 mesh.test:443']],
  ['ca.test:15012', [controlPlane, '127.0.0.3:15012 ca.test:15012']],
  ['localhost:15012', [controlPlane, '127.0.0.1:15012 localhost:15012']],
  ['192.0.2.1:443', [controlPlane, '192.0.2.1:443 192.0.2.1:443']],
] as const)
  test(`a trial with CA_ADDR=${ca} reaches its control plane and its CA`, async () => {
    const outside = new Map((await relaysOf(['run'], { CA_ADDR: ca })).relays);
    const { relays, hosts } = await relaysOf(['try', 'b'], { CA_ADDR: ca });
    assert.deepEqual(
      relays.map(([from, socket]) => `${from} ${outside.get(socket)}`),
      routes,
    );
    assert.match(hosts, /^127\.0\.0\.2 mesh\.test$/m);
    assert.equal(hosts.includes('127.0.0.3 ca.test\n'), ca.startsWith('ca.'));
  });

test('a trial asks no service of the machine for the addresses of names', async () => {
  const { programs, written } = await relaysOf(['try', 'b'], {});
  assert.equal(written.get('/run/mxagent/nsswitch.conf'), 'passwd: files sss\nhosts: files\n');
  assert.deepEqual(programs.filter((line) => line.startsWith('mount')).slice(1), [
    'mount --bind /run/mxagent/nsswitch.conf /etc/nsswitch.conf',
    'mount -t tmpfs tmpfs /var/run/nscd',
  ]);
});

test('a trial covers each folder in which the old proxy has Unix sockets', async () => {
  const { programs } = await relaysOf(['try', 'b'], {});
  assert.deepEqual(
    programs.filter((line) => line.includes(coverScript)),
    [`/bin/sh -ec ${coverScript} /run/shop /run/mxagent/cover`],
  );
});
