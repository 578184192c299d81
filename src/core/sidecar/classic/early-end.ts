// Why a classic proxy may end before the application.

import { parseDurationMs } from '../../std/duration.ts';
import type { Finding, Problem } from '../../std/errors.ts';
import { isObject, type JsonObject, nameOf, objectAt, objectsAt, textAt } from '../../std/json.ts';
import { listNames } from '../../std/list-names.ts';
import {
  closedListeners,
  endingRequest,
  findRequest,
  hasFairwayAgent,
  hasUncountedSleep,
  nativeSidecarHint as hint,
  leastDrain,
  longestHookSeconds,
  longestSleepSeconds,
  preStopSeconds,
  shortDrain,
} from '../../workload/index.ts';
import { deadlineWithoutGraceMs, drainDeadlineMs, drainTimesOf, graceSeconds, parsePodPorts } from '../proxy/index.ts';

interface ClassicPod {
  readonly spec: JsonObject;
  readonly proxy: JsonObject;
  readonly apps: readonly JsonObject[];
  /** The other native sidecars. They get SIGTERM only after the proxy has ended, so only their hooks count. */
  readonly sidecars: readonly JsonObject[];
}

const warning = { code: 'proxy-stops-first', severity: 'warning' } as const;

/** What a simulation of the pod has found. */
export interface Simulated {
  /** How long after the deletion each container ends, as far as that is known. */
  readonly endsMs: ReadonlyMap<string, number>;
  /** The containers whose preStop hook takes an unknown time. */
  readonly unknownHooks: readonly string[];
}

export function earlyEndRisks(pod: ClassicPod, simulated?: Simulated): readonly Finding[] {
  const { apps, sidecars } = pod;
  const { endsMs = new Map<string, number>(), unknownHooks } = simulated ?? {};
  const hookSeconds = Math.max(0, ...[...apps, ...sidecars].map(preStopSeconds));
  const endSeconds = Math.max(hookSeconds, ...apps.map((app) => Math.floor((endsMs.get(nameOf(app)) ?? 0) / 1000)));
  const what = endSeconds > hookSeconds ? 'termination' : 'preStop hook';
  return [
    ...drainRequestRisk(pod),
    ...shortDrain(endSeconds, drainOf(pod), what),
    ...deadlineRisk(pod, endSeconds),
    ...unseenRisk(pod),
    ...unknownHookRisk(pod, unknownHooks),
    ...proxyHookRisks(pod, hookSeconds),
  ];
}

/** After /drain, the agent stops Envoy at SIGTERM, because a native sidecar gets that signal last. */
function drainRequestRisk(pod: ClassicPod): readonly Problem[] {
  const request = endingRequest(objectAt(objectAt(pod.proxy, 'lifecycle'), 'preStop'));
  if (pod.apps.length === 0 || request === undefined || staysToTheEnd(pod)) return [];
  const message = `the proxy's preStop hook calls /${request}, so the proxy may end right after that hook, while the application still runs`;
  return [{ ...warning, message, hint: request === 'drain' ? `${hint}, or remove the hook` : 'remove the hook' }];
}

/** Without a simulation, only hooks that sleep are reported, because most others end at once. */
function unknownHookRisk(pod: ClassicPod, unknownHooks: readonly string[] | undefined): readonly Finding[] {
  const unknown = [...pod.apps, ...pod.sidecars].filter(
    (each) => unknownHooks?.includes(nameOf(each)) ?? hasUncountedSleep(each),
  );
  if (unknown.length === 0 || hasFairwayAgent(textAt(pod.proxy, 'image') ?? '') || staysToTheEnd(pod)) return [];
  const { key, seconds } = leastDrain(settingsOf(pod.proxy));
  const endSeconds = preStopSeconds(pod.proxy) + seconds;
  if (endSeconds >= longestSleepSeconds(graceSeconds(pod.spec))) return [];
  const message = `how long the preStop hook of ${listNames(unknown.map(nameOf))} takes is not known, but Istio's agent may end the proxy after ${endSeconds} s`;
  const severity = unknown.some(hasUncountedSleep) ? 'warning' : 'note';
  return [{ ...warning, severity, message, hint: `${hint}, or raise ${key} in the annotation proxy.istio.io/config` }];
}

/** Warns if a classic or native proxy closes its listeners too early. `hookSeconds` is the application's longest preStop hook. */
export function proxyHookRisks(
  { spec, proxy, apps }: Omit<ClassicPod, 'sidecars'>,
  hookSeconds: number,
): readonly Problem[] {
  const preStop = objectAt(objectAt(proxy, 'lifecycle'), 'preStop');
  const [closed] = hookSeconds > 0 ? closedListenerRisks({ proxy, apps }, hookSeconds) : [];
  if (closed !== undefined) return [closed];
  const request = findRequest(preStop, /quitquitquit|drain_listeners(?!\?)/);
  if (apps.length === 0 || request === undefined || request.afterSeconds >= longestSleepSeconds(graceSeconds(spec)))
    return [];
  const message = `the proxy's preStop hook closes Envoy's outbound listeners after ${request.afterSeconds} s, while the application may still run`;
  return [{ ...warning, message, hint: 'remove its call of /quitquitquit or /drain_listeners' }];
}

/** A hook of the application can call Envoy too. As with a native sidecar, the proxy's SIGTERM does not follow that hook. */
function closedListenerRisks({ proxy, apps }: Pick<ClassicPod, 'proxy' | 'apps'>, hookSeconds: number) {
  const proxyConfig = settingsOf(proxy);
  const hookOf = (container: JsonObject) => objectAt(objectAt(container, 'lifecycle'), 'preStop');
  const caller = apps.find((app) => findRequest(hookOf(app), /drain_listeners|quitquitquit/) !== undefined);
  return [proxy, caller ?? {}].flatMap((each) => {
    const isNative = each !== proxy || proxy['restartPolicy'] === 'Always';
    return closedListeners(hookSeconds, { isNative, preStop: hookOf(each), proxyConfig });
  });
}

function unseenRisk(pod: ClassicPod): readonly Problem[] {
  if (pod.apps.length === 0 || isVisible(pod) || staysToTheEnd(pod)) return [];
  const message =
    'no container of the application declares a TCP port, so the proxy cannot see when the application has ended, and may stop before its last requests';
  return [{ ...warning, message, hint }];
}

/** Whether the proxy's hook may wait for the application, or sleeps for as long as the grace period allows. */
function staysToTheEnd({ spec, proxy }: ClassicPod): boolean {
  const { preStop } = objectAt(proxy, 'lifecycle');
  return isObject(preStop) && longestHookSeconds(preStop) >= longestSleepSeconds(graceSeconds(spec));
}

/** The agent recognises the end of an application by its ports. Fairway's agent also uses its processes. */
function isVisible({ spec, proxy, apps }: ClassicPod): boolean {
  if (spec['shareProcessNamespace'] === true && hasFairwayAgent(textAt(proxy, 'image') ?? '')) return true;
  const ports = parsePodPorts(JSON.stringify(apps.flatMap((app) => objectsAt(app, 'ports'))));
  return ports.kind === 'invalid' || ports.tcp.length > 0;
}

function drainOf(pod: ClassicPod) {
  const lifecycle = objectAt(pod.proxy, 'lifecycle');
  return {
    image: textAt(pod.proxy, 'image') ?? '',
    seesApplication: isVisible(pod),
    preStop: lifecycle['preStop'] === undefined ? undefined : objectAt(lifecycle, 'preStop'),
    proxyConfig: settingsOf(pod.proxy),
  };
}

/** Fairway's agent waits only until its deadline. That fits the grace period if Fairway's injector has set it last. */
function deadlineRisk({ spec, proxy }: ClassicPod, endSeconds: number): readonly Problem[] {
  if (!hasFairwayAgent(textAt(proxy, 'image') ?? '')) return [];
  const times = drainTimesOf(spec, proxy);
  const [deadlineMs, fittingMs] = [deadlineOf(proxy), drainDeadlineMs(times)];
  if (deadlineMs >= Math.min(fittingMs, 1000 * endSeconds - times.preStopMs)) return [];
  const message = `the application needs ${endSeconds} s to end, but the agent ends the proxy at its drain deadline of ${deadlineMs / 1000} s, so the application has no network for the rest`;
  return [{ ...warning, message, hint: `${hint}, or set FAIRWAY_DRAIN_DEADLINE of the proxy to ${fittingMs / 1000}s` }];
}

function deadlineOf(proxy: JsonObject): number {
  const givenMs = parseDurationMs(variablesOf(proxy).get('FAIRWAY_DRAIN_DEADLINE') ?? '');
  return givenMs ?? deadlineWithoutGraceMs(1000 * leastDrain(settingsOf(proxy)).seconds);
}

/** The proxy's settings for its drain, as text for `leastDrain`. */
export function settingsOf(proxy: JsonObject): string {
  const variables = variablesOf(proxy);
  const ofDrain = ['EXIT_ON_ZERO_ACTIVE_CONNECTIONS', 'MINIMUM_DRAIN_DURATION'].filter((name) => variables.has(name));
  return [...ofDrain.map((name) => `${name}: ${variables.get(name)}`), variables.get('PROXY_CONFIG')].join('\n');
}

function variablesOf(proxy: JsonObject): ReadonlyMap<string, string> {
  return new Map(objectsAt(proxy, 'env').map((each) => [nameOf(each), textAt(each, 'value') ?? '']));
}
