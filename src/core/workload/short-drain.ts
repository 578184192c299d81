// In a classic sidecar, Istio's agent ends Envoy after the drain duration, also if the application still waits in its preStop hook.
import { parseDurationMs } from '../std/duration.ts';
import type { Problem } from '../std/errors.ts';
import { parseGoBool } from '../std/go-bool.ts';
import { asList, type JsonObject, objectAt } from '../std/json.ts';
import { hasFairwayAgent } from './agent-version.ts';
import { lacksHookProgram } from './hold-hook.ts';
import { nativeSidecarHint } from './native-sidecars.ts';

/** Istio's default for terminationDrainDuration and MINIMUM_DRAIN_DURATION. */
const usualDrainMs = 5000;

interface ClassicProxy {
  readonly image: string;
  /** False if the application has no port and no visible processes. Then Fairway's agent does not wait for it either. */
  readonly seesApplication?: boolean;
  /** The proxy's own hook, which delays its SIGTERM. */
  readonly preStop?: JsonObject | undefined;
  /** The pod's ProxyConfig as YAML or JSON. */
  readonly proxyConfig: string;
  /** The drain duration if `proxyConfig` has none. */
  readonly drainMs?: number | undefined;
}

/**
 * A warning if the proxy ends before the application's hook, or its whole termination. Fairway's agent waits for the application.
 */
export function shortDrain(
  hookSeconds: number,
  { image, seesApplication = true, preStop, proxyConfig, drainMs }: ClassicProxy,
  what: 'preStop hook' | 'termination' = 'preStop hook',
): readonly (Problem & { readonly severity: 'warning' })[] {
  if (hasFairwayAgent(image) && seesApplication) return [];
  const agent = hasFairwayAgent(image) ? 'the agent sees no port of it, and' : "Istio's agent";
  const { key, seconds, verb } = leastDrain(proxyConfig, drainMs);
  const delaySeconds = preStop === undefined || lacksHookProgram(image, preStop) ? 0 : longestHookSeconds(preStop);
  const neededSeconds = hookSeconds - delaySeconds;
  // The application gets SIGTERM only after its hook, and then needs the proxy for its last requests.
  const stopsAfterHook = what === 'preStop hook' && hookSeconds > 0;
  if (stopsAfterHook ? neededSeconds < seconds : neededSeconds <= seconds) return [];
  const start = delaySeconds === 0 ? 'SIGTERM' : `its own hook of ${delaySeconds} s`;
  const message = `the application's ${what} takes ${hookSeconds} s, but ${agent} ${verb} the proxy ${seconds} s after ${start}, so the application has no network ${stopsAfterHook ? 'while it stops' : 'for the rest'}`;
  const duration = stopsAfterHook
    ? `${neededSeconds}s plus the time that the application needs to stop,`
    : `more than ${neededSeconds}s`;
  const hint = `${nativeSidecarHint}, or set ${key} to ${duration} in the annotation proxy.istio.io/config`;
  return [{ code: 'proxy-stops-first', severity: 'warning', message, hint }];
}

/** The least time of the drain, and its setting. With exit on zero, the proxy ends after that time as soon as no connection is open. */
export function leastDrain(proxyConfig: string, drainMs = usualDrainMs) {
  const settings = proxyConfig.replaceAll(/(?:^|\s)#.*/g, '');
  const valueOf = (key: string): string => new RegExp(`${key}"?: *["']?([\\w.]+)`).exec(settings)?.[1] ?? '';
  const secondsOf = (key: string, usualMs: number): number => (parseDurationMs(valueOf(key)) ?? usualMs) / 1000;
  if (parseGoBool(valueOf('EXIT_ON_ZERO_ACTIVE_CONNECTIONS')) !== true)
    return { key: 'terminationDrainDuration', seconds: secondsOf('terminationDrainDuration', drainMs), verb: 'ends' };
  return {
    key: 'proxyMetadata.MINIMUM_DRAIN_DURATION',
    seconds: secondsOf('MINIMUM_DRAIN_DURATION', usualDrainMs),
    verb: 'may end',
  };
}

/** A hook that does more than request a drain and sleep may wait for the application, so it has no limit. */
export function longestHookSeconds(hook: JsonObject): number {
  const { seconds } = objectAt(hook, 'sleep');
  if (typeof seconds === 'number') return seconds;
  const commands = commandsOf(hook);
  return commands.length === 0
    ? Number.POSITIVE_INFINITY
    : commands.reduce((sum, each) => sum + longestSecondsOf(each), 0);
}

/** Whether the hook calls the agent's /drain. Both agents then expect that the application has ended before their SIGTERM. */
export function requestsAgentDrain(hook: JsonObject): boolean {
  return commandsOf(hook).some((command) => isRequest(command) && /[ /]drain\b/.test(command));
}

function commandsOf(hook: JsonObject): readonly string[] {
  const words = asList(objectAt(hook, 'exec')['command']).filter((word) => typeof word === 'string');
  const script = words.join(' ').replace(/^[\w/]*sh -c /, '');
  return script.split(/[;\n]|&&|(?<!>)& /).flatMap((command) => command.trim().replace(/^exec /, '') || []);
}

function longestSecondsOf(command: string): number {
  if (/^echo [^$`|&]*$/.test(command)) return 0;
  if (isRequest(command) && /[ /'"]drain(?:_listeners)?\b/.test(command)) return 0;
  return Number(/^(?:[\w/]*\/)?sleep (\d+)s?$/.exec(command)?.[1] ?? Number.POSITIVE_INFINITY);
}

/** Whether the command calls the agent or Envoy, which answer at once. */
function isRequest(command: string): boolean {
  return /^(?:[\w/]*\/)?(?:pilot-agent request |(?:curl|wget) .*:150[02]0\/)/.test(command);
}
