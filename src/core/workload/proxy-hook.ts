// What the preStop hook of a proxy does, as far as its text shows.
import { asList, type JsonObject, objectAt } from '../std/json.ts';
import { preStopSeconds } from './pre-stop-seconds.ts';

/** The sum of the hook's sleeps. A hook with a loop or an unknown program may wait for the application, so it has no limit. */
export function longestHookSeconds(preStop: JsonObject): number {
  const { port } = objectAt(preStop, 'httpGet');
  if (port !== undefined) return ownPorts.has(port) ? 0 : Number.POSITIVE_INFINITY;
  return secondsOf(commandsOf(preStop), preStop);
}

/** The hook's first request to the agent or Envoy that matches `path`, and the longest time before it. */
export function findRequest(preStop: JsonObject, path: RegExp) {
  const commands = commandsOf(preStop);
  const index = commands.findIndex((each) => isRequest(each) && path.test(each));
  const command = commands[index];
  return command === undefined ? undefined : { command, afterSeconds: secondsOf(commands.slice(0, index), preStop) };
}

function secondsOf(commands: readonly string[], preStop: JsonObject): number {
  if (!commands.every(hasKnownTime)) return Number.POSITIVE_INFINITY;
  const exec = { command: commands.filter((each) => plainSleep.test(each)) };
  return preStopSeconds({ lifecycle: { preStop: { ...preStop, exec } } });
}

/** Returns `drain` or `quitquitquit` if the hook calls that endpoint. The proxy then no longer waits for the application. */
export function endingRequest(preStop: JsonObject): string | undefined {
  return /[ /'"](drain|quitquitquit)\b/.exec(commandsOf(preStop).filter(isRequest).join('\n'))?.[1];
}

const ownPorts: ReadonlySet<unknown> = new Set([15_000, 15_020, 15_021]);

/** Splits the hook into commands. Removes the call of the shell, printed texts, comments and redirections. */
function commandsOf(hook: JsonObject): readonly string[] {
  const words = asList(objectAt(hook, 'exec')['command']).filter((word) => typeof word === 'string');
  const line = words.join(' ');
  const script = (shellCall.test(line) ? withoutUnquotedQuery(line.replace(shellCall, '')) : line)
    .replaceAll(/\b(echo|printf) (?:-[en]+ )?("[^"]*"|'[^']*')/g, (all, name: string) =>
      /\$\(|`/.test(all) ? all : name,
    )
    .replaceAll(/(?:^|\s)#.*|\\\n|(?: [\d&])?>>?&? ?[\w/.-]+/g, '');
  return script.split(/[;\n]|&&|\|\||& /).flatMap((command) => command.trim().replace(/^exec /, '') || []);
}

const shellCall = /^(?:[\w/]*env )?[\w/]*sh (?:-\w+ |pipefail ){1,9}/;

/** A shell ends the command at an unquoted `&`, so Envoy does not get the further parameters. */
function withoutUnquotedQuery(script: string): string {
  return script.replaceAll(/(\s[\w:/.]{0,40}drain_listeners\?[\w=]+)(?:&[\w=]+)+/g, '$1');
}

const quickCommand = /^(?:[\w/]*\/)?(?:echo|printf|date|touch|rm|set|exit|true|:)(?: [^(`|&]*)?$/;
const plainSleep = /^(?:[\w/]*\/)?sleep(?: +["']?\d{1,6}(?:\.\d+)?[smhd]?["']?){1,9}$/;

function hasKnownTime(command: string): boolean {
  return quickCommand.test(command) || plainSleep.test(command) || isRequest(command);
}

/** Whether the command calls the agent or Envoy, which answer at once. */
function isRequest(command: string): boolean {
  return /^(?:[\w/]*\/)?(?:pilot-agent request |(?:curl|wget) .*:150(?:00|20|21)\/)/.test(command);
}
