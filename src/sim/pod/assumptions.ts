// Lists the defaults of `behaviour.ts` that the simulation of a pod uses.
import type { Container, Pod } from '../../core/pod/lifecycle/index.ts';
import { fullRun, runsOf, scenarioOf } from './behaviour.ts';
import { containerCommand, execHookCommand, execProbeCommand } from './container-command.ts';
import type { Scenario, ScenarioContainer } from './scenario/format.ts';
import type { ParsedCommand } from './shell/command.ts';
import { staysShell } from './stays-shell.ts';

/**
 * One sentence for each default that the simulation uses, because neither the scenario nor the manifest defines the
 * behaviour.
 */
export function assumptionsOf(pod: Pick<Pod, 'spec'>, scenario: Scenario): readonly string[] {
  const { containers, initContainers = [], ephemeralContainers = [] } = pod.spec;
  const all = [...initContainers, ...containers, ...ephemeralContainers];
  const known = new Set([...all.map(({ name }) => name), ...containersAddedBy(scenario)]);
  const unknown = Object.keys(scenario.containers ?? {}).filter((name) => !known.has(name));
  return [
    ...unknown.map((name) => `the scenario describes a container ${name}, which the pod does not have`),
    ...all.flatMap((container) => containerAssumptions(container, initContainers.includes(container), scenario)),
  ];
}

function containersAddedBy(scenario: Scenario): readonly string[] {
  return (scenario.events ?? []).flatMap((event) =>
    event.do === 'add-ephemeral-container' ? [event.container.name] : [],
  );
}

function containerAssumptions(container: Container, isInit: boolean, scenario: Scenario): readonly string[] {
  const containerScenario = scenarioOf(scenario, container.name);
  const runs = runsOf(containerScenario);
  const isRegularInit = isInit && container.restartPolicy !== 'Always';
  const run = runs.length === 0 ? runAssumption(container, isRegularInit) : [];
  const probes = (['startup', 'liveness', 'readiness'] as const).flatMap((kind) => {
    const command = container[`${kind}Probe`]?.exec?.command;
    const inScenario =
      containerScenario?.probes?.[kind] !== undefined ||
      runs.some((entry) => fullRun(entry).probes?.[kind] !== undefined);
    if (command === undefined || inScenario) return [];
    return commandAssumption(execProbeCommand(container, command), `${container.name}: ${kind} probe`, 'it succeeds');
  });
  return [...run, ...probes, ...hookAssumptions(container, containerScenario)];
}

function hookAssumptions(container: Container, containerScenario: ScenarioContainer | undefined): readonly string[] {
  return (['postStart', 'preStop'] as const).flatMap((hook) => {
    const command = container.lifecycle?.[hook]?.exec?.command;
    if (command === undefined || containerScenario?.hooks?.[hook] !== undefined) return [];
    const unknown = execHookCommand(container, command).unknown.slice(0, 1);
    const subject = `${container.name}: ${hook} hook`;
    return unknown.flatMap((reason) =>
      commandAssumption({ kind: 'unsupported', reason }, subject, 'this command takes no time'),
    );
  });
}

function runAssumption(container: Container, isRegularInit: boolean): readonly string[] {
  const { name, command } = container;
  const serves = staysShell(container)
    ? 'its shell does not react to the stop signal'
    : 'it runs until its stop signal and then exits with 0';
  const assumed = isRegularInit ? 'it exits with 0 at once' : serves;
  return command === undefined
    ? [`${name}: the manifest has no command; assuming that ${assumed}`]
    : commandAssumption(containerCommand(container), name, assumed);
}

function commandAssumption(parsed: ParsedCommand, subject: string, assumed: string): readonly string[] {
  return parsed.kind === 'unsupported'
    ? [`${subject}: cannot simulate its command (${parsed.reason}); assuming that ${assumed}`]
    : [];
}
