// What the daemon does when it cannot write, and what it reports. test/vm runs it with real proxies.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ArtifactResult, ArtifactSource } from '../../../ports/artifacts.ts';
import { answer, fakeHost } from '../testing/fake-host.ts';
import { runMxagent } from './commands.ts';
import { slotPath } from './layout.ts';

const onOld = JSON.stringify({ phase: { at: 'idle' }, requested: '1-25-2', serving: '1-25-2' });
const stateFile = '/var/lib/mxagent/state.json';
const downloadError = '/var/lib/mxagent/versions/1-27-0/start.sh does not exist';

/** A machine whose tag asks for another revision. `status` is what its proxies answer to a readiness check. */
function machine({ isFull = false, status = 200, interceptCode = 0, mayRemove = true }) {
  const disk = { isFull };
  const fake = fakeHost({
    files: {
      [stateFile]: onOld,
      '/etc/mxagent/revision': '1-26-0\n',
      '/var/lib/mxagent/versions/1-25-2/start.sh': '',
      '/var/lib/mxagent/versions/1-26-0/start.sh': '',
      '/var/lib/mxagent/versions/1-26-0/discovery-address': 'istiod.test:15012',
    },
    fetch: () => answer(status),
  });
  const write: typeof fake.files.write = (path, content) =>
    disk.isFull && path === stateFile ? `${path}: no space left on device` : fake.files.write(path, content);
  const spawn: typeof fake.processes.spawn = (program) => ({
    ...fake.processes.spawn(program),
    ...(program.args[2]?.endsWith('intercept.sh') && { ended: Promise.resolve({ kind: 'code', code: interceptCode }) }),
  });
  const processes = { ...fake.processes, spawn };
  const host = {
    ...fake,
    files: { ...fake.files, write, remove: mayRemove ? fake.files.remove : () => {} },
    processes,
  };
  const start = (env: Readonly<Record<string, string>> = {}, ...args: readonly string[]): Promise<number> =>
    runMxagent({ args, env, host, self: ['mxagent'], openStore: () => assert.fail('no store is configured') });
  return { fake, disk, start };
}

test('on a full disk the state and the proxy stay as they are, until there is space again', async () => {
  const { fake, disk, start } = machine({ isFull: true });
  void start({}, 'run');
  await fake.advance(9000);
  assert.equal(fake.written.get(stateFile), onOld);
  assert.equal(fake.lines.filter((line) => line.includes('no space left')).length, 1);
  assert.ok(!fake.ran.some((command) => command.includes('unshare')));
  assert.match(JSON.stringify(await fake.ask({ path: '/status' })), /downloadError.*no space left/);
  await start({}, 'status');
  assert.match(fake.lines.at(-1) ?? '', /"diskError": ".*no space left/);
  disk.isFull = false;
  await fake.advance(9000);
  await start({}, 'status');
  assert.doesNotMatch(fake.lines.at(-1) ?? '', /diskError/);
  assert.ok(fake.ran.some((command) => command.includes('unshare') && command.includes('try 1-26-0')));
});

test("the trial gets the machine's address, by which istiod finds its inbound configuration", async () => {
  const { fake, start } = machine({});
  void start({}, 'run');
  await fake.advance(9000);
  const trial = fake.ran.find((command) => command.includes('unshare'));
  assert.ok(trial?.includes(`export INSTANCE_IP="$0"; exec "$@" ${fake.net.addresses([])[0]} unshare`), trial);
});

test('a second daemon ends with exit code 3 and changes nothing', async () => {
  const { fake, start } = machine({});
  fake.files.write('/run/mxagent/daemon.pid', '4711\n99\n');
  assert.equal(await start({}, 'run'), 3);
  assert.deepEqual([fake.written.get(stateFile), fake.spawned], [onOld, []]);
});

test('a daemon starts if another process has the PID of the last one', async () => {
  const { fake, start } = machine({});
  fake.files.write('/run/mxagent/daemon.pid', '4711\n98\n');
  void start({}, 'run');
  await fake.advance(1000);
  assert.equal(fake.written.get('/run/mxagent/daemon.pid'), '42\n7\n');
});

for (const [line, code] of [
  ['unpin -h', 0],
  ['pin --help', 0],
  ['unpin --dry-run', 2],
  ['stop --dry-run', 2],
  ['--force unpin', 2],
  ['pin 1-26-0 extra', 2],
] as const)
  test(`mxagent ${line} exits with ${code} and changes nothing`, async () => {
    const { fake, start } = machine({});
    const status = () => start({}, 'status').then(() => fake.lines.at(-1));
    await start({}, 'pin', '1-24-5');
    const before = await status();
    assert.match(before ?? '', /"pin": "1-24-5"/);
    assert.deepEqual([await start({}, ...line.split(' ')), await status(), fake.spawned], [code, before, []]);
  });

test('try changes nothing outside the namespaces of a trial', async () => {
  const { fake, start } = machine({});
  assert.equal(await start({}, 'try', '1-26-0'), 2);
  assert.deepEqual([fake.ran, fake.spawned], [[], []]);
});

test('the version that serves is downloaded again if its folder is missing', async () => {
  const fake = fakeHost({ files: { [stateFile]: onOld } });
  const begun: string[] = [];
  const install: ArtifactSource['install'] = ({ revision }) => new Promise(() => begun.push(revision));
  const openStore = () => ({ install, keep: () => Promise.resolve() });
  void runMxagent({ args: ['run', '--store', 'store'], env: {}, host: fake, self: [], openStore });
  await fake.advance(1000);
  assert.deepEqual(begun, ['1-25-2']);
});

test('a pin replaces the tag', async () => {
  const { fake, start } = machine({});
  assert.equal(await start({}, 'pin', '1-25-2'), 0);
  void start({}, 'run');
  await fake.advance(9000);
  assert.equal(fake.written.get(stateFile), onOld);
  assert.equal(await start({}, 'unpin'), 0);
  await fake.advance(9000);
  assert.notEqual(fake.written.get(stateFile), onOld);
});

test('unpin fails if the pin stays', async () => {
  const { fake, start } = machine({ mayRemove: false });
  await start({}, 'pin', '1-27-0');
  assert.equal(await start({}, 'unpin'), 69);
  assert.match(fake.errorLines.join(), /cannot remove .*pin; run the command as root/);
});

test('the report shows the revisions and the pin, and can only be read', async () => {
  const { fake, start } = machine({});
  await start({}, 'pin', '1-27-0');
  void start({}, 'run');
  await fake.advance(1000);
  const report = { requested: '1-27-0', serving: '1-25-2', isIdle: false, downloadError, pinned: '1-27-0' };
  assert.equal((await fake.ask({ path: '/status' }))?.body, `${JSON.stringify(report)}\n`);
  assert.equal((await fake.ask({ path: '/status', method: 'POST' }))?.status, 405);
  assert.equal((await fake.ask({ path: '/pin' }))?.status, 404);
});

test('status shows why a download has failed, and the time of the next attempt', async () => {
  const { fake, start } = machine({});
  await start({}, 'pin', '1-27-0');
  void start({}, 'run');
  await fake.advance(1000);
  assert.equal(await start({}, 'status'), 0);
  const phase = { at: 'downloading', revision: '1-27-0', attempts: 2, downloadError, retryAt: '2001-09-09T01:46:45Z' };
  assert.deepEqual(JSON.parse(fake.lines.at(-1) ?? '').phase, phase);
});

test('a folder without a state is an error for status, and a warning for pin and unpin', async () => {
  for (const [args, code, level] of [
    [['status'], 69, 'error'],
    [['pin', '1-25-2'], 0, 'warning'],
    [['unpin'], 0, 'warning'],
  ] as const) {
    const { fake, start } = machine({});
    assert.equal(await start({ MXAGENT_STATE_FOLDER: '/wrong' }, ...args), code);
    assert.match(fake.errorLines.join(), new RegExp(`^${level}: .* /wrong.*--state-folder`));
    assert.deepEqual(fake.lines, []);
  }
});

test('the failure of a trial or of intercept.sh names the script and its exit code', async () => {
  const { fake } = machine({});
  const spawn: typeof fake.processes.spawn = (program) => ({
    ...fake.processes.spawn(program),
    ended: Promise.resolve({ kind: 'code', code: 1 }),
  });
  const host = { ...fake, processes: { ...fake.processes, spawn, pid: 1 } };
  const start = (...args: readonly string[]): Promise<number> =>
    runMxagent({ args, env: {}, host, self: [], openStore: () => assert.fail('no store') });
  assert.equal(await start('try', '1-26-0'), 1);
  assert.deepEqual(fake.errorLines, ['its proxy did not get ready: start.sh ended with exit code 1']);
  void start('run');
  await fake.advance(20_000);
  assert.match(JSON.stringify((await fake.ask({ path: '/status' }))?.body), /intercept.sh ended with exit code 1/);
});

test('a tag that changes during a download aborts it, and does not start a second one beside it', async () => {
  const { fake } = machine({});
  fake.files.remove(stateFile);
  const download = Promise.withResolvers<ArtifactResult>();
  const begun: string[] = [];
  const store: ArtifactSource = {
    keep: () => Promise.resolve(),
    install: ({ revision, signal }) => {
      begun.push(revision);
      signal?.addEventListener('abort', () => begun.push('abort'));
      return download.promise;
    },
  };
  void runMxagent({ args: ['run', '--store', 'store'], env: {}, host: fake, self: [], openStore: () => store });
  for (const revision of ['1-26-0', '1-27-0', '1-28-0']) {
    fake.files.write('/etc/mxagent/revision', revision);
    await fake.advance(6000);
  }
  assert.deepEqual(begun, ['1-26-0', 'abort']);
  download.resolve({ kind: 'failed', because: 'it is wrong', isFinal: true });
  await fake.advance(1000);
  assert.deepEqual(begun, ['1-26-0', 'abort', '1-28-0']);
});

test('systemd learns that the daemon has started and still works', async () => {
  const { fake, start } = machine({});
  void start({ NOTIFY_SOCKET: '/run/systemd/notify', WATCHDOG_USEC: '4000000' }, 'run');
  await fake.advance(5000);
  const sent = fake.ran.filter((command) => command.startsWith('systemd-notify'));
  assert.deepEqual(sent, ['systemd-notify --ready', 'systemd-notify WATCHDOG=1', 'systemd-notify WATCHDOG=1']);
});

test('an intercept.sh that hangs delays no other effect, and is killed with its children after a minute', async () => {
  const { fake } = machine({});
  void runMxagent({ args: ['run'], env: {}, host: fake, self: [], openStore: () => assert.fail('no store') });
  await fake.advance(9000);
  assert.ok(fake.ran.some((command) => command.includes('try 1-26-0')));
  assert.equal(fake.signals.length, 0, 'the old proxy does not drain');
  await fake.advance(60_000);
  assert.match(fake.signals.join(), /^\d+ SIGKILL -4711$/);
});

test('a first proxy whose intercept.sh hangs is reported as failed', async () => {
  const { fake } = machine({});
  fake.files.remove(stateFile);
  void runMxagent({ args: ['run'], env: {}, host: fake, self: [], openStore: () => assert.fail('no store') });
  await fake.advance(70_000);
  assert.match(JSON.stringify((await fake.ask({ path: '/status' }))?.body), /intercept.sh did not end within 60 s/);
});

const changing = (at: string): object => ({ serving: '1-25-2', phase: { at, revision: '1-26-0', sinceMs: 0 } });
const firstHasFailed = { phase: { at: 'idle' }, failed: { revision: '1-26-0', because: 'a fault' } };
const boots: readonly (readonly [when: string, state: object, rules: string])[] = [
  ['for the first time', { phase: { at: 'idle' } }, '1-26-0'],
  ['after its first proxy has failed', firstHasFailed, '1-26-0'],
  ['with a revision that serves', { serving: '1-26-0', phase: { at: 'idle' } }, '1-26-0'],
  ['during a download', changing('downloading'), '1-25-2'],
  ['during a trial', changing('testing'), '1-25-2'],
  ['while a proxy joins', changing('joining'), '1-25-2'],
  ['during a drain', changing('draining'), '1-25-2'],
];
for (const [when, state, rules] of boots)
  test(`a machine that boots ${when} gets interception rules although no proxy gets ready`, async () => {
    const { fake, start } = machine({ status: 503 });
    fake.files.write(stateFile, JSON.stringify({ requested: '1-26-0', ...state }));
    void start({}, 'run');
    await fake.advance(20_000);
    assert.deepEqual(intercepts(fake), [`/var/lib/mxagent/versions/${rules}/intercept.sh`]);
    assert.doesNotMatch(fake.lines.join(), /serves/);
  });

test('a machine that boots with a full disk gets its interception rules and its proxy', async () => {
  const { fake, start } = machine({ isFull: true, status: 503 });
  void start({}, 'run');
  await fake.advance(25_000);
  assert.equal(intercepts(fake).length, 1);
  assert.equal(fake.spawned.filter(({ args }) => args.at(-1)?.endsWith('1-25-2/start.sh')).length, 1);
});

test('interception rules that fail after a boot are tried again', async () => {
  const { fake, start } = machine({ status: 503, interceptCode: 1 });
  void start({}, 'run');
  await fake.advance(12_000);
  assert.equal(intercepts(fake).length, 3);
  assert.match(fake.lines.join(), /cannot add the interception rules.*exit code 1/);
});

function intercepts({ spawned }: ReturnType<typeof fakeHost>): readonly string[] {
  return spawned.map(({ args }) => args[2] ?? '').filter((path) => path.endsWith('intercept.sh'));
}

for (const text of [undefined, '{}'])
  test(`with ${text ?? 'no file'} as the state, the next revision still gets a trial beside the running proxy`, async () => {
    const { fake, start } = machine({});
    if (text === undefined) fake.files.remove(stateFile);
    else fake.files.write(stateFile, text);
    const record = { revision: '1-25-2', pid: 4711, startTicks: 99 };
    fake.files.write(`${slotPath({ state: '', run: '/run/mxagent' }, 0)}.json`, JSON.stringify(record));
    void start({}, 'run');
    await fake.advance(9000);
    assert.ok(fake.ran.some((command) => command.includes('try 1-26-0')));
  });

test('an invalid setting and a missing tag are logged once', async () => {
  const { fake, start } = machine({});
  void start({ MXAGENT_TAG_SOURCE: 'EC2', MXAGENT_TAG_FILE: '/none' }, 'run');
  await fake.advance(12_000);
  const count = (pattern: RegExp): number =>
    [...fake.lines, ...fake.errorLines].filter((line) => pattern.test(line)).length;
  assert.deepEqual([count(/MXAGENT_TAG_SOURCE=EC2 is not/), count(/tag is missing.*\/none/)], [1, 1]);
});

test('the time in which the disk is full does not count against a new revision', async () => {
  const { fake, disk, start } = machine({ isFull: true });
  const phase = { at: 'testing', revision: '1-26-0', sinceMs: 0 };
  fake.files.write(stateFile, JSON.stringify({ phase, requested: '1-26-0', serving: '1-25-2' }));
  void start({}, 'run');
  await fake.advance(131_000);
  disk.isFull = false;
  await fake.advance(30_000);
  assert.doesNotMatch(fake.lines.join(), /was not ready/);
  assert.match(fake.lines.join(), /now joining/);
});
