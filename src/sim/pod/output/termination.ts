// Describes a simulated termination: how each container ended, and why containers were killed.
import type { Budget } from '../../../core/pod/forecast/index.ts';
import type { Problem } from '../../../core/std/errors.ts';
import { listNames } from '../../../core/std/list-names.ts';
import type { ContainerTermination, Termination } from '../termination.ts';
import { hookWords, timeText } from './timeline.ts';

/** One line per container, and the total time. */
export function describeTermination(termination: Termination): readonly string[] {
  if (termination.kind === 'finished')
    return [`The pod ended by itself after ${timeText(termination.atMs)}: ${termination.phase}.`];
  const total =
    termination.goneMs === undefined
      ? 'The pod still existed 15 minutes after the end of its grace period.'
      : `The pod was gone ${timeText(termination.goneMs)} after its deletion.`;
  return [
    termination.ready
      ? 'The pod was deleted 5s after it became ready:'
      : 'The pod did not become ready and was deleted after 15 minutes:',
    ...termination.ends.map((end) => `${end.container}: ${describeEnd(end)}`),
    total,
  ];
}

function describeEnd({ hook, signal, killMs, exit }: ContainerTermination): string {
  const parts = [
    hook === undefined ? undefined : `preStop hook ${hookWords[hook.what]} at ${timeText(hook.atMs)}`,
    signal === undefined ? undefined : `SIG${signal.name} at ${timeText(signal.atMs)}`,
    killMs === undefined ? undefined : `SIGKILL at ${timeText(killMs)}`,
    exit === undefined ? 'still running' : `exited with ${exit.code} at ${timeText(exit.atMs)}`,
  ];
  return parts.filter((part) => part !== undefined).join(', ');
}

/** One finding for each container that was killed, with the reason, and one for the containers that were not running. */
export function terminationFindings(termination: Termination, budget: Budget): readonly Problem[] {
  if (termination.kind === 'finished') return [];
  const killed = termination.ends.flatMap((end) =>
    end.killMs === undefined || end.exit?.atMs !== end.killMs ? [] : [finding(end, end.killMs, termination, budget)],
  );
  const stopped = new Set(termination.ends.map(({ container }) => container));
  const absent = budget.steps.map(({ container }) => container).filter((name) => !stopped.has(name));
  return absent.length === 0 ? killed : [...killed, unknownDrain(absent)];
}

function unknownDrain(containers: readonly string[]): Problem {
  return {
    code: 'drain-unknown',
    severity: 'warning',
    message: `the termination of ${listNames(containers)} is not simulated, because ${containers.length === 1 ? 'it was' : 'they were'} not running at the deletion`,
    hint: '`fairway pod simulate` shows why. Describe probes and init containers in a scenario, for example `containers: { NAME: { probes: { liveness: success } } }`',
  };
}

type Drilled = Extract<Termination, { kind: 'drilled' }>;

function finding(end: ContainerTermination, killMs: number, termination: Drilled, budget: Budget): Problem {
  const { why, hint } = reason(end, killMs, termination, budget);
  const exit = end.exit?.code ?? 137;
  return {
    code: 'killed-in-drain',
    severity: 'error',
    message: `${end.container} is killed ${timeText(killMs)} after the deletion (exit code ${exit}): ${why}`,
    hint,
  };
}

type Reason = Readonly<Record<'why' | 'hint', string>>;

function reason(end: ContainerTermination, killMs: number, termination: Drilled, { graceMs, steps }: Budget): Reason {
  const termMs = end.signal?.atMs ?? killMs;
  const signal = `SIG${end.signal?.name ?? 'TERM'}`;
  const remaining = timeText(killMs - termMs);
  const grace = timeText(graceMs);
  const waitsFor = steps.find(({ container }) => container === end.container)?.waitsFor ?? [];
  const slow = termination.ends
    .filter(({ container, exit }) => waitsFor.includes(container) && (exit?.atMs ?? 0) >= termMs)
    .map(({ container }) => container);
  const slowest = slow.join(' and ');
  if (end.hook?.what === 'cut')
    return {
      why: `its preStop hook was still running at the end of the grace period of ${grace}; ${signal} was sent only then, and the container had not ended ${remaining} later`,
      hint: `shorten the preStop hook, or ${raiseTo(termination)}`,
    };
  if (slowest !== '' && termMs >= graceMs)
    return {
      why: `it is a sidecar, which receives ${signal} only after ${slowest} ${slow.length === 1 ? 'has' : 'have'} ended; that took the whole grace period of ${grace}, and ${remaining} were left`,
      hint: `make ${slowest} end sooner, or ${raiseTo(termination)}; all containers share the grace period`,
    };
  const hook =
    end.hook === undefined || termMs === 0
      ? ''
      : `its preStop hook took ${timeText(termMs)} of the grace period of ${grace}; `;
  if (end.needsMs === undefined)
    return {
      why: `${hook}it did not end after ${signal}, which it received at ${timeText(termMs)}`,
      hint: `install a handler for ${signal}: PID 1 of a container ignores the signal without one, and a shell does not forward it`,
    };
  return {
    why: `${hook}after ${signal} at ${timeText(termMs)} it needs ${timeText(end.needsMs)} to end, but had ${remaining}`,
    hint: raiseTo(termination),
  };
}

function raiseTo({ neededMs }: Drilled): string {
  return neededMs === undefined
    ? 'raise terminationGracePeriodSeconds'
    : `raise terminationGracePeriodSeconds to ${Math.ceil(neededMs / 1000) + 1} or more`;
}
