// The preStop hook of a classic proxy with `hold`. It lets the application stop before the proxy.
import { asList, type JsonObject, objectAt } from '../std/json.ts';

const longestSeconds = 15;
/** Istio's default for the drain after SIGTERM, and the kubelet's margin. */
const restSeconds = 7;

/** Without the drain, clients would keep their connections during the sleep, and get 503 after the application has ended. */
const drainCommand = "pilot-agent request POST 'drain_listeners?inboundonly&graceful'";

/** Undefined if the image has no shell, or the grace period has no room for a sleep. */
export function holdHook(image: string, graceSeconds: number): JsonObject | undefined {
  const seconds = Math.min(longestSeconds, longestSleepSeconds(graceSeconds));
  if (seconds <= 0 || hasNoShell(image)) return undefined;
  return { exec: { command: ['/bin/sh', '-c', `${drainCommand}; sleep ${seconds}`] } };
}

export function hasNoShell(image: string): boolean {
  return image.includes('-distroless');
}

/** Whether the hook starts a shell, `sleep` or `curl`, which the proxy's image lacks. */
export function lacksHookProgram(image: string, hook: JsonObject): boolean {
  const [program] = asList(objectAt(hook, 'exec')['command']);
  return hasNoShell(image) && typeof program === 'string' && /(?:^|\/)(?:(?:ba)?sh|sleep|curl)$/.test(program);
}

/** The longest sleep of a proxy's hook that leaves time for its drain. */
export function longestSleepSeconds(graceSeconds: number): number {
  return graceSeconds - restSeconds;
}
