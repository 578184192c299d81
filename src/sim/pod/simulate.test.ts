import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type PodSpec, policyOf } from '../../core/pod/lifecycle/index.ts';
import { timelineOf } from './output/timeline.ts';
import type { Scenario } from './scenario/format.ts';
import { simulate } from './simulate.ts';

const app = { name: 'app', image: 'app:1' };
const pulled = { ...app, imagePullPolicy: 'Always' } as const;
const serve = { containers: { app: { run: 'serve' } } } as const;

/** The rows whose event starts with one of these words, as `time source event`. */
function rows(spec: PodSpec, scenario: Scenario, words: readonly string[], untilMs = 60_000): readonly string[] {
  const { trace } = simulate({
    manifest: { metadata: { name: 'p' }, spec },
    scenario,
    untilMs,
    policy: policyOf(),
  });
  return timelineOf(trace)
    .filter(([, , what]) => words.some((word) => what.startsWith(word)))
    .map(([time, who, what]) => `${time} ${who} ${what}`);
}

const cases: readonly (readonly [
  name: string,
  spec: PodSpec,
  scenario: Scenario,
  words: readonly string[],
  expected: readonly string[],
])[] = [
  [
    'a pull takes as long as the scenario says',
    { containers: [pulled] },
    { images: { 'app:1': { takes: '7s' } }, ...serve },
    ['image', 'process'],
    ['7s app image pulled', '7s app process started'],
  ],
  [
    'a sleep action goes on after its container has ended, and a sidecar waits for it',
    {
      initContainers: [{ name: 'side', image: 'app:1', restartPolicy: 'Always' }],
      containers: [{ ...app, command: ['sleep', '10'], lifecycle: { preStop: { sleep: { seconds: 20 } } } }],
    },
    { events: [{ at: '5s', do: 'delete' }] },
    ['preStop hook f', 'received'],
    ['25s app preStop hook finished', '25s side received SIGTERM'],
  ],
  [
    'a sleep action in postStart delays the next container after its own has ended',
    {
      restartPolicy: 'Never',
      containers: [
        { ...app, command: ['true'], lifecycle: { postStart: { sleep: { seconds: 7 } } } },
        { ...app, name: 'next' },
      ],
    },
    {},
    ['process started'],
    ['0s app process started', '7s next process started'],
  ],
  [
    'a TCP hook fails',
    { restartPolicy: 'Never', containers: [{ ...app, lifecycle: { postStart: { tcpSocket: { port: 80 } } } }] },
    {},
    ['postStart hook f'],
    ['0s app postStart hook failed'],
  ],
  [
    'an absent image is pulled once',
    { containers: [app] },
    { images: { 'app:1': 'absent' }, containers: { app: { runs: [[{ exit: 1 }], 'serve'] } } },
    ['image', 'process'],
    ['0s app image pulled', '0s app process started', '0s app process exited with 1', '0s app process started'],
  ],
  [
    'a pull that fails twice',
    { containers: [pulled] },
    { images: { 'app:1': { fails: 'ErrImagePull', times: 2 } }, ...serve },
    ['image', 'process'],
    ['0s app image pull failed', '10s app image pull failed', '30s app image pulled', '30s app process started'],
  ],
  [
    'volumes that take 4 seconds to mount',
    { volumes: [{ name: 'v', emptyDir: {} }], containers: [app] },
    { volumes: { takes: '4s' }, ...serve },
    ['sandbox', 'process'],
    ['4s pod sandbox created', '4s app process started'],
  ],
  [
    'a sandbox that fails once',
    { containers: [app] },
    { sandbox: { fails: 'no network', times: 1 }, ...serve },
    ['event FailedCreatePodSandBox', 'process'],
    ['0s pod event FailedCreatePodSandBox', '10s app process started'],
  ],
  [
    // Recorded on a kubelet 1.37 with containerd 2.4, with a postStart hook in the place of the pull.
    'a sandbox that is lost during a pull',
    { containers: [app] },
    { images: { 'app:1': { present: false, takes: '8s' } }, ...serve, events: [{ at: 3, do: 'lose-sandbox' }] },
    ['sandbox', 'image', 'process', 'waiting Create', 'event SandboxChanged'],
    [
      '0s pod sandbox created',
      '3s pod sandbox lost',
      '8s app image pulled',
      '8s app waiting CreateContainerError',
      '8s pod event SandboxChanged',
      '8s pod sandbox stopped',
      '8s pod sandbox created',
      '8s app process started',
    ],
  ],
  [
    'a start that fails',
    { restartPolicy: 'Never', containers: [app] },
    { containers: { app: { run: { fails: 'RunContainerError', message: 'no such file' } } } },
    ['process', 'terminated', 'Failed'],
    ['0s app terminated StartError 128', '0s pod Failed (StartError), READY 0/1'],
  ],
  [
    'a hook that removes the file of the readiness probe',
    {
      containers: [
        {
          ...app,
          readinessProbe: { exec: { command: ['test', '-f', '/r'] }, periodSeconds: 1, failureThreshold: 1 },
          lifecycle: { preStop: { exec: { command: ['sh', '-c', 'rm /r; sleep 3'] } } },
        },
      ],
    },
    {
      containers: { app: { run: [{ touch: '/r' }, { trap: { TERM: [{ exit: 0 }] } }, { sleep: 'forever' }] } },
      events: [{ at: 5, do: 'delete' }],
    },
    ['readiness', 'received'],
    ['0s app readiness probe: success', '5s app readiness probe: failure', '8s app received SIGTERM'],
  ],
  [
    'a probe slower than its time-out',
    { containers: [{ ...app, readinessProbe: { httpGet: { port: 80 }, timeoutSeconds: 2, periodSeconds: 5 } }] },
    { containers: { app: { run: 'serve', probes: { readiness: { answer: 'success', takes: '3s' } } } } },
    ['readiness', 'ready'],
    ['2s app readiness probe: timeout'],
  ],
  [
    'an external cause ends the container',
    { containers: [app] },
    { ...serve, events: [{ at: 3, do: 'end-run', container: 'app', exit: { code: 137, reason: 'OOMKilled' } }] },
    ['process', 'terminated'],
    [
      '0s app process started',
      '3s app process exited with 137',
      '3s app terminated OOMKilled 137',
      '3s app process started',
    ],
  ],
  [
    'events for unknown containers',
    { containers: [app] },
    {
      ...serve,
      events: [
        { at: 1, do: 'set-image', images: { web: 'x:1' } },
        { at: 2, do: 'end-run', container: 'web', exit: 1 },
      ],
    },
    ['set-image', 'end-run', 'process'],
    ['0s app process started', '1s scenario set-image rejected', '2s scenario end-run rejected'],
  ],
  [
    'a lost node that comes back',
    { containers: [app] },
    {
      ...serve,
      events: [
        { at: 5, do: 'lose-node' },
        { at: 10, do: 'delete' },
        { at: 30, do: 'node-back' },
      ],
    },
    ['received', 'object'],
    ['30s app received SIGTERM', '30s pod object deleted'],
  ],
  [
    'a container ends while the kubelet is stopped',
    { containers: [app] },
    {
      containers: { app: { runs: [[{ sleep: 5 }, { exit: 1 }], 'serve'] } },
      events: [{ at: 3, do: 'kubelet-restart', down: '10s' }],
    },
    ['process'],
    ['0s app process started', '5s app process exited with 1', '13s app process started'],
  ],
  [
    'node pressure',
    { containers: [app] },
    { ...serve, events: [{ at: 5, do: 'node-evict' }] },
    ['received', 'Failed'],
    ['5s app received SIGTERM', '5s pod Failed (Completed), READY 0/1'],
  ],
  [
    'node shutdown',
    { containers: [app] },
    { containers: { app: { run: 'deaf' } }, events: [{ at: 5, do: 'node-shutdown', grace: 10 }] },
    ['received'],
    ['5s app received SIGTERM', '15s app received SIGKILL'],
  ],
  [
    'scheduling gates that are removed one after the other',
    { schedulingGates: [{ name: 'a' }, { name: 'b' }], containers: [app] },
    {
      ...serve,
      events: [
        { at: 2, do: 'remove-scheduling-gates', gates: ['a'] },
        { at: 4, do: 'remove-scheduling-gates' },
      ],
    },
    ['process'],
    ['4s app process started'],
  ],
  [
    'a new label does not restart containers',
    { containers: [app] },
    { ...serve, events: [{ at: 2, do: 'label', labels: { a: 'b' } }] },
    ['process'],
    ['0s app process started'],
  ],
  [
    'a new image restarts the container',
    { containers: [app] },
    { ...serve, events: [{ at: 4, do: 'set-image', images: { app: 'app:2' } }] },
    ['process', 'received'],
    ['0s app process started', '4s app received SIGTERM', '4s app process exited with 0', '4s app process started'],
  ],
];

for (const [name, spec, scenario, words, expected] of cases) {
  test(`simulate: ${name}`, () => assert.deepEqual(rows(spec, scenario, words), expected));
}

test('repeated RestartAllContainers restart as often as on a real kubelet: 48 times in 49.5 s', () => {
  const restartPolicyRules = [{ action: 'RestartAllContainers', exitCodes: { operator: 'In', values: [42] } }] as const;
  const spec: PodSpec = { containers: [{ ...app, restartPolicy: 'Never', restartPolicyRules }] };
  const scenario: Scenario = { containers: { app: { run: [{ exit: 42 }] } } };
  const restarts = Array.from({ length: 8 }, (_, seed) => {
    const policy = policyOf({ timing: 'kubelet', seed });
    const { pod } = simulate({ manifest: { metadata: { name: 'p' }, spec }, scenario, untilMs: 49_500, policy });
    return pod.status.containerStatuses?.[0]?.restartCount ?? 0;
  });
  const mean = restarts.reduce((sum, count) => sum + count, 0) / restarts.length;
  assert.ok(mean > 45 && mean < 50, `restarts: ${restarts.join(', ')}`);
});

test('with ideal timing a container that ends at once and restarts all does so once a second', () => {
  const rule = { action: 'RestartAllContainers', exitCodes: { operator: 'In', values: [42] } } as const;
  const spec: PodSpec = { containers: [{ ...app, restartPolicy: 'Never', restartPolicyRules: [rule] }] };
  const scenario: Scenario = { containers: { app: { run: [{ exit: 42 }] } } };
  const times = rows(spec, scenario, ['process started'], 3000).map((row) => row.split(' ')[0]);
  assert.deepEqual(times, ['0s', '0s', '1s', '2s', '3s']);
});

test('probes that never end do not slow down a simulation', () => {
  const probe = { exec: { command: ['sh', '-c', 'while :; do n=$((n+1)); done'] }, periodSeconds: 1 };
  const started = rows({ containers: [{ ...app, readinessProbe: probe }] }, {}, ['process started'], 900_000);
  assert.equal(started.length, 1);
});

test('a resize keeps the resources that it does not name', () => {
  const spec: PodSpec = { containers: [{ ...app, resources: { requests: { cpu: '1', memory: '1Gi' } } }] };
  const scenario: Scenario = {
    ...serve,
    events: [{ at: 1, do: 'resize', containers: { app: { requests: { cpu: '2' } } } }],
  };
  const { pod } = simulate({
    manifest: { metadata: { name: 'p' }, spec },
    scenario,
    untilMs: 5000,
    policy: policyOf(),
  });
  assert.deepEqual(pod.spec.containers[0]?.resources, { requests: { cpu: '2', memory: '1Gi' } });
});

test('a simulation ends early when it has enough entries', () => {
  const spec = { containers: [{ ...app, command: ['false'] }] };
  const options = { manifest: { metadata: { name: 'p' }, spec }, scenario: {}, policy: policyOf(), maxEntries: 100 };
  const { trace, endedAtMs, over } = simulate({ ...options, untilMs: Number.MAX_SAFE_INTEGER });
  assert.ok(trace.length >= 100 && trace.length < 150);
  assert.ok(endedAtMs < 3_600_000);
  assert.equal(over, false);
});
