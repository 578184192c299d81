import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { budgetOf } from '../../core/pod/forecast/index.ts';
import { type Container, type PodSpec, policyOf } from '../../core/pod/lifecycle/index.ts';
import { hookDurationOf } from './hook-duration.ts';
import type { Scenario } from './scenario/format.ts';
import { simulateTermination } from './termination.ts';

interface Ending {
  /** Duration of the preStop hook in seconds; undefined: no hook. */
  readonly hook: number | undefined;
  /** Seconds from TERM to the exit; undefined: the container ignores TERM. */
  readonly stop: number | undefined;
}

const ending: fc.Arbitrary<Ending> = fc.record({
  hook: fc.option(fc.integer({ min: 0, max: 12 }), { nil: undefined }),
  stop: fc.option(fc.integer({ min: 0, max: 12 }), { nil: undefined }),
});

function pod(
  grace: number,
  mains: readonly Ending[],
  sidecars: readonly Ending[],
): { readonly spec: PodSpec; readonly scenario: Scenario } {
  const container = (prefix: string) => (_: Ending, index: number) => `${prefix}${index}`;
  const containers = (prefix: string, endings: readonly Ending[], rest: Partial<Container>): Container[] =>
    endings.map((end, index) => ({
      ...rest,
      name: container(prefix)(end, index),
      image: 'x:1',
      ...(end.hook === undefined ? {} : { lifecycle: { preStop: { exec: { command: ['sleep', String(end.hook)] } } } }),
    }));
  const runs = (prefix: string, endings: readonly Ending[]) =>
    endings.map((end, index) => [container(prefix)(end, index), runOf(end)] as const);
  return {
    spec: {
      terminationGracePeriodSeconds: grace,
      containers: containers('m', mains, {}),
      initContainers: containers('s', sidecars, { restartPolicy: 'Always' }),
    },
    scenario: { containers: Object.fromEntries([...runs('m', mains), ...runs('s', sidecars)]) },
  };
}

function runOf({ stop }: Ending): NonNullable<Scenario['containers']>[string] {
  return stop === undefined
    ? { run: 'deaf' }
    : { run: [{ trap: { TERM: [{ sleep: stop }, { exit: 0 }] } }, { sleep: 'forever' }] };
}

test('a simulated termination sends signals and ends containers within the times of the forecast', async () => {
  const endings = (min: number) => fc.array(ending, { minLength: min, maxLength: 3 });
  await fc.assert(
    fc.property(fc.integer({ min: 0, max: 15 }), endings(1), endings(0), (grace, mains, sidecars) => {
      const { spec, scenario } = pod(grace, mains, sidecars);
      const budget = budgetOf(spec, hookDurationOf(scenario));
      const termination = simulateTermination({
        manifest: { metadata: { name: 'p' }, spec },
        scenario,
        policy: policyOf(),
      });
      if (termination.kind !== 'drilled') assert.fail(termination.kind);
      const { ends } = termination;
      assert.equal(ends.length, mains.length + sidecars.length);
      for (const step of budget.steps) {
        const end = ends.find(({ container }) => container === step.container);
        const termMs = end?.signal?.atMs ?? Number.NaN;
        assert.ok(
          termMs >= step.termMs[0] && termMs <= step.termMs[1],
          `${step.container}: SIGTERM at ${termMs}, not in ${step.termMs}`,
        );
        assert.ok(
          (end?.exit?.atMs ?? Number.NaN) <= step.killMs,
          `${step.container}: ended at ${end?.exit?.atMs}, after ${step.killMs}`,
        );
      }
    }),
    { numRuns: 150 },
  );
});
