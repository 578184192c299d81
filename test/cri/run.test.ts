// Tests `fairway pod run --runtime cri` as a program with containerd: the environment of containers, and that all
// sandboxes are removed.
import assert from 'node:assert/strict';
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, type TestContext, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { echoMs } from '../../src/cli/shared/stop-signal.ts';
import { type RunningPods, runPods } from '../process/run.ts';
import { layout } from '../rig/layout.ts';
import { containerdDown, containerdUp, ctr, startRelay } from './containerd.ts';

before(containerdUp);
after(containerdDown);

const flags = ['--runtime', 'cri', '--endpoint', `unix://${layout.containerdSocket}`];
const image = 'rig.test/busybox:1';
/** Prints `up`, and exits on TERM. */
const serverScript = 'trap "echo drained; exit 0" TERM; echo up; while :; do sleep 0.05; done';

test('a container has its address, environment, volumes, user and limits, and a termination message', async () => {
  const config = { kind: 'ConfigMap', metadata: { name: 'settings' }, data: { greeting: 'hello' } };
  const script = [
    'id',
    'echo "$GREETING from $IP on $(hostname)"',
    'grep -c "$IP.*set-up" /etc/hosts',
    'grep -E "NoNewPrivs|Seccomp:" /proc/self/status',
    'touch /mine 2>/dev/null || echo read-only',
    'cat /sys/fs/cgroup/memory.max /sys/fs/cgroup/memory/memory.limit_in_bytes 2>/dev/null',
    'touch /settings/scratch/file && echo written',
    'touch /settings/file 2>&1',
    'echo because >/dev/termination-log',
    'exit 3',
  ];
  const pod = podOf('set-up', script.join('; '), {
    restartPolicy: 'Never',
    securityContext: { runAsUser: 1234, runAsGroup: 2345, fsGroup: 3456 },
    volumes: [
      { name: 'work', emptyDir: {} },
      { name: 'settings', configMap: { name: 'settings' } },
    ],
    main: {
      securityContext: { readOnlyRootFilesystem: true, allowPrivilegeEscalation: false },
      resources: { limits: { memory: '64Mi', cpu: '500m' } },
      env: [
        { name: 'GREETING', valueFrom: { configMapKeyRef: { name: 'settings', key: 'greeting' } } },
        { name: 'IP', valueFrom: { fieldRef: { fieldPath: 'status.podIP' } } },
      ],
      volumeMounts: [
        { name: 'settings', mountPath: '/settings' },
        { name: 'work', mountPath: '/settings/scratch' },
      ],
    },
  });
  const run = runPods([config, pod], [...flags, '-o', 'json', '-q']);
  assert.equal(await run.ended, 1, run.stderr());
  for (const line of [
    /uid=1234.* gid=2345.*3456/,
    /hello from 10\.245\.\d+\.\d+ on set-up/,
    /main \| 1$/m,
    /NoNewPrivs:\s+1/,
    /Seccomp:\s+2/,
    /read-only/,
    /67108864/,
    /written/,
    /settings\/file: Read-only file system/,
  ])
    assert.match(run.stderr(), line);
  assert.match(run.stdout(), /"message": ?"because/);
  assertNoContainers();
  run.remove();
});

test('network probes, logs and exec work; the first Ctrl-C deletes the pod with its grace period', async () => {
  const script = `mkdir /tmp/www; echo ok >/tmp/www/index.html; httpd -p 8080 -h /tmp/www; ${serverScript}`;
  const readinessProbe = { httpGet: { path: '/index.html', port: 8080 }, periodSeconds: 1 };
  const startupProbe = { tcpSocket: { port: 8080 }, periodSeconds: 1 };
  const run = runPods(podOf('web', script, { main: { readinessProbe, startupProbe } }), flags);
  await untilReady(run);
  assert.match(run.fairway('logs', 'web').stdout, /^up$/m);
  const executed = run.fairway('exec', 'web', '--', 'sh', '-c', 'echo inside; echo wrong >&2; exit 4');
  assert.match(executed.stdout, /inside/);
  assert.match(executed.stderr, /wrong/);
  assert.notEqual(executed.status, 0);
  run.child.kill('SIGINT');
  assert.equal(await run.ended, 0, run.stderr());
  assert.match(run.stdout() + run.stderr(), /drained/);
  assertNoContainers();
  run.remove();
});

test('the second Ctrl-C kills the pod', async () => {
  const run = runPods(podOf('deaf', 'echo up; sleep 600'), flags);
  await run.saw(/\| up/);
  await interruptTwice(run);
  assert.equal(await run.ended, 1, run.stderr());
  assertNoContainers();
  run.remove();
});

test('a run that has lost its runtime ends at the second Ctrl-C, and says how to remove its pods', async () => {
  const relay = await startRelay();
  const livenessProbe = { exec: { command: ['true'] }, periodSeconds: 1 };
  const pod = podOf('cut-off', serverScript, { main: { livenessProbe } });
  const run = runPods(pod, ['--runtime', 'cri', '--endpoint', `unix://${relay.path}`]);
  await run.saw(/\| up/);
  relay.cut();
  await interruptTwice(run);
  assert.equal(await run.ended, 69, run.stderr());
  assert.match(run.stderr(), /cannot remove the pods from the container runtime[^]*--clean/);
  assert.match(run.fairway('run', ...flags, '--clean').stderr, /Removed 1 sandbox/);
  run.remove();
});

test('a sandbox whose creation got no answer does not block the next attempt', async () => {
  let isFirst = true;
  const relay = await startRelay((chunk, client) => {
    if (!isFirst || !chunk.includes('_unanswered_')) return;
    isFirst = false;
    client.destroy();
  });
  const pod = podOf('unanswered', 'exit 0', { restartPolicy: 'Never' });
  const run = runPods(pod, ['--runtime', 'cri', '--endpoint', `unix://${relay.path}`]);
  assert.equal(await run.ended, 0, run.stderr());
  assert.match(run.stdout() + run.stderr(), /FailedCreatePodSandBox/);
  assertNoContainers();
  relay.cut();
  run.remove();
});

test('a subPath that becomes a link after its check does not lead out of the volume', async (t) => {
  const { folder, pod } = withSubPaths(t);
  const relay = await startRelay((chunk) => {
    if (!chunk.includes('/sub-folder')) return;
    renameSync(join(folder, 'volume/a'), join(folder, 'volume/moved'));
    symlinkSync(join(folder, 'outside'), join(folder, 'volume/a'));
  });
  const run = runPods(pod, ['--runtime', 'cri', '--endpoint', `unix://${relay.path}`]);
  const status = await run.ended;
  relay.cut();
  assert.equal(status, 0, run.stderr());
  assert.match(run.stdout() + run.stderr(), /\| inside inside$/m);
  assert.deepEqual([subPathMounts(), readdirSync(join(folder, 'volume/moved'))], [[], ['file']]);
  run.remove();
});

test('--clean unmounts the subPaths of a killed run, and keeps their files', async (t) => {
  const { folder, pod } = withSubPaths(t);
  const relay = await startRelay((chunk) => {
    if (!chunk.includes('/sub-folder')) return;
    run.child.kill('SIGKILL');
    relay.cut();
  });
  const run = runPods(pod, ['--runtime', 'cri', '--endpoint', `unix://${relay.path}`]);
  await run.ended;
  assert.equal(subPathMounts().length, 2);
  assert.equal(run.fairway('run', ...flags, '--clean').status, 0);
  assert.deepEqual([subPathMounts(), readdirSync(join(folder, 'volume/a'))], [[], ['file']]);
  assertNoContainers();
  run.remove();
});

test('--clean removes the sandbox of a killed run, and keeps that of a running one', async () => {
  const lost = runPods(podOf('lost', serverScript), flags);
  const alive = runPods(podOf('alive', serverScript), flags);
  await Promise.all([lost.saw(/\| up/), alive.saw(/\| up/)]);
  lost.child.kill('SIGKILL');
  await lost.ended;
  assert.equal(containers().length, 4);
  const cleaned = lost.fairway('run', ...flags, '--clean');
  assert.equal(cleaned.status, 0, cleaned.stderr);
  assert.match(cleaned.stderr, /Removed 1 sandbox/);
  assert.equal(containers().length, 2);
  assert.match(alive.fairway('get').stdout, /alive.*Running/);
  assert.match(lost.fairway('run', ...flags, '--clean').stderr, /There was nothing to remove/);
  alive.child.kill('SIGINT');
  assert.equal(await alive.ended, 0);
  assertNoContainers();
  for (const run of [lost, alive]) run.remove();
});

test('the next run removes the sandbox of a killed run', async () => {
  const lost = runPods(podOf('lost', serverScript), flags);
  await lost.saw(/\| up/);
  lost.child.kill('SIGKILL');
  await lost.ended;
  const next = runPods(podOf('next', 'exit 0', { restartPolicy: 'Never' }), flags);
  assert.equal(await next.ended, 0, next.stderr());
  assert.match(next.stderr(), /Removed 1 sandbox/);
  assertNoContainers();
  for (const run of [lost, next]) run.remove();
});

test('a sandbox that another program has killed is recreated', async () => {
  const run = runPods(podOf('shaken', serverScript), flags);
  await run.saw(/\| up/);
  const [sandbox = ''] = /^\S+(?=\s+rig\.test\/pause)/m.exec(ctr('containers', 'ls')) ?? [];
  ctr('tasks', 'kill', '-s', 'KILL', sandbox);
  await run.saw(/\| up[\s\S]*\| up/);
  assert.match(run.fairway('get').stdout, /shaken.*1\/1.*Running.*1/);
  run.child.kill('SIGINT');
  assert.equal(await run.ended, 0);
  assertNoContainers();
  run.remove();
});

test('invalid arguments and manifests are reported before any pod starts', async () => {
  const cases: readonly (readonly [args: readonly string[], status: number, words: RegExp])[] = [
    [['--clean'], 2, /--clean needs --runtime cri/],
    [[], 2, /no manifest given/],
    [['--runtime', 'cri', '--endpoint', 'tcp://10.0.0.1:1', '--clean'], 2, /unix:\/\/\/PATH/],
    [['--runtime', 'cri', '--endpoint', 'unix:///nowhere.sock', '--clean'], 69, /nowhere\.sock is not ready/],
  ];
  const noImage = runPods({ kind: 'Pod', metadata: { name: 'bare' }, spec: { containers: [{ name: 'a' }] } }, flags);
  assert.equal(await noImage.ended, 2);
  assert.match(noImage.stderr(), /spec\.containers\[0\]\.image/);
  for (const [args, status, words] of cases) {
    const done = noImage.fairway('run', ...args);
    assert.equal(done.status, status, done.stderr);
    assert.match(done.stderr, words);
  }
  noImage.remove();
});

test('a privileged container in a pod with a long name starts, and so does an image with its own user and runAsNonRoot', async () => {
  const main = { image: 'rig.test/nonroot:1', securityContext: { runAsNonRoot: true } };
  const privileged = { securityContext: { privileged: true } };
  const run = runPods(
    [
      podOf('user', 'id -u', { restartPolicy: 'Never', main }),
      podOf('long'.repeat(20), 'mount -t tmpfs none /tmp', { restartPolicy: 'Never', main: privileged }),
    ],
    flags,
  );
  await run.saw('user/main | 65532');
  assert.equal(await run.ended, 0, run.stderr());
  run.remove();
});

test('apply of the same file changes nothing, also without a pull policy', async () => {
  const run = runPods(podOf('same', serverScript, { main: { imagePullPolicy: undefined } }), flags);
  await untilReady(run);
  const { stdout } = run.fairway('apply', `${run.folder}/pods.yaml`);
  run.child.kill('SIGINT');
  assert.deepEqual([stdout, await run.ended], ['pod/same unchanged\n', 0]);
  run.remove();
});

test('a missing image with pull policy Never', async () => {
  const run = runPods(
    podOf('imageless', 'true', { main: { image: 'rig.test/none:1', imagePullPolicy: 'Never' } }),
    flags,
  );
  await run.saw('ErrImageNeverPull');
  run.child.kill('SIGINT');
  assert.equal(await run.ended, 0);
  run.remove();
});

function podOf(
  name: string,
  script: string,
  { main = {}, ...spec }: { main?: object; [field: string]: unknown } = {},
): object {
  const container = { name: 'main', image, imagePullPolicy: 'Never', command: ['sh', '-c', script], ...main };
  return { apiVersion: 'v1', kind: 'Pod', metadata: { name }, spec: { ...spec, containers: [container] } };
}

/** A pod that prints `volume/a/file` twice: from a subPath that is a folder, and from one that is a file. */
function withSubPaths(t: TestContext): { readonly folder: string; readonly pod: object } {
  const folder = mkdtempSync(join(tmpdir(), 'fairway-sub-paths-'));
  t.after(() => rmSync(folder, { recursive: true }));
  for (const [path, text] of Object.entries({ 'volume/a': 'inside', outside: 'outside' })) {
    mkdirSync(join(folder, path), { recursive: true });
    writeFileSync(join(folder, path, 'file'), text);
  }
  const volumeMounts = [
    { name: 'data', mountPath: '/sub-folder', subPath: 'a' },
    { name: 'data', mountPath: '/sub-file', subPath: 'a/file' },
  ];
  const volumes = [{ name: 'data', hostPath: { path: join(folder, 'volume') } }];
  const script = 'echo $(cat /sub-folder/file) $(cat /sub-file)';
  return { folder, pod: podOf('sub-paths', script, { restartPolicy: 'Never', volumes, main: { volumeMounts } }) };
}

function subPathMounts(): readonly string[] {
  return readFileSync('/proc/self/mounts', 'utf8').match(/\S+\/sub-paths\/\S+/g) ?? [];
}

async function interruptTwice(run: RunningPods): Promise<void> {
  run.child.kill('SIGINT');
  await run.saw('deleting the pods');
  await sleep(echoMs + 100);
  run.child.kill('SIGINT');
}

async function untilReady(run: RunningPods): Promise<void> {
  const deadline = Date.now() + 30_000;
  while (!/1\/1/.test(run.fairway('get').stdout)) assert.ok(Date.now() < deadline, 'the pod became ready');
}

function containers(): readonly string[] {
  return ctr('containers', 'ls', '-q')
    .split('\n')
    .filter((id) => id !== '');
}

function assertNoContainers(): void {
  assert.deepEqual(containers(), []);
}
