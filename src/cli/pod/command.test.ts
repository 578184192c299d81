import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { Command } from 'commander';
import { capture } from '../testing/capture.ts';
import { withKubeletFlags } from './shared/kubelet-flags.ts';

const cwd = mkdtempSync(join(tmpdir(), 'fairway-pod-'));
after(() => rmSync(cwd, { recursive: true }));

const pod = `apiVersion: v1
kind: Pod
metadata:
  name: web
spec:
  containers:
    - name: app
      image: registry.example/app:1
      command: [sh, -c, "sleep 5; exit 1"]
      livenessProbe: {exec: {command: ["true"]}}
`;
const files: Readonly<Record<string, string>> = {
  'pod.yaml': pod,
  'generated.yaml': 'apiVersion: v1\nkind: ConfigMap\nmetadata: {generateName: a-}\n',
  'number.yaml': 'kind: ConfigMap\nmetadata: {name: a}\ndata: {version: 1.10}\n',
  'broken.yaml': `${pod.replace('livenessProbe: {', 'livenessProbe: {successThreshold: 2, ')}      readinessprobe: {}\n`,
  'two.yaml': `${pod}---\n${pod.replace('name: web', 'name: api')}---\nkind: Service\n`,
  'twins.yaml': `${pod}---\n${pod.replace('name: web', 'name: web\n  namespace: b')}`,
  'list.yaml': JSON.stringify({
    kind: 'List',
    items: [
      {
        kind: 'CronJob',
        metadata: { name: 'nightly' },
        spec: {
          jobTemplate: {
            spec: {
              template: {
                spec: { restartPolicy: 'Never', containers: [{ name: 'work', image: 'w:1', command: ['sleep', '3'] }] },
              },
            },
          },
        },
      },
    ],
  }),
  // Nine aliases of nine aliases, six times.
  'aliases.yaml': `a: &a [x]\n${['ab', 'bc', 'cd', 'de', 'ef', 'fg'].map(([from, to]) => `${to}: &${to} [${`*${from}, `.repeat(9)}]\n`).join('')}`,
  'service.yaml': 'kind: Service\nmetadata: {name: x}\n',
  'out.yaml': `${pod.replace('name: web', 'name: ../../web\n  namespace: a_b')}---\nname: x\n`,
  'syntax.yaml': 'kind: Pod\n  metadata: {\n',
  'scenario.yaml': 'containers: {app: {run: serve}}\nevents: [{at: 10s, do: delete}]\n',
  'bad-scenario.yaml': 'containers: {app: {rum: serve}}\n',
  'empty.yaml': '',
  'bad-list.yaml':
    'kind: List\nitems:\n- kind: Service\n- kind: Pod\n  metadata: {}\n  spec: {containers: [{name: 5}]}\n',
  'text-scenario.yaml': 'hello\n',
  'tagged.yaml': 'kind: Pod\nmetadata: {name: x}\nspec: {containers: [{name: app, image: "app:1"}]}\n',
  'pull.yaml': 'images: {"app:1": {present: false, takes: 1500ms}}\n',
  'refused.yaml': 'containers: {app: {run: serve}}\nevents: [{at: 10s, do: patch, spec: {restartPolicy: Never}}]\n',
};
for (const [name, text] of Object.entries(files)) writeFileSync(join(cwd, name), text);
const run = (...args: readonly string[]) => capture(['pod', ...args], { cwd });

const invalid: readonly (readonly [args: readonly string[], stderr: RegExp])[] = [
  [['simulate', 'none.yaml'], /^error: there is no none.yaml/],
  [['simulate', 'service.yaml'], /neither a pod nor a workload/],
  [['simulate', 'two.yaml'], /several pods: web, api\n {2}hint: choose one with --name/],
  [['simulate', 'twins.yaml', '--name', 'web'], /several pods: default\/web, b\/web\n/],
  [['simulate', 'two.yaml', '--name', 'x'], /no pod x\n {2}hint: there are: web, api/],
  [['simulate', 'syntax.yaml'], /^syntax.yaml:\d+:\d+: error: .*\[yaml-invalid\]/],
  [
    ['simulate', 'broken.yaml'],
    /broken.yaml:10:\d+: error: spec.containers\[0\].livenessProbe.successThreshold: Invalid value: 2: must be 1 \[pod-invalid\]\n/,
  ],
  [
    ['simulate', 'broken.yaml'],
    /broken.yaml:11:\d+: warning: spec.containers\[0\].readinessprobe: unknown field.*\n {2}hint: the field is written readinessProbe/,
  ],
  [
    ['simulate', 'pod.yaml', '--scenario', 'bad-scenario.yaml'],
    /^bad-scenario.yaml:1:25: error: containers.app.rum: unknown key "rum" \[scenario-invalid\]\n {2}hint: did you mean run\?/,
  ],
  [['simulate', 'bad-list.yaml'], /^bad-list.yaml:5:\d+: error: items\[1\].metadata.name: Required value/],
  [
    ['run', 'bad-list.yaml'],
    /bad-list.yaml:6:\d+: error: items\[1\].spec.containers\[0\].name: Invalid value: 5: must be a string/,
  ],
  [['run', 'empty.yaml'], /^error: there is nothing to run\n {2}hint: give a Pod/],
  [['run', 'service.yaml'], /^service.yaml:1:7: warning: kind: Service is ignored.*\nerror: there is nothing to run/],
  [['simulate', 'out.yaml'], /metadata.name: Invalid value: "\.\.\/\.\.\/web".*\n {2}hint: lower-case/],
  [['run', 'out.yaml'], /metadata.name: Invalid value: "\.\.\/\.\.\/web".*\n {2}hint: lower-case/],
  [['run', 'out.yaml'], /metadata.namespace: Invalid value: "a_b"/],
  [['run', 'out.yaml'], /out.yaml:\d+:\d+: error: document 2: kind: Required value/],
  [['run', 'generated.yaml'], /generateName cannot be applied.*\n {2}hint: give it a name/],
  [['run', 'number.yaml'], /^number.yaml:3:\d+: error: data.version: Invalid value: must be a string/],
  [['run', 'syntax.yaml'], /^syntax.yaml:\d+:\d+: error: .*\[yaml-invalid\]/],
  [['simulate', 'pod.yaml', '--scenario', 'text-scenario.yaml'], /^text-scenario.yaml:1:1: error: Invalid input/],
  [['simulate', 'pod.yaml', '--scenario', 'nope.yaml'], /there is no nope.yaml/],
  [['simulate', 'pod.yaml', '--at', '3s'], /--at needs -o yaml/],
  [['simulate', 'pod.yaml', '--until', 'soon'], /Give a duration/],
  [['simulate', 'pod.yaml', '--seed', '1.5'], /Give a whole number/],
  [['simulate', 'pod.yaml', '--feature-gates', 'ContainerStopSignal=true'], /did you mean ContainerStopSignals\?/],
  [['simulate', 'pod.yaml', '--kubelet-version', '1.20'], /Allowed choices are 1.33/],
  [['simulate', 'pod.yaml', '--scenario', 'scenario.yaml', '-o', 'yaml', '--at', '1h'], /the pod is deleted by then/],
  [['explain', 'broken.yaml'], /pod-invalid/],
  [
    ['explain', 'aliases.yaml'],
    /^aliases.yaml:1:1: error: .*too many aliases and merge keys \[too-many-aliases\]\n {2}hint: /,
  ],
];

test('a repeated --feature-gates adds to the first', () => {
  const flags = ['--feature-gates', 'ContainerStopSignals=true', '--feature-gates', 'EnvFiles=false'];
  const { featureGates } = withKubeletFlags(new Command()).parse(flags, { from: 'user' }).opts();
  assert.deepEqual(featureGates, { ContainerStopSignals: true, EnvFiles: false });
});

for (const [args, stderr] of invalid) {
  test(`pod ${args.join(' ')} is an error`, async () => {
    const result = await run(...args);
    assert.match(result.stderr, stderr);
    assert.equal(result.stdout, '');
    assert.equal(result.code, 2);
  });
}

for (const args of [['get'], ['logs', 'web'], ['delete', 'web'], ['exec', 'web', '--', 'true'], ['apply', 'pod.yaml']])
  test(`pod ${args[0]} without a running pod run: unavailable`, async () => {
    const result = await run(...args.slice(0, 1), '--socket', 'none.sock', ...args.slice(1));
    assert.match(result.stderr, /^error: no fairway pod run listens at .*none\.sock\n {2}hint: start one/);
    assert.equal(result.code, 69);
  });

for (const more of [
  '      args: [\n      "a"\n    ]\n',
  "      workingDir: '/a\nb'\n",
  '  hostNetwork: yes\n',
  '  terminationGracePeriodSeconds: 9223372036854775807\n',
])
  test(`pod simulate reads ${JSON.stringify(more)} as kubectl does`, async () => {
    const { code, stderr } = await capture(['pod', 'simulate', '--until', '1s', '-'], { cwd, stdin: pod + more });
    assert.equal(code, 0, stderr);
  });

const reads = { command: ['sh', '-c', 'cat /data/a'] };
const writes = { command: ['touch', '/data/a'] };
for (const [what, volume, containers, expected] of [
  ['a file of a ConfigMap', { configMap: { name: 'c' } }, [reads], /^ +note: c0 reads \/data\/a, .*\[file-unknown\]/],
  [
    'a file that it writes later',
    { hostPath: { path: '/' } },
    [{ command: ['sh', '-c', 'cat /data/a; touch /data/a'] }],
    /file-unknown/,
  ],
  [
    'a file that it has written',
    { hostPath: { path: '/' } },
    [{ command: ['sh', '-c', 'touch /data/a; cat /data/a'] }],
    /^ +none/,
  ],
  ['a file of a simulated container', { emptyDir: {} }, [writes, reads], /^ +none/],
  ['a file of an unknown program', { emptyDir: {} }, [{ command: ['fetch'] }, reads], /^ +note: c1 reads \/data\/a/],
] as const)
  test(`pod explain: an init container reads ${what}`, async () => {
    const volumeMounts = [{ name: 'data', mountPath: '/data' }];
    const spec = {
      initContainers: containers.map((each, i) => ({ name: `c${i}`, image: 'x', volumeMounts, ...each })),
      containers: [{ name: 'app', image: 'x' }],
      volumes: [{ name: 'data', ...volume }],
    };
    const stdin = JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'web' }, spec });
    const { code, stdout, stderr } = await capture(['pod', 'explain', '-'], { cwd, stdin });
    assert.equal(code, 0, stderr);
    assert.match(stdout.split('Findings\n')[1] ?? '', expected);
  });

for (const [port, ready] of [
  ['http', true],
  ['htpp', false],
] as const)
  test(`pod explain: a probe for the port ${port} ${ready ? 'succeeds' : 'never succeeds'}`, async () => {
    const app = {
      name: 'app',
      image: 'x',
      ports: [{ name: 'http', containerPort: 80 }],
      readinessProbe: { httpGet: { port } },
    };
    const stdin = JSON.stringify({
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { name: 'web' },
      spec: { containers: [app] },
    });
    assert.equal(
      JSON.parse((await capture(['pod', 'explain', '-ojson', '-'], { cwd, stdin })).stdout).drill.ready,
      ready,
    );
  });

const readOnlyRoot = { securityContext: { readOnlyRootFilesystem: true } };
const mounted = (more = {}) => ({ volumeMounts: [{ name: 'v', mountPath: '/tmp', ...more }] });
for (const [what, container, volume, fails] of [
  ['a read-only root', readOnlyRoot, { emptyDir: {} }, true],
  ['an emptyDir in a read-only root', { ...readOnlyRoot, ...mounted() }, { emptyDir: {} }, false],
  ['a read-only mount', mounted({ readOnly: true }), { emptyDir: {} }, true],
  ['a ConfigMap', mounted(), { configMap: { name: 'c' } }, true],
] as const)
  test(`pod explain: a hook ${fails ? 'cannot' : 'can'} write to ${what}`, async () => {
    const command = ['sh', '-c', 'echo stop > /proc/1/fd/1 && touch /tmp/drain && sleep 15'];
    const containers = [{ name: 'app', image: 'x', lifecycle: { preStop: { exec: { command } } }, ...container }];
    const spec = { containers, volumes: [{ name: 'v', ...volume }] };
    const stdin = JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'web' }, spec });
    const { drill, findings } = JSON.parse((await capture(['pod', 'explain', '-ojson', '-'], { cwd, stdin })).stdout);
    assert.equal(drill.ends[0].hook.what, fails ? 'failed' : 'ended');
    assert.equal(JSON.stringify(findings).includes('cannot write /tmp/drain'), fails);
  });

test('pod explain: a container that was not running at the deletion is a finding', async () => {
  const gated = { containers: [{ name: 'app', image: 'x' }], schedulingGates: [{ name: 'a' }] };
  const stdin = JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'web' }, spec: gated });
  const { stdout } = await capture(['pod', 'explain', '-'], { cwd, stdin });
  assert.match(stdout, /Findings\n +warning: the termination of app is not simulated.*\[drain-unknown\]/s);
});

test("pod explain names the container's own stop signal", async () => {
  const command = ['sh', '-c', 'trap "exit 0" TERM; while true; do sleep 1; done'];
  const containers = [{ name: 'app', image: 'x', command, lifecycle: { stopSignal: 'SIGQUIT' } }];
  const spec = { os: { name: 'linux' }, containers };
  const stdin = JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'web' }, spec });
  const args = ['pod', 'explain', '--feature-gates', 'ContainerStopSignals=true', '-'];
  assert.match((await capture(args, { cwd, stdin })).stdout, /did not end after SIGQUIT.*handler\s+for\s+SIGQUIT/s);
});

test('pod simulate: Kubernetes 1.33 accepts a sleep of 0 seconds', async () => {
  const containers = [{ name: 'app', image: 'x', lifecycle: { preStop: { sleep: { seconds: 0 } } } }];
  const stdin = JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'web' }, spec: { containers } });
  const { code, stderr } = await capture(['pod', 'simulate', '--kubelet-version', '1.33', '-'], { cwd, stdin });
  assert.equal(code, 0, stderr);
});

test('pod explain: a classic proxy ends before an application that needs 20 s', async () => {
  const command = ['sh', '-c', 'trap "sleep 20; exit 0" TERM; while true; do sleep 1; done'];
  const app = { name: 'app', image: 'x', command, ports: [{ containerPort: 80 }] };
  const spec = { containers: [app, { name: 'istio-proxy', image: 'istio/proxyv2:1.26.0' }] };
  const stdin = JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'web' }, spec });
  const { stdout } = await capture(['pod', 'explain', '-'], { cwd, stdin });
  assert.match(stdout, /termination takes 2[01] s, but .* ends the proxy 5 s.*\[proxy-stops-first\]/s);
});

test('pod explain: a folder is not a manifest', async () => {
  const { code, stderr } = await run('explain', '.');
  assert.deepEqual([code, stderr.includes('EISDIR')], [2, false]);
  assert.match(stderr, /^error: cannot read \.: it is a folder\n {2}hint: name a file/);
});

test('pod simulate -o timeline', async () => {
  const { stdout } = await run('simulate', 'pod.yaml', '--until', '20s');
  const rows = stdout.split('\n').map((line) => line.split(/ {2,}/).slice(0, 3).join(' | '));
  assert.equal(rows[0], 'TIME | SOURCE | EVENT');
  for (const row of [
    '0s | app | process started',
    '5s | app | process exited with 1',
    '10s | app | terminated Error 1',
    '10s | app | event BackOff',
  ])
    assert.ok(rows.includes(row), row);
});

test('pod simulate -o yaml --at', async () => {
  const { stdout } = await run('simulate', 'pod.yaml', '-o', 'yaml', '--at', '3s');
  assert.match(stdout, /^apiVersion: v1\nkind: Pod\n/);
  assert.match(stdout, /creationTimestamp: "2026-01-01T00:00:00Z"/);
  assert.match(stdout, /phase: Running/);
  assert.match(stdout, /running:\n +startedAt: "2026-01-01T00:00:00Z"/);
});

test('pod simulate: the template of a workload, from standard input', async () => {
  const { stdout, code } = await capture(['pod', 'simulate', '-', '-o', 'json'], { stdin: files['list.yaml'] ?? '' });
  const simulation = JSON.parse(stdout) as { readonly pod: object; readonly over: boolean; readonly endedAt: number };
  assert.deepEqual(
    [code, simulation.pod, simulation.over, simulation.endedAt],
    [0, { namespace: 'default', name: 'nightly' }, true, 3],
  );
});

test('pod simulate: assumptions are printed as notes', async () => {
  const { stderr } = await capture(['pod', 'simulate', '-', '--until', '1s'], {
    stdin: pod.replace('"sleep 5; exit 1"', '"nginx"'),
  });
  assert.equal(
    stderr,
    'note: app: cannot simulate its command (unknown command "nginx"); assuming that it runs until its stop signal and then exits with 0\n',
  );
});

test('pod simulate: a note if the simulation ends during the termination', async () => {
  const scenario = 'containers: {app: {run: deaf}}\nevents: [{at: 10s, do: delete}]\n';
  writeFileSync(join(cwd, 'deaf.yaml'), scenario);
  const notes = async (until: string) =>
    (await run('simulate', 'pod.yaml', '--scenario', 'deaf.yaml', '--until', until)).stderr;
  assert.equal(await notes('30s'), 'note: the pod still terminates after 30s; --until simulates a longer time\n');
  assert.equal(await notes('1m'), '');
});

test('pod simulate: a change that the API server rejects is reported and has no effect', async () => {
  const { stdout, code } = await run('simulate', 'pod.yaml', '--scenario', 'refused.yaml', '--until', '20s');
  assert.equal(code, 0);
  assert.match(
    stdout,
    /10s +scenario +patch rejected +error: spec: Forbidden: pod updates may not change fields other than/,
  );
  assert.doesNotMatch(stdout, /object deleted/);
});

test('pod simulate: the same seed gives the same bytes, and another seed gives other times', async () => {
  const simulateWithSeed = (seed: string, output: string) =>
    run('simulate', 'pod.yaml', '--timing', 'kubelet', '--until', '2m', '--seed', seed, '-o', output);
  for (const output of ['timeline', 'json', 'yaml', 'svg'])
    assert.deepEqual(await simulateWithSeed('7', output), await simulateWithSeed('7', output));
  assert.notEqual((await simulateWithSeed('7', 'json')).stdout, (await simulateWithSeed('8', 'json')).stdout);
});

test('pod explain: exit code and data', async () => {
  const explained = await run('explain', 'pod.yaml', '--scenario', 'scenario.yaml', '-o', 'json');
  const data = JSON.parse(explained.stdout) as Record<string, unknown>;
  assert.equal(explained.code, 0);
  assert.deepEqual(Object.keys(data), ['start', 'termination', 'drill', 'findings', 'assumptions']);
  const deaf = await capture(['pod', 'explain', '-'], { stdin: pod.replace('sleep 5; exit 1', 'sleep 3600') });
  assert.equal(deaf.code, 1);
  assert.match(deaf.stdout, /app is killed 30s after the deletion \(exit code 137\): it did not end after SIGTERM/);
});

test('pod explain: risks of a classic sidecar are warnings', async () => {
  const hold = 'lifecycle: {postStart: {exec: {command: [pilot-agent, wait]}}}';
  const stdin = `${pod}    - {name: istio-proxy, image: "proxyv2:1.30.0", ${hold}}\n  restartPolicy: Never\n`;
  const { code, stdout } = await capture(['pod', 'explain', '-'], { stdin });
  assert.equal(code, 0, stdout);
  assert.match(stdout, /\[hold-without-restart\][^]*native sidecar[^]*\[proxy-never-ends\]/);
});

test('pod explain: the second proxy of a moved pod counts only while it runs', async () => {
  const bridge = '  ephemeralContainers: [{name: fairway-proxy-1, image: "proxyv2:1", resources: {}}]\n';
  const ended = 'status: {ephemeralContainerStatuses: [{name: fairway-proxy-1, state: {terminated: {exitCode: 0}}}]}\n';
  const running = await capture(['pod', 'explain', '-'], { stdin: pod + bridge });
  assert.match(running.stdout, /spec\.ephemeralContainers\[0\]: .*\[proxy-stops-first\]/);
  const { stdout, code } = await capture(['pod', 'explain', '-'], { stdin: pod + bridge + ended });
  assert.equal(code, 0);
  assert.doesNotMatch(stdout, /fairway-proxy/);
});

test('pod explain: a grace period of 30 minutes, and a hook that waits for a file', async () => {
  const explain = (changed: string) => capture(['pod', 'explain', '-'], { stdin: changed });
  const slow = pod
    .replace('sleep 5; exit 1', 'sleep 3600')
    .replace('spec:', 'spec:\n  terminationGracePeriodSeconds: 1800');
  const killed = await explain(slow);
  assert.match(killed.stdout, /app is killed 30m after the deletion .* \[killed-in-drain\]/);
  assert.equal(killed.code, 1);
  const hook = 'lifecycle: {preStop: {exec: {command: [sh, -c, "until [ -f /done ]; do sleep 0.001; done"]}}}';
  const waiting = await explain(pod.replace('command: [sh, -c, "sleep 5; exit 1"]', hook));
  assert.match(waiting.stdout, /its preStop hook takes an unknown time, at most the grace period of 30s/);
  assert.equal(waiting.code, 0);
});

const pulled: readonly (readonly [args: readonly string[], message: string])[] = [
  [['--scenario', 'pull.yaml'], 'Successfully pulled image "app:1" in 1.5s (1.5s including waiting)'],
  [[], 'Container image "app:1" already present on machine and can be accessed by the pod'],
  [['--kubelet-version', '1.34'], 'Container image "app:1" already present on machine'],
];
for (const [args, message] of pulled)
  test(`pod simulate: event Pulled with ${args.join(' ') || 'a present image'}`, async () => {
    const { stdout } = await run('simulate', 'tagged.yaml', ...args);
    const line = stdout.split('\n').find((each) => each.includes('event Pulled'));
    assert.equal(line?.split(/event Pulled +/)[1]?.trim(), message);
  });

test('explain does not take a container with the image auto for a proxy', async () => {
  const stdin =
    '{apiVersion: v1, kind: Pod, metadata: {name: p}, spec: {containers: [{name: istio-proxy, image: auto}]}}';
  assert.match((await capture(['pod', 'explain', '-'], { stdin })).stdout, /no proxy yet/);
});

test('explain says that a pod of the mesh has no proxy yet', async () => {
  const stdin =
    '{apiVersion: v1, kind: Pod, metadata: {name: p, labels: {istio.io/rev: a}}, spec: {containers: [{name: c, image: c}]}}';
  assert.match((await capture(['pod', 'explain', '-'], { stdin })).stdout, /the pod has no proxy yet/);
});
