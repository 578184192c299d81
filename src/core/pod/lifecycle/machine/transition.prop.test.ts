// Properties that hold for random pods, behaviours and orders of events. Each pod is simulated once, and each property is checked on the result.
// Add a counterexample to a table as a row.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import type { Container, ContainerStatus, PodSpec, PodStatus } from '../pod.ts';
import { type PodContainers, podContainers } from '../pod-containers.ts';
import { type Policy, policyOf } from '../policy.ts';
import { restartsAfterExit } from '../restart/restart-policy.ts';
import { runOf } from '../runtime-records.ts';
import { c, nameOf, type Run, type Scenario, type Simulation, simulate, writes } from '../testing/simulated-pod.ts';
import { statusProblems } from '../testing/status-problems.ts';
import type { Input } from './input.ts';
import type { PodState } from './state.ts';
import { createPod, isOver, transition } from './transition.ts';

interface Plan {
  readonly policy: Policy;
  readonly spec: PodSpec;
  readonly scenario: Scenario;
  /** Additional delays of the answers, which change the order of events. */
  readonly delays: readonly number[];
}

const policyNames = ['Always', 'OnFailure', 'Never'] as const;
const seconds = (max: number) => fc.integer({ min: 0, max: max * 4 }).map((quarters) => quarters / 4);
const exitCode = fc.constantFrom(0, 0, 1, 42, 137);

const probe = fc.record({
  periodSeconds: fc.integer({ min: 1, max: 7 }),
  failureThreshold: fc.integer({ min: 1, max: 3 }),
  initialDelaySeconds: fc.constantFrom(0, 0, 3),
});
const maybeProbe = fc.option(probe, { nil: undefined, freq: 3 });
const hook = fc.option(fc.constant({ exec: { command: ['x'] } }), { nil: undefined, freq: 4 });
const rules = fc.constantFrom(undefined, undefined, 'Restart' as const, 'RestartAllContainers' as const);

function container(name: string, role: 'init' | 'sidecar' | 'main'): fc.Arbitrary<Container> {
  const own =
    role === 'sidecar'
      ? fc.constant('Always' as const)
      : fc.constantFrom(undefined, undefined, 'Never' as const, 'OnFailure' as const);
  return fc
    .record({
      own,
      rule: rules,
      startup: maybeProbe,
      liveness: maybeProbe,
      readiness: maybeProbe,
      preStop: hook,
      postStart: hook,
    })
    .map((example) => {
      const restarting = example.own === undefined ? {} : { restartPolicy: example.own, ...ruleOf(example.rule) };
      if (role === 'init') return c(name, restarting);
      const { preStop, postStart } = example;
      const probes = {
        startupProbe: example.startup,
        livenessProbe: example.liveness,
        readinessProbe: example.readiness,
      };
      return c(name, { ...restarting, ...probes, lifecycle: { preStop, postStart } });
    });
}

function ruleOf(action: 'Restart' | 'RestartAllContainers' | undefined): Partial<Container> {
  if (action === undefined) return {};
  return { restartPolicyRules: [{ action, exitCodes: { operator: 'In', values: [42] } }] };
}

const podSpec: fc.Arbitrary<PodSpec> = fc
  .record({
    roles: fc.array(fc.constantFrom('init' as const, 'sidecar' as const), { maxLength: 3 }),
    mains: fc.integer({ min: 1, max: 2 }),
    restartPolicy: fc.constantFrom(...policyNames),
    terminationGracePeriodSeconds: fc.integer({ min: 0, max: 12 }),
    activeDeadlineSeconds: fc.option(fc.integer({ min: 5, max: 60 }), { nil: undefined, freq: 5 }),
  })
  .chain(({ roles, mains, ...rest }) =>
    fc
      .tuple(
        fc.tuple(...roles.map((role, index) => container(`${role[0]}${index}`, role))),
        fc.tuple(...Array.from({ length: mains }, (_, index) => container(`m${index}`, 'main'))),
      )
      .map(([initContainers, containers]) => ({ ...rest, initContainers, containers })),
  );

const answers = fc.tuple(fc.integer({ min: 0, max: 8 }), fc.integer({ min: 0, max: 60 })).map(
  ([from, length]) =>
    (up: number) =>
      up >= from && up < from + length ? ('success' as const) : ('failure' as const),
);
const run: fc.Arbitrary<Run> = fc
  .record(
    {
      exit: fc.tuple(seconds(25), exitCode),
      term: fc.oneof(fc.tuple(seconds(6), exitCode), fc.constant('ignore' as const)),
      preStop: fc.oneof(fc.tuple(seconds(15)), fc.tuple(seconds(3), fc.constant('no'))),
      postStart: fc.oneof(fc.tuple(seconds(4)), fc.tuple(seconds(2), fc.constant('no'))),
      probes: fc.record({ startup: answers, liveness: answers, readiness: answers }, { requiredKeys: [] }),
      startError: fc.constantFrom('RunContainerError', 'CreateContainerConfigError'),
    },
    { requiredKeys: [] },
  )
  .map(({ startError, ...rest }) =>
    startError !== undefined && rest.exit?.[1] === 1 ? { ...rest, startError } : rest,
  );

const input: fc.Arbitrary<Input> = fc.oneof(
  fc.record({ kind: fc.constant('delete' as const), gracePeriodSeconds: fc.constantFrom(undefined, 0, 1, 5, 40) }),
  fc.record({ kind: fc.constant('evictByApi' as const) }),
  fc.constant({ kind: 'kubeletRestart' as const }),
  fc.constant({ kind: 'sandboxLost' as const, sandbox: 'sandbox/0' }),
  fc.constant({ kind: 'tick' as const }),
  fc.constant({ kind: 'done' as const, call: 4 }),
  fc.constant({ kind: 'exited' as const, instance: 'm0/9', exitCode: 0 }),
  fc.record({
    kind: fc.constant('setCondition' as const),
    condition: fc.constant({ type: 'foreign', status: 'True' as const }),
  }),
  fc.constant({ kind: 'addEphemeralContainer' as const, container: c('debug') }),
  fc.constant({ kind: 'updateMetadata' as const, labels: { a: 'b' } }),
  fc.record({
    kind: fc.constant('endPod' as const),
    reason: fc.constant('Evicted'),
    message: fc.constant('m'),
    graceSeconds: fc.constantFrom(undefined, 1, 5),
    disruptionTarget: fc.boolean(),
  }),
);

const policy: fc.Arbitrary<Policy> = fc.oneof(
  fc.constant(policyOf()),
  fc.integer({ min: 1, max: 50 }).map((seed) => policyOf({ timing: 'kubelet', seed })),
);

const plan: fc.Arbitrary<Plan> = fc.record({ policy, spec: podSpec }).chain(({ policy: chosen, spec }) => {
  const names = [...(spec.initContainers ?? []), ...spec.containers].map(({ name }) => name);
  return fc
    .record({
      runs: fc.tuple(...names.map(() => fc.array(run, { minLength: 1, maxLength: 3 }))),
      inputs: fc.array(fc.tuple(seconds(60), input), { maxLength: 3 }),
      sandbox: fc.constantFrom(0, 300, 2000),
      start: fc.constantFrom(0, 100, 1500),
      delays: fc.array(fc.integer({ min: 0, max: 900 }), { maxLength: 20 }),
    })
    .map(({ runs, inputs, sandbox, start, delays }) => ({
      policy: chosen,
      spec,
      scenario: {
        runs: Object.fromEntries(names.map((name, index) => [name, runs[index]!])),
        inputs,
        costsMs: { sandbox, start, stop: 50 },
      },
      delays,
    }));
});

/** Simulates a pod until 200 s, with a deletion at 70 s at the latest. */
function simulatePlan({ policy: chosen, spec, scenario, delays }: Plan): Simulation {
  let index = 0;
  const delayMs = () => (delays.length === 0 ? 0 : delays[index++ % delays.length]!);
  const inputs: Scenario['inputs'] = [...(scenario.inputs ?? []), [70, { kind: 'delete' }]];
  return simulate(chosen, spec, { ...scenario, delayMs, inputs }, 200);
}

type Property = (simulation: Simulation, plan: Plan) => void;

/** Calls `look` with each step and the state before it. */
function walk(simulation: Simulation, look: (before: PodState, step: Simulation['steps'][number]) => void): void {
  for (const [index, step] of simulation.steps.entries()) if (index > 0) look(simulation.steps[index - 1]!.state, step);
}

/** Calls `look` with each write of the API object and the previous one. */
function consecutive(simulation: Simulation, look: (before: PodStatus, after: PodStatus) => void): void {
  const all = writes(simulation);
  for (const [index, { pod }] of all.entries()) if (index > 0) look(all[index - 1]!.pod.status, pod.status);
}

const containersOf = (status: PodStatus): readonly ContainerStatus[] => [
  ...(status.initContainerStatuses ?? []),
  ...(status.containerStatuses ?? []),
  ...(status.ephemeralContainerStatuses ?? []),
];
const roleOf = (known: PodContainers, instance: string) => known.byName.get(nameOf(instance))?.role;

const neverTwoInstances: Property = (simulation) => {
  const up = new Map<string, string>();
  const starting = new Map<number, string>();
  for (const { input: received, effects } of simulation.steps) {
    if (received?.kind === 'exited') up.delete(nameOf(received.instance));
    if (received?.kind === 'failed' && starting.has(received.call)) up.delete(starting.get(received.call)!);
    for (const effect of effects) {
      if (effect.kind !== 'startContainer') continue;
      const { name } = effect.container;
      assert.equal(up.get(name), undefined, `${effect.instance} starts beside ${up.get(name)}`);
      up.set(name, effect.instance);
      starting.set(effect.call, name);
    }
  }
};

const sidecarsEndLast: Property = (simulation, { spec }) => {
  walk(simulation, (before, { atMs, effects, state }) => {
    const known = podContainers(state.api.spec.containers === spec.containers ? spec : state.api.spec);
    if (state.pass?.kind !== 'terminate') return;
    const mains = state.runtime.instances.filter(
      ({ id, state: is }) => is === 'running' && roleOf(known, id) === 'main',
    );
    for (const effect of effects) {
      if (effect.kind !== 'stopContainer' || roleOf(known, effect.instance) !== 'sidecar' || mains.length === 0)
        continue;
      const kill = before.kills.find(({ instance }) => instance === effect.instance);
      assert.ok(
        kill !== undefined && atMs >= kill.deadlineMs,
        `${effect.instance} is stopped while ${mains[0]!.id} runs`,
      );
    }
  });
};

const terminalIsFinal: Property = (simulation) => {
  consecutive(simulation, (before, after) => {
    if (before.phase === 'Failed' || before.phase === 'Succeeded') assert.equal(after.phase, before.phase);
  });
};

const terminalMeansEnded: Property = (simulation, { spec }) => {
  // In a new sandbox, init containers run again. The kubelet rejects each status in which one waits after it has completed
  // (checkContainerStateTransition). TerminatePod then sets the phase Failed in the last accepted status.
  const lost = simulation.inputs.some(([, received]) => received.kind === 'sandboxLost');
  const mayBeStale = lost && spec.restartPolicy === 'OnFailure' && podContainers(spec).inits.length > 0;
  for (const { pod } of writes(simulation)) {
    if (pod.status.phase !== 'Failed' && pod.status.phase !== 'Succeeded') continue;
    for (const { name, state } of containersOf(pod.status))
      assert.ok((mayBeStale && pod.status.phase === 'Failed') || state.running === undefined, name);
    const isReady = pod.status.conditions.find(({ type }) => type === 'Ready');
    assert.notEqual(isReady?.status, 'True');
  }
};

const nothingShrinks: Property = (simulation) => {
  const starts = new Set(writes(simulation).flatMap(({ pod }) => pod.status.startTime ?? []));
  assert.ok(starts.size <= 1, 'the start time moves');
  consecutive(simulation, (before, after) => {
    assert.ok((after.observedGeneration ?? 0) >= (before.observedGeneration ?? 0), 'observedGeneration shrinks');
    for (const { name, restartCount } of containersOf(before)) {
      const now = containersOf(after).find((each) => each.name === name);
      assert.ok(now === undefined || now.restartCount >= restartCount, `the restart count of ${name} shrinks`);
    }
  });
};

const endsAreKept: Property = (simulation, { spec, policy: { gates } }) => {
  const known = podContainers(spec);
  if (known.restartPolicy === 'Always' || known.hasRestartAllRule) return;
  consecutive(simulation, (before, after) => {
    for (const { name, state } of containersOf(before)) {
      const slot = known.byName.get(name);
      const now = containersOf(after).find((each) => each.name === name);
      if (state.terminated === undefined || slot === undefined || slot.role === 'sidecar' || now?.state.terminated)
        continue;
      const allowed = restartsAfterExit(slot.container, known.restartPolicy, state.terminated.exitCode, gates);
      assert.ok(allowed, `${name} had ended with ${state.terminated.exitCode} and runs again`);
    }
  });
};

const writesAreValid: Property = (simulation, { spec }) => {
  consecutive(simulation, (before, after) => assert.deepEqual(statusProblems(spec, before, after), []));
};

const backToPending: Property = (simulation, { spec }) => {
  consecutive(simulation, (before, after) => {
    if (before.phase !== 'Running' || after.phase !== 'Pending') return;
    const lost = simulation.inputs.some(([, received]) => received.kind === 'sandboxLost');
    assert.ok(lost || podContainers(spec).hasRestartAllRule, 'Running turns Pending');
  });
};

const oneSandbox: Property = (simulation) => {
  for (const { state } of simulation.steps) assert.ok(state.runtime.sandboxes.filter(({ ready }) => ready).length <= 1);
};

const initsInOrder: Property = (simulation, { spec }) => {
  const known = podContainers(spec);
  walk(simulation, (_, { effects, state }) => {
    for (const effect of effects) {
      if (effect.kind !== 'startContainer' || effect.role === 'ephemeral') continue;
      const here = state.runtime.instances.filter(
        ({ sandbox, id }) => sandbox === effect.sandbox && id !== effect.instance,
      );
      if (here.some(({ id }) => roleOf(known, id) === 'main')) continue;
      const index = known.inits.findIndex(({ container: each }) => each.name === effect.container.name);
      for (const { container: earlier, role } of known.inits.slice(0, index === -1 ? undefined : index)) {
        const runs = here.filter((each) => each.container === earlier.name);
        const done =
          role === 'sidecar'
            ? runs.length > 0
            : runs.some(({ state: is, exitCode: code }) => is === 'exited' && code === 0);
        assert.ok(done, `${effect.instance} starts before ${earlier.name} is done`);
      }
    }
  });
};

const endingStartsNothing: Property = (simulation) => {
  walk(simulation, (before, { effects }) => {
    if (before.worker === 'syncing' || before.worker === 'unbound') return;
    assert.ok(!effects.some(({ kind }) => kind === 'startContainer'), `a start while ${before.worker}`);
  });
};

const killsAreShort: Property = (simulation) => {
  const begun = new Map<string, { readonly atMs: number; readonly graceSeconds: number }>();
  walk(simulation, (before, { atMs, input: received, state }) => {
    if (received?.kind === 'kubeletRestart') begun.clear();
    for (const { instance, graceSeconds } of state.kills)
      if (!begun.has(instance)) begun.set(instance, { atMs, graceSeconds });
    const kill = received?.kind === 'exited' ? begun.get(received.instance) : undefined;
    if (kill === undefined || runOf(before.runtime, (received as { instance: string }).instance)?.state === 'exited')
      return;
    assert.ok(atMs - kill.atMs <= kill.graceSeconds * 1000 + 3000, `${atMs - kill.atMs} ms of ${kill.graceSeconds} s`);
  });
};

const thereIsAWayOn: Property = (simulation) => {
  assert.ok(
    isOver(simulation.state),
    `${simulation.state.worker}, ${simulation.state.api.status.phase}, wakes at ${simulation.state.wakeAtMs}`,
  );
  assert.equal(simulation.state.gone, true);
  assert.ok(simulation.steps.length < 5000, `${simulation.steps.length} steps`);
};

const timeGoesOn: Property = (simulation) => {
  for (const { state, atMs } of simulation.steps)
    assert.ok(state.wakeAtMs >= 0 && !Number.isNaN(state.wakeAtMs), String(atMs));
};

const replays: Property = (simulation, { policy: chosen, spec }) => {
  let [state, effects] = createPod(chosen, { metadata: { name: 'p', uid: 'u', annotations: undefined }, spec }, 0);
  for (const [index, step] of simulation.steps.entries()) {
    if (step.input !== undefined) [state, effects] = transition(chosen, state, step.input, step.atMs);
    assert.deepEqual(effects, step.effects, `step ${index}`);
  }
  assert.deepEqual(state, simulation.state);
};

const inputsAreNotChanged: Property = (_, { policy: chosen, spec }) => {
  const [first] = createPod(chosen, { metadata: { name: 'p' }, spec }, 0);
  const kept = JSON.stringify(first);
  transition(chosen, first, { kind: 'delete' }, 5000);
  transition(chosen, first, { kind: 'kubeletRestart' }, 5000);
  assert.equal(JSON.stringify(first), kept);
};

const properties: Readonly<Record<string, Property>> = {
  'two runs of a container never overlap': neverTwoInstances,
  'in a termination sidecars get their signal after all mains have ended or the grace period is over': sidecarsEndLast,
  'a terminal phase is final': terminalIsFinal,
  'with a terminal phase all containers have ended, and the pod is not ready': terminalMeansEnded,
  'the start time never changes; restart counts and observedGeneration never decrease': nothingShrinks,
  'an ended container restarts only if policy or rules allow it': endsAreKept,
  'the API server accepts each write of the status': writesAreValid,
  'Running becomes Pending only after the loss of a sandbox or a restart of all containers': backToPending,
  'at most one sandbox is ready': oneSandbox,
  'init containers finish in order before later containers start': initsInOrder,
  'a terminating pod starts no container': endingStartsNothing,
  'a container ends within its grace period and 3 s after its kill starts': killsAreShort,
  'a deleted pod is always removed in the end': thereIsAWayOn,
  'virtual time never goes back': timeGoesOn,
  'replayed inputs give the same states and effects': replays,
  'a transition does not change the state that it gets': inputsAreNotChanged,
};

for (const [name, property] of Object.entries(properties)) {
  test(`property: ${name}`, async () => {
    await fc.assert(
      fc.property(plan, (example) => property(simulatePlan(example), example)),
      { numRuns: 60 },
    );
  });
}
