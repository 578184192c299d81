// Properties of the state machine, checked with random policies and schedules.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { beginProxy, dueAtMs, isTerminating, transition } from './machine.ts';
import { type DrainSettings, improvements, type ProxyPolicy, proxyPolicy } from './policy.ts';
import type { ProxyEffect, ProxyInput, ProxyState } from './proxy-state.ts';
import type { Reading } from './stats.ts';
import { type Scenario, simulateProxy } from './testing/simulate-proxy.ts';

const settings: fc.Arbitrary<DrainSettings> = fc.record({
  role: fc.constantFrom('sidecar', 'router'),
  compat: fc.constantFrom('istio', 'none', 'none'),
  without: fc.subarray([...improvements], { maxLength: 3 }),
  exitOnZero: fc.constantFrom('off', 'connections', 'requests'),
  terminationDrainMs: fc.integer({ min: 0, max: 40_000 }),
  minimumDrainMs: fc.integer({ min: 0, max: 40_000 }),
  deadlineMs: fc.option(fc.integer({ min: 0, max: 60_000 }), { nil: undefined }),
  waitForApp: fc.boolean(),
  appPorts: fc.subarray([80, 443]),
  appFiles: fc.subarray(['/running/app'], { maxLength: 1 }),
  bootstrap: fc.constantFrom('default', 'custom'),
});
const reading: fc.Arbitrary<Reading> = fc.oneof(
  fc.record({ kind: fc.constant('active' as const), count: fc.nat(3), skipped: fc.constant([]) }),
  fc.constant({ kind: 'absent' as const }),
  fc.constant({ kind: 'failed' as const, problem: 'time-out' }),
);
const external: fc.Arbitrary<ProxyInput> = fc.constantFrom<ProxyInput>(
  { kind: 'ready' },
  { kind: 'drain' },
  { kind: 'terminate' },
  { kind: 'quit' },
  { kind: 'app-exited' },
  { kind: 'drain-answered', problem: 'refused' },
  { kind: 'tick' },
);
const anyInput: fc.Arbitrary<ProxyInput> = fc.oneof(
  { weight: 8, arbitrary: external },
  { weight: 3, arbitrary: reading.map((seen): ProxyInput => ({ kind: 'counted', reading: seen })) },
  { weight: 2, arbitrary: fc.subarray([80, 443]).map((open): ProxyInput => ({ kind: 'dialled', open, outbound: 0 })) },
  { weight: 1, arbitrary: fc.constant<ProxyInput>({ kind: 'exited', status: { kind: 'code', code: 1 } }) },
);
const moves = fc.array(fc.tuple(fc.nat(3000), anyInput), { maxLength: 40 });

interface Transition {
  readonly before: ProxyState;
  readonly input: ProxyInput;
  readonly after: ProxyState;
  readonly effects: readonly ProxyEffect[];
  readonly nowMs: number;
}

function walk(policy: ProxyPolicy, steps: readonly (readonly [number, ProxyInput])[]): Transition[] {
  let [before] = beginProxy(policy, 0);
  let nowMs = 0;
  return steps.map(([wait, input]) => {
    nowMs += wait;
    const [after, effects] = transition(policy, before, input, nowMs);
    const seen = { before, input, after, effects, nowMs };
    before = after;
    return seen;
  });
}

const order: readonly ProxyState['at'][] = ['starting', 'serving', 'draining', 'stopping', 'exited'];

test('states only advance, a terminating proxy stays terminating, and it exits once', async () => {
  await fc.assert(
    fc.property(settings, moves, (drainSettings, steps) => {
      const seen = walk(proxyPolicy(drainSettings), steps);
      for (const { before, after } of seen) {
        assert.ok(order.indexOf(after.at) >= order.indexOf(before.at));
        assert.ok(isTerminating(after) || !isTerminating(before));
      }
      assert.ok(seen.flatMap(({ effects }) => effects).filter(({ kind }) => kind === 'exit').length <= 1);
    }),
    { numRuns: 300 },
  );
});

test("in every state, Envoy's exit leads to `exited`, with 0 if the agent stopped Envoy and with Envoy's code otherwise", async () => {
  await fc.assert(
    fc.property(settings, moves, (drainSettings, steps) => {
      const policy = proxyPolicy(drainSettings);
      const { after: last, nowMs } = walk(policy, [[0, { kind: 'tick' }], ...steps]).at(-1) as Transition;
      const [exited] = transition(policy, last, { kind: 'exited', status: { kind: 'code', code: 7 } }, nowMs);
      const code = last.at !== 'stopping' ? 7 : last.failedToStart === true ? 69 : 0;
      const expected = { at: 'exited', code: policy.enabled['exit-code'] ? code : 0 };
      assert.deepEqual(exited, last.at === 'exited' ? last : expected);
    }),
    { numRuns: 300 },
  );
});

test('there is at most one drain request, and signals are sent only while stopping', async () => {
  await fc.assert(
    fc.property(settings, moves, (drainSettings, steps) => {
      const trail = walk(proxyPolicy(drainSettings), steps).flatMap(({ effects, after }) =>
        effects.map((effect) => ({ effect, after })),
      );
      const drains = trail.flatMap(({ effect }) => (effect.kind === 'drain' ? [effect.path] : []));
      assert.ok(drains.length <= 1, drains.join());
      for (const { effect, after } of trail) if (effect.kind === 'signal') assert.equal(after.at, 'stopping');
    }),
    { numRuns: 300 },
  );
});

test('a tick at its due time changes something, a tick before it changes nothing', async () => {
  await fc.assert(
    fc.property(settings, moves, (drainSettings, steps) => {
      const policy = proxyPolicy(drainSettings);
      for (const { after, nowMs } of walk(policy, steps)) {
        const due = dueAtMs(policy, after);
        if (due === undefined) continue;
        const [state, effects] = transition(policy, after, { kind: 'tick' }, Math.max(due, nowMs));
        assert.ok(effects.length > 0 || JSON.stringify(state) !== JSON.stringify(after));
        if (due > nowMs + 1) assert.deepEqual(transition(policy, after, { kind: 'tick' }, due - 1), [after, []]);
      }
    }),
    { numRuns: 300 },
  );
});

const scenarios: fc.Arbitrary<Scenario> = fc
  .record({
    inputs: fc.array(
      fc.tuple(fc.nat(40), fc.constantFrom<ProxyInput>({ kind: 'ready' }, { kind: 'drain' }, { kind: 'tick' })),
      {
        maxLength: 4,
      },
    ),
    sigterm: fc.nat(40),
    readings: fc.array(reading, { minLength: 1, maxLength: 8 }),
    latency: fc.nat(2000),
    appExitSeconds: fc.nat(120),
    envoyExitsAfterMs: fc.constantFrom<number | 'never'>(5, 900, 'never'),
  })
  .map(({ inputs, sigterm, readings, latency, appExitSeconds, envoyExitsAfterMs }) => ({
    inputs: [...inputs, [sigterm, { kind: 'terminate' }] as const],
    count: (nth) => ({ reading: readings[nth % readings.length] as Reading, afterMs: latency }),
    openPorts: (at: number) => (at < appExitSeconds ? [80] : []),
    outbound: (at: number) => (at < appExitSeconds ? 1 : 0),
    appExitSeconds,
    envoyExitsAfterMs,
  }));

function sigtermSeconds({ inputs }: Scenario): number {
  return inputs.find(([, { kind }]) => kind === 'terminate')?.[0] ?? 0;
}

test('with a deadline the agent exits in time and with 0, for all counters and applications', async () => {
  await fc.assert(
    fc.property(settings, scenarios, (drainSettings, scenario) => {
      const { exitOnZero, deadlineMs = exitOnZero === 'off' ? undefined : 25_000 } = drainSettings;
      const policy = proxyPolicy({ ...drainSettings, deadlineMs, compat: 'none', without: [] });
      const { exitSeconds, final } = simulateProxy(policy, scenario);
      const deadline = (policy.deadline?.ms ?? 0) / 1000;
      assert.ok((exitSeconds ?? Infinity) <= sigtermSeconds(scenario) + deadline + 1.01);
      assert.deepEqual(final, { at: 'exited', code: 0 });
    }),
    { numRuns: 300 },
  );
});

test('only the deadline shortens the minimum drain, and Envoy runs until the application that it waits for has exited', async () => {
  await fc.assert(
    fc.property(settings, scenarios, (drainSettings, scenario) => {
      const policy = proxyPolicy({ ...drainSettings, compat: 'none', without: [], deadlineMs: 3_000_000 });
      const { exitSeconds = Infinity, trace } = simulateProxy(policy, scenario);
      if (trace.some((line) => line.includes('skip_exit'))) return;
      const least = (policy.exitOnZero === 'off' ? policy.terminationDrainMs : policy.minimumDrainMs) / 1000;
      assert.ok(exitSeconds >= sigtermSeconds(scenario) + least - 0.001);
      if (policy.app.kind === 'processes') assert.ok(exitSeconds >= (scenario.appExitSeconds ?? Infinity));
      if (policy.app.kind === 'ports')
        assert.ok(exitSeconds >= (scenario.openPorts?.(sigtermSeconds(scenario)).length === 0 ? 0 : 1));
      const stop = trace.find((line) => line.endsWith('SIGTERM'));
      if (policy.app.kind === 'ports') assert.deepEqual(scenario.openPorts?.(Number(stop?.split(' ')[0])), []);
    }),
    { numRuns: 300 },
  );
});

/** Until when a request is active, and how long a poll takes. */
const activity = fc.record({
  endsAtMs: fc.integer({ min: 1000, max: 20_000 }),
  pollMs: fc.integer({ min: 0, max: 400 }),
});

test('the agent exits within a second of the last request, and polls take at most a tenth of the time of Envoy', async () => {
  await fc.assert(
    fc.property(activity, fc.constantFrom('connections', 'requests'), ({ endsAtMs, pollMs }, exitOnZero) => {
      const polls: number[] = [];
      const { exitSeconds = Infinity } = simulateProxy(zeroDrainPolicy({ exitOnZero }), {
        inputs: [[0, { kind: 'terminate' }]],
        count: (_, atSeconds) => {
          const atMs = Math.round(atSeconds * 1000);
          polls.push(atMs);
          const count = atMs < endsAtMs ? 1 : 0;
          return { reading: { kind: 'active', count, skipped: [] }, afterMs: pollMs };
        },
      });
      const untilZero = polls.filter((atMs) => atMs < endsAtMs);
      for (const [nth, atMs] of untilZero.slice(1).entries())
        assert.ok(atMs - (untilZero[nth] as number) >= Math.min(1000, Math.max(250, pollMs * 10)));
      const slowestMs = Math.min(1000, Math.max(250, pollMs * 10)) + 250 + 2 * pollMs + 10;
      assert.ok(exitSeconds * 1000 - endsAtMs <= slowestMs, `${exitSeconds} s, polls at ${polls.join()}`);
      if (pollMs <= 45) assert.ok(exitSeconds * 1000 - endsAtMs <= 1000);
    }),
    { numRuns: 300 },
  );
});

test('with --compat istio polls are one second apart, and the first zero ends the drain', async () => {
  await fc.assert(
    fc.property(fc.array(fc.nat(2), { minLength: 1, maxLength: 12 }), fc.nat(900), (counts, pollMs) => {
      const polls: number[] = [];
      const { exitSeconds = Infinity } = simulateProxy(zeroDrainPolicy({ compat: 'istio' }), {
        inputs: [[0, { kind: 'terminate' }]],
        count: (nth, atSeconds) => {
          polls.push(atSeconds);
          return { reading: { kind: 'active', count: counts[nth] ?? 0, skipped: [] }, afterMs: pollMs };
        },
      });
      const zeroAt = [...counts, 0].indexOf(0);
      assert.deepEqual(
        polls,
        Array.from({ length: zeroAt + 1 }, (_, nth) => nth + 1),
      );
      assert.ok(exitSeconds <= zeroAt + 1 + pollMs / 1000 + 0.01);
    }),
    { numRuns: 100 },
  );
});

function zeroDrainPolicy(more: Partial<DrainSettings>): ProxyPolicy {
  const zero = { role: 'sidecar', compat: 'none', without: [], exitOnZero: 'connections', minimumDrainMs: 0 } as const;
  const rest = {
    terminationDrainMs: 0,
    deadlineMs: 60_000,
    waitForApp: true,
    appPorts: [],
    bootstrap: 'default',
  } as const;
  return proxyPolicy({ ...zero, ...rest, ...more });
}

test('with --compat istio there is no dialling and no deadline, and the agent exits with 0', async () => {
  await fc.assert(
    fc.property(settings, moves, (drainSettings, steps) => {
      const seen = walk(proxyPolicy({ ...drainSettings, compat: 'istio' }), steps);
      for (const { effects } of seen)
        for (const effect of effects) {
          assert.notEqual(effect.kind, 'dial');
          if (effect.kind === 'signal') assert.equal(effect.signal, 'SIGKILL');
          if (effect.kind === 'exit') assert.equal(effect.code, 0);
          if (effect.kind === 'log' && effect.event.kind === 'stopping')
            assert.ok(effect.event.because !== 'deadline' && effect.event.because !== 'hastened');
        }
    }),
    { numRuns: 300 },
  );
});
