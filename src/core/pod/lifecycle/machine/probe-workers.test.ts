// Pods with probes: cases PR-E, on a main container and, if the case says so, on a sidecar.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Container, PodSpec } from '../pod.ts';
import { policyOf } from '../policy.ts';
import {
  c,
  condition,
  events,
  podAt,
  type Run,
  type Simulation,
  simulate,
  startsOf,
  statusOf,
  writes,
} from '../testing/simulated-pod.ts';

const ideal = policyOf();

interface Subject {
  readonly what: string;
  readonly spec: (probes: Partial<Container>, more?: Partial<PodSpec>) => PodSpec;
}
const subjects: readonly Subject[] = [
  { what: 'main', spec: (probes, more) => ({ containers: [c('a', probes)], ...more }) },
  {
    what: 'sidecar',
    spec: (probes, more) => ({
      initContainers: [c('a', { ...probes, restartPolicy: 'Always' })],
      containers: [c('m')],
      ...more,
    }),
  },
];

const until = (simulation: Simulation, type: string): number | undefined => {
  const at = writes(simulation).find(({ pod }) => condition(pod, type)?.status === 'True')?.atMs;
  return at === undefined ? undefined : at / 1000;
};
const restarts = (simulation: Simulation) => statusOf(simulation.state.api, 'a')?.restartCount;
const exec = { exec: { command: ['x'] } };

interface Row {
  readonly id: string;
  readonly what: string;
  readonly probes: Partial<Container>;
  readonly run: Run;
  readonly more?: Partial<PodSpec>;
  readonly seconds: number;
  readonly check: (simulation: Simulation) => void;
}

const between = (least: number, most: number) => (simulation: Simulation) => {
  const got = restarts(simulation) ?? 0;
  assert.ok(got >= least && got <= most, `${got} restarts`);
};
const failing = () => 'failure' as const;
const rows: readonly Row[] = [
  {
    id: 'PR-E/E1',
    what: 'readiness is not before its initial delay',
    probes: { readinessProbe: { ...exec, initialDelaySeconds: 30 } },
    run: {},
    seconds: 60,
    check: (simulation) => {
      assert.ok((until(simulation, 'Ready') ?? 0) >= 30);
      between(0, 0)(simulation);
    },
  },
  {
    id: 'PR-E/E2',
    what: 'readiness that always fails: never ready, never restarted',
    probes: { readinessProbe: { ...exec } },
    run: { probes: { readiness: failing } },
    seconds: 60,
    check: (simulation) => {
      assert.equal(until(simulation, 'Ready'), undefined);
      between(0, 0)(simulation);
    },
  },
  {
    id: 'PR-E/E4',
    what: 'liveness that holds: no restart in 4 minutes',
    probes: { livenessProbe: { ...exec, failureThreshold: 1 } },
    run: {},
    seconds: 240,
    check: between(0, 0),
  },
  {
    id: 'PR-E/E5',
    what: 'liveness that turns 500 after 20 s restarts',
    probes: { livenessProbe: { httpGet: { port: 80 }, failureThreshold: 1 } },
    run: { probes: { liveness: (up) => (up > 20 ? 'failure' : 'success') } },
    seconds: 100,
    check: between(1, 5),
  },
  {
    id: 'PR-E/E6',
    what: 'liveness by http that holds: no restart',
    probes: { livenessProbe: { httpGet: { port: 80 } } },
    run: {},
    seconds: 240,
    check: between(0, 0),
  },
  {
    id: 'PR-E/E8',
    what: 'liveness that fails repeatedly: the count grows to 5 and never shrinks',
    probes: { livenessProbe: { httpGet: { port: 80 }, initialDelaySeconds: 5, failureThreshold: 1 } },
    run: { probes: { liveness: failing } },
    seconds: 300,
    check: (simulation) => {
      between(5, 20)(simulation);
      const counts = writes(simulation).map(({ pod }) => statusOf(pod, 'a')?.restartCount ?? 0);
      assert.deepEqual(
        counts,
        counts.toSorted((x, y) => x - y),
      );
    },
  },
  {
    id: 'PR-E/E9 PR-E/E11 PR-E/E12',
    what: 'a liveness probe that times out, fails or is redirected to a failure restarts',
    probes: { livenessProbe: { ...exec, timeoutSeconds: 1, failureThreshold: 1, initialDelaySeconds: 15 } },
    run: { probes: { liveness: failing } },
    seconds: 60,
    check: between(1, 5),
  },
  {
    id: 'PR-E/E14',
    what: 'startup that always fails restarts though liveness holds',
    probes: { startupProbe: { ...exec, initialDelaySeconds: 15, failureThreshold: 3 }, livenessProbe: { ...exec } },
    run: { probes: { startup: failing } },
    seconds: 240,
    check: between(1, 5),
  },
  {
    id: 'PR-E/E15',
    what: 'the liveness probe does not run before the startup probe has succeeded',
    probes: {
      startupProbe: { ...exec, failureThreshold: 60 },
      livenessProbe: { ...exec, failureThreshold: 1 },
    },
    run: { probes: { startup: failing, liveness: failing } },
    seconds: 240,
    check: between(0, 0),
  },
  {
    id: 'PR-E/E17',
    what: 'readiness follows startup at once, not with its own next tick',
    probes: {
      startupProbe: { ...exec, periodSeconds: 5, failureThreshold: 60 },
      readinessProbe: { ...exec, periodSeconds: 30 },
    },
    run: { probes: { startup: (up) => (up >= 32 ? 'success' : 'failure') } },
    seconds: 90,
    check: (simulation) => {
      const started = writes(simulation).find(({ pod }) => statusOf(pod, 'a')?.started)!.atMs / 1000;
      assert.ok((until(simulation, 'ContainersReady') ?? 999) - started <= 25);
    },
  },
  {
    id: 'PR-E/E18',
    what: 'the grace period of the liveness probe ends a container that ignores SIGTERM within 5 s, not 500',
    probes: {
      livenessProbe: { ...exec, failureThreshold: 1, initialDelaySeconds: 10, terminationGracePeriodSeconds: 5 },
    },
    run: { term: 'ignore', probes: { liveness: failing } },
    more: { terminationGracePeriodSeconds: 500 },
    seconds: 40,
    check: between(1, 3),
  },
  {
    id: 'PR-E/E19',
    what: 'the grace of the startup probe as well',
    probes: {
      startupProbe: { ...exec, failureThreshold: 1, initialDelaySeconds: 10, terminationGracePeriodSeconds: 5 },
    },
    run: { term: 'ignore', probes: { startup: failing } },
    more: { terminationGracePeriodSeconds: 500 },
    seconds: 40,
    check: between(1, 3),
  },
];

for (const { id, what, probes, run, more, seconds, check } of rows) {
  for (const subject of subjects) {
    test(`${id}: ${what} (${subject.what})`, () => {
      check(simulate(ideal, subject.spec(probes, more), { runs: { a: [run] } }, seconds));
    });
  }
}

const stopsSlowly: Run = { term: [20, 0] };

test('PR-E/E22: a terminating pod is not ready after its readiness probe fails', () => {
  const readiness = (up: number) => (up > 12 ? ('failure' as const) : ('success' as const));
  const spec = { containers: [c('a', { readinessProbe: { ...exec, periodSeconds: 1, failureThreshold: 1 } })] };
  const runs = { a: [{ ...stopsSlowly, probes: { readiness } }] };
  const simulation = simulate(ideal, spec, { runs, inputs: [[10, { kind: 'delete' }]] }, 100);
  assert.equal(condition(podAt(simulation, 11), 'Ready')?.status, 'True');
  const termination = podAt(simulation, 14);
  assert.equal(termination.status.phase, 'Running');
  assert.equal(condition(termination, 'Ready')?.status, 'False');
});

test('PR-E/E23: liveness is not probed while the pod terminates', () => {
  const liveness = (up: number) => (up > 12 ? ('failure' as const) : ('success' as const));
  const readiness = liveness;
  const probe = { ...exec, periodSeconds: 1, failureThreshold: 1 };
  const spec = { containers: [c('a', { livenessProbe: probe, readinessProbe: probe })] };
  const simulation = simulate(
    ideal,
    spec,
    { runs: { a: [{ ...stopsSlowly, probes: { liveness, readiness } }] }, inputs: [[10, { kind: 'delete' }]] },
    100,
  );
  assert.equal(condition(podAt(simulation, 14), 'Ready')?.status, 'False');
  const messages = simulation.log.flatMap(({ effect }) =>
    effect.kind === 'event' && effect.reason === 'Unhealthy' ? [effect.message] : [],
  );
  assert.ok(messages.length > 0 && messages.every((message) => message.startsWith('Readiness')));
});

test('a killed container restarts twice without a delay, then with back-off, because a killed run counts one pass later', () => {
  const probe = { ...exec, periodSeconds: 1, failureThreshold: 3 };
  const liveness = (up: number) => (up >= 4 ? ('failure' as const) : ('success' as const));
  const simulation = simulate(
    ideal,
    { containers: [c('a', { livenessProbe: probe })] },
    { runs: { a: [{ probes: { liveness } }] } },
    32,
  );
  assert.deepEqual(startsOf(simulation, 'a'), [0, 6, 12, 28]);
  assert.deepEqual(events(simulation, 'BackOff').slice(0, 1), [18]);
});

test('after an error of the prober itself the probe is repeated twice at once, and then does not count', () => {
  const spec = { containers: [c('a', { livenessProbe: { ...exec, failureThreshold: 1 } })] };
  const simulation = simulate(ideal, spec, { runs: { a: [{ probes: { liveness: () => 'unknown' } }] } }, 15);
  assert.equal(simulation.log.filter(({ effect }) => effect.kind === 'probe').length, 3);
  assert.equal(restarts(simulation), 0);
});

test('a tick is skipped while the probe before has no answer', () => {
  const spec = { containers: [c('a', { readinessProbe: { ...exec, periodSeconds: 1 } })] };
  const simulation = simulate(ideal, spec, { delayMs: () => 2500 }, 20);
  const probes = simulation.log.filter(({ effect }) => effect.kind === 'probe').map(({ atMs }) => atMs);
  for (const [index, at] of probes.entries()) if (index > 0) assert.ok(at - probes[index - 1]! >= 2500);
});

const flagsAfterRestart = [
  ['1.34', [false, false, true]],
  ['1.37', [true, false, true]],
] as const;
for (const { what, spec } of subjects)
  for (const [version, expected] of flagsAfterRestart)
    test(`kubelet ${version}, ${what}: a killed and restarted container is ${expected[0] ? '' : 'not '}started until the tick of its startup probe`, () => {
      const livenessProbe = { ...exec, periodSeconds: 1, failureThreshold: 1 };
      const runs: readonly Run[] = [
        { probes: { liveness: (up) => (up < 12 ? 'success' : 'failure') } },
        { probes: { startup: (up) => (up < 15 ? 'failure' : 'success') } },
      ];
      const pod = spec({ startupProbe: exec, livenessProbe });
      const simulation = simulate(policyOf({ version }), pod, { runs: { a: runs } }, 40);
      const statuses = [19, 21, 31].map((seconds) => statusOf(podAt(simulation, seconds), 'a'));
      assert.deepEqual(
        statuses.map((status) => [status?.restartCount, status?.started, status?.ready]),
        expected.map((flag) => [1, flag, flag]),
      );
    });
