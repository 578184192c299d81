// What the containers, probes and hooks of a simulated pod do. The scenario decides; without it, the command from the
// manifest, if it is simple enough; otherwise a default. `assumptionsOf` lists every use of a default.
import { portNumber } from '../../core/pod/container/index.ts';
import type { Container, ContainerRole, HookHandler, Pod, Probe, ProbeKind } from '../../core/pod/lifecycle/index.ts';
import { containerCommand, execHookCommand, execProbeCommand } from './container-command.ts';
import { ignoreSignals, type Statement, serve, statementsOf, waitForever } from './process/statement.ts';
import { durationMs } from './scenario/duration.ts';
import type { Scenario, ScenarioAnswers, ScenarioContainer, ScenarioHook, ScenarioRun } from './scenario/format.ts';
import type { ParsedCommand } from './shell/command.ts';
import { parseShell } from './shell/parse.ts';
import { staysShell } from './stays-shell.ts';

export type Program = readonly Statement[];

export type RunBehaviour =
  | { readonly kind: 'program'; readonly program: Program }
  | { readonly kind: 'fails'; readonly reason: string; readonly message: string };

export interface Answer {
  readonly answer: 'success' | 'failure' | 'warning' | 'error' | 'timeout';
  readonly takesMs: number;
}

/** The source of a probe's answer: a program's exit code, a file's existence, or the time since the container started. */
export type ProbeBehaviour =
  | { readonly kind: 'program'; readonly program: Program }
  | { readonly kind: 'file'; readonly path: string }
  | { readonly kind: 'timed'; readonly answers: readonly (Answer & { readonly fromMs: number })[] };

/** `run` is the number of earlier starts of the container, including failed ones. */
export interface Behaviour {
  run(container: Container, role: ContainerRole, run: number): RunBehaviour;
  probe(container: Container, run: number, kind: ProbeKind, spec: Probe): ProbeBehaviour;
  hook(container: Container, run: number, hook: HookName, handler: HookHandler): Program;
  readonly scenario: Scenario;
  /** Whether the containers share a PID namespace, so that none of their processes is PID 1. */
  readonly sharesProcesses: boolean;
}

export type HookName = 'preStop' | 'postStart';

/** The behaviour of a pod in a scenario; an empty scenario is `{}`. */
export function behaviourOf(scenario: Scenario, spec?: Pod['spec']): Behaviour {
  return {
    scenario,
    sharesProcesses: spec?.['shareProcessNamespace'] === true || spec?.['hostPID'] === true,
    run: (container, role, run) => runBehaviour(container, role, runOf(scenarioOf(scenario, container.name), run)),
    probe: (container, run, kind, probe) => {
      const containerScenario = scenarioOf(scenario, container.name);
      return probeBehaviour(
        fullRun(runOf(containerScenario, run)).probes?.[kind] ?? containerScenario?.probes?.[kind],
        container,
        probe,
      );
    },
    // oxlint-disable-next-line eslint/max-params -- container, run and hook select the scenario's entry; the handler is the default
    hook: (container, run, hook, handler) => {
      const containerScenario = scenarioOf(scenario, container.name);
      return hookProgram(
        fullRun(runOf(containerScenario, run)).hooks?.[hook] ?? containerScenario?.hooks?.[hook],
        container,
        handler,
      );
    },
  };
}

export function scenarioOf({ containers = {} }: Scenario, container: string): ScenarioContainer | undefined {
  return Object.hasOwn(containers, container) ? containers[container] : undefined;
}

export function runsOf(container: ScenarioContainer | undefined): readonly ScenarioRun[] {
  return container?.runs ?? (container?.run === undefined ? [] : [container.run]);
}

function runOf(container: ScenarioContainer | undefined, run: number): ScenarioRun | undefined {
  const runs = runsOf(container);
  return runs[Math.min(run, runs.length - 1)];
}

type FullRun = Exclude<ScenarioRun, string | readonly unknown[]>;

/** A run in its long form: `serve` and a list of steps are short forms of `{ steps }`. */
export function fullRun(run: ScenarioRun | undefined): FullRun {
  if (run === undefined) return {};
  return typeof run === 'string' || Array.isArray(run) ? { steps: run } : run;
}

function runBehaviour(container: Container, role: ContainerRole, entry: ScenarioRun | undefined): RunBehaviour {
  const { fails, message, steps } = fullRun(entry);
  return fails === undefined
    ? { kind: 'program', program: runProgram(container, role, steps) }
    : { kind: 'fails', reason: fails, message: message ?? defaultFailure(fails) };
}

function runProgram(container: Container, role: ContainerRole, steps: FullRun['steps']): Program {
  if (steps === 'serve') return serve;
  if (steps === 'deaf') return ignoreSignals;
  if (steps !== undefined) return statementsOf(steps, parseShell);
  const assumed = staysShell(container) ? waitForever : serve;
  return supported(containerCommand(container)) ?? (role === 'init' ? [] : assumed);
}

/** The program of a command; undefined if there is none or if the simulated shell does not support it. */
function supported(parsed: ParsedCommand): Program | undefined {
  return parsed.kind === 'supported' ? parsed.statements : undefined;
}

function defaultFailure(reason: string): string {
  return reason === 'RunContainerError' ? 'failed to start the process' : 'the container cannot be created';
}

function probeBehaviour(answers: ScenarioAnswers | undefined, container: Container, spec: Probe): ProbeBehaviour {
  if (answers === undefined) {
    const port = (spec.httpGet ?? spec.tcpSocket)?.port;
    if (port !== undefined && portNumber(container, port) === undefined) return timed([{ answer: 'error' }]);
    const program = supported(execProbeCommand(container, spec.exec?.command));
    return program === undefined ? timed([{ answer: 'success' }]) : { kind: 'program', program };
  }
  if (typeof answers === 'string') return timed([{ answer: answers }]);
  if (Array.isArray(answers)) return timed(answers);
  return 'file' in answers ? { kind: 'file', path: answers.file } : timed([answers]);
}

type TimedAnswer = Extract<ScenarioAnswers, readonly unknown[]>[number];

function timed(answers: readonly TimedAnswer[]): ProbeBehaviour {
  const sorted = answers
    .map(({ from = 0, answer, takes = 0 }) => ({ fromMs: durationMs(from), answer, takesMs: durationMs(takes) }))
    .sort((a, b) => a.fromMs - b.fromMs);
  return { kind: 'timed', answers: sorted };
}

function hookProgram(hook: ScenarioHook | undefined, container: Container, handler: HookHandler): Program {
  const { sleep, exec, tcpSocket } = handler;
  // The API server accepts this handler, but the kubelet cannot run it.
  if (tcpSocket !== undefined) return statementsOf([{ sh: 'exit 1' }], parseShell);
  if (Array.isArray(hook)) return statementsOf(hook, parseShell);
  if (hook !== undefined) return [{ kind: 'sleep', ms: durationMs(hook), holds: true }];
  if (sleep !== undefined) return [{ kind: 'sleep', ms: sleep.seconds * 1000, holds: true }];
  return exec === undefined ? [{ kind: 'unknown' }] : execHookCommand(container, exec.command).statements;
}
