import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Container, policyOf } from '../../core/pod/lifecycle/index.ts';
import { simulateTermination } from './termination.ts';

const day = 86_400;
const container = (name: string, script: string, preStop?: string): Container => ({
  name,
  image: 'x:1',
  command: ['sh', '-c', script],
  readinessProbe: { exec: { command: ['true'] }, periodSeconds: 1 },
  ...(preStop === undefined ? {} : { lifecycle: { preStop: { exec: { command: ['sh', '-c', preStop] } } } }),
});
const deaf = "trap '' TERM; while true; do sleep 0.001; done";
const stops = "trap 'exit 0' TERM; while true; do sleep 1; done";

/** The seconds after the deletion at which each container is killed and ends, and the grace period that it needs. */
const cases: readonly (readonly [
  name: string,
  graceSeconds: number,
  containers: readonly Container[],
  ends: readonly (readonly [killed: number | undefined, ended: number])[],
  neededSeconds: number | undefined,
])[] = [
  ['half an hour', 1800, [container('a', deaf)], [[1800, 1800]], undefined],
  ['30 days', 30 * day, [container('a', deaf)], [[30 * day, 30 * day]], undefined],
  ['a hook that needs 20 minutes', 30, [container('a', stops, 'sleep 1200')], [[undefined, 31]], 1201],
  ['a hook that never ends', 60, [container('a', deaf, 'while true; do sleep 1; done')], [[62, 62]], undefined],
  [
    'a hook that waits for the file of another container',
    3600,
    [
      container('a', stops, 'until [ -f /v/done ]; do sleep 1; done'),
      container('b', "trap 'sleep 1000; touch /v/done; exit 0' TERM; while true; do sleep 1; done"),
    ].map((each) => ({ ...each, volumeMounts: [{ name: 'v', mountPath: '/v' }] })),
    [
      [undefined, 1002],
      [undefined, 1001],
    ],
    1002,
  ],
];

for (const [name, terminationGracePeriodSeconds, containers, ends, neededSeconds] of cases) {
  test(`termination with a grace period: ${name}`, () => {
    const spec = { terminationGracePeriodSeconds, containers };
    const manifest = { metadata: { name: 'p' }, spec };
    const termination = simulateTermination({ manifest, scenario: {}, policy: policyOf() });
    assert.ok(termination.kind === 'drilled');
    const seconds = (ms: number | undefined) => (ms === undefined ? undefined : ms / 1000);
    assert.deepEqual(
      termination.ends.map(({ killMs, exit }) => [seconds(killMs), seconds(exit?.atMs)]),
      ends,
    );
    assert.equal(seconds(termination.neededMs), neededSeconds);
  });
}

for (const [field, script, code] of [
  ['shareProcessNamespace', 'sleep 3600', 143],
  ['hostPID', 'while true; do sleep 5; done', 143],
  ['hostPID', 'java | tee log', 143],
  ['hostPID', stops, 0],
  ['hostPID', deaf, 137],
] as const)
  test(`with ${field}, ${script} ends with ${code}`, () => {
    const manifest = { metadata: { name: 'p' }, spec: { containers: [container('a', script)], [field]: true } };
    const result = simulateTermination({ manifest, scenario: {}, policy: policyOf({}) });
    assert.deepEqual(result.kind === 'drilled' && result.ends.map(({ exit }) => exit?.code), [code]);
  });
