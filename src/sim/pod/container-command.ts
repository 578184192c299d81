// The commands in a manifest as simulated programs: of a container, of its probes and of its hooks. The kubelet expands `$(NAME)` in the first
// two, and a shell finds the container's environment in its variables.
import { expandKnown, probeCommand, staticEnvironment } from '../../core/pod/container/index.ts';
import type { Container } from '../../core/pod/lifecycle/index.ts';
import { type Statement, word } from './process/statement.ts';
import { type ParsedCommand, parseCommand } from './shell/command.ts';
import type { OnUnknown } from './shell/mode.ts';

/** The command and arguments of the container itself. */
export function containerCommand(container: Container): ParsedCommand {
  const { command, args = [] } = container;
  if (command === undefined) return parseCommand([]);
  const environment = staticEnvironment(container);
  const words = [...command, ...args];
  const expanded = words.map((text) => expandKnown(text, environment));
  if (!expanded.every((text) => text !== undefined)) {
    const name = [...environment.unknown].find((unknown) => words.some((text) => text.includes(`$(${unknown})`)));
    return { kind: 'unsupported', reason: `the value of ${name} is not in the manifest` };
  }
  return parseWithVariables(container, expanded);
}

export function execProbeCommand(container: Container, command: readonly string[] = []): ParsedCommand {
  return parseWithVariables(container, probeCommand(container, command));
}

/** The kubelet does not expand the commands of hooks. The commands in `unknown` are not simulated. */
export function execHookCommand(
  container: Container,
  command: readonly string[] = [],
): { readonly statements: readonly Statement[]; readonly unknown: readonly string[] } {
  const unknown: string[] = [];
  const parsed = parseWithVariables(container, command, (reason) => unknown.push(reason));
  return parsed.kind === 'supported'
    ? { statements: parsed.statements, unknown }
    : { statements: [{ kind: 'unknown' }], unknown: [parsed.reason] };
}

function parseWithVariables(container: Container, command: readonly string[], onUnknown?: OnUnknown): ParsedCommand {
  const { values } = staticEnvironment(container);
  const parsed = parseCommand(command, { onUnknown, known: new Set(values.keys()) });
  if (parsed.kind === 'unsupported') return parsed;
  const variables = [...values].map(([name, value]): Statement => ({ kind: 'assign', name, value: word(value) }));
  return { kind: 'supported', statements: [...variables, ...parsed.statements] };
}
