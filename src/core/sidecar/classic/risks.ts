// What can go wrong at the start or end of a pod whose proxy is a classic sidecar.

import type { Finding, Problem } from '../../std/errors.ts';
import { type JsonObject, type JsonValue, nameOf, objectAt, objectsAt, textAt, valueAt } from '../../std/json.ts';
import { listNames } from '../../std/list-names.ts';
import {
  endsProxy,
  hasFairwayAgent,
  hasLaterInitWork,
  nativeSidecarHint as hint,
  lacksHookProgram,
  leastDrain,
  preStopSeconds,
  proxyName,
} from '../../workload/index.ts';
import { drainBudget, drainTimesOf } from '../proxy/index.ts';
import { earlyEndRisks, proxyHookRisks, type Simulated, settingsOf } from './early-end.ts';

const path = 'spec';

/** The risks of a pod's spec after the injection. A native sidecar has only those of its own preStop hook. */
export function proxyOrderRisks(spec: JsonObject, simulated?: Simulated): readonly Finding[] {
  const containers = objectsAt(spec, 'containers');
  const proxy = containers.find((container) => nameOf(container) === proxyName);
  if (proxy === undefined) return nativeHookRisk(spec);
  const apps = containers.filter((container) => container !== proxy);
  const sidecars = objectsAt(spec, 'initContainers').filter(({ restartPolicy }) => restartPolicy === 'Always');
  const at = `${path}.containers[${containers.indexOf(proxy)}]`;
  const endless = endlessRisk(spec, { apps, at });
  const early = earlyEndRisks({ spec, proxy, apps, sidecars }, simulated).map((problem) => ({ ...problem, path: at }));
  const waits = [
    ...failingHookRisk(proxy, at),
    ...lateHookRisk(proxy, [...apps, ...sidecars], at),
    ...lateStopRisk(proxy, sidecars, at),
    ...longDrainRisk(spec, proxy, at),
  ];
  const late = startRisks(spec, containers.slice(0, containers.indexOf(proxy)));
  return [...late, ...holdRisk(spec, proxy, at), ...(endless.length > 0 ? endless : early.slice(0, 1)), ...waits];
}

function nativeHookRisk(spec: JsonObject): readonly Problem[] {
  const apps = objectsAt(spec, 'containers');
  const hookSeconds = Math.max(0, ...apps.map(preStopSeconds));
  return objectsAt(spec, 'initContainers').flatMap((each, index) =>
    nameOf(each) === proxyName
      ? proxyHookRisks({ spec, proxy: each, apps }, hookSeconds).map((risk) => ({
          ...risk,
          path: `${path}.initContainers[${index}]`,
        }))
      : [],
  );
}

/** @param earlier the containers before the proxy */
function startRisks(spec: JsonObject, earlier: readonly JsonObject[]): readonly Problem[] {
  return [
    ...lateStartRisks(spec),
    ...earlyLivenessRisks(spec),
    ...earlier.flatMap(earlyHookRisk),
    ...earlyWaitRisk(spec, earlier),
  ];
}

/** The proxy starts only after the init containers have ended, and after the postStart hooks of earlier containers. */
function earlyWaitRisk(spec: JsonObject, earlier: readonly JsonObject[]): readonly Problem[] {
  const init = objectsAt(spec, 'initContainers');
  const checksProxy = (part: unknown) =>
    /(?:localhost|127\.0\.0\.1):(?:1502[01]\/healthz|15000)\/ready/.test(JSON.stringify(part));
  const waiting = [
    ...init.filter(({ restartPolicy, command, args }) => restartPolicy !== 'Always' && checksProxy([command, args])),
    ...[...init, ...earlier].filter((each) => checksProxy(objectAt(objectAt(each, 'lifecycle'), 'postStart'))),
  ];
  if (waiting.length === 0) return [];
  const message = `a command of ${listNames(waiting.map(nameOf))} checks whether the proxy is ready, but the proxy starts only after that command, so the pod may never start`;
  return [{ code: 'proxy-starts-late', severity: 'warning', message, hint, path }];
}

/** Istio's injector also sends the probes and hooks of native sidecars through the agent. */
function lateStartRisks(spec: JsonObject): readonly Problem[] {
  return objectsAt(spec, 'initContainers').flatMap((container, index): readonly Problem[] => {
    const handlers = [objectAt(container, 'startupProbe'), objectAt(objectAt(container, 'lifecycle'), 'postStart')];
    const paths = handlers.map((handler) => textAt(objectAt(handler, 'httpGet'), 'path') ?? '');
    if (!paths.some((each) => /^\/app-(?:health|lifecycle)\/.*\/(?:startupz|poststartz)$/.test(each))) return [];
    const message = `the startup probe or postStart hook of ${nameOf(container)} goes through the proxy, which starts only after it, so the pod never starts`;
    return [{ code: 'proxy-starts-late', severity: 'error', message, hint, path: `${path}.initContainers[${index}]` }];
  });
}

/** The kubelet runs this probe while later init containers run. */
function earlyLivenessRisks(spec: JsonObject): readonly Problem[] {
  const at = (keys: readonly string[]) => valueAt<JsonValue>({ spec }, keys);
  return objectsAt(spec, 'initContainers').flatMap((container, index): readonly Problem[] => {
    const request = objectAt(objectAt(container, 'livenessProbe'), 'httpGet');
    if (textAt(request, 'path')?.startsWith('/app-health/') !== true || !hasLaterInitWork(at, index)) return [];
    const message = `the liveness probe of ${nameOf(container)} fails until the proxy starts, so the kubelet kills that container if a later init container is slow`;
    return [
      { code: 'proxy-starts-late', severity: 'warning', message, hint, path: `${path}.initContainers[${index}]` },
    ];
  });
}

/** The kubelet starts the next container only after this hook, and kills the container if the hook fails. */
function earlyHookRisk(container: JsonObject, index: number): readonly Problem[] {
  if (!usesAgent(container, 'postStart')) return [];
  const message = `the postStart hook of ${nameOf(container)} goes through the proxy, which starts only after it, so the container's first start fails`;
  const way = `${hint}, or set holdApplicationUntilProxyStarts`;
  return [{ code: 'proxy-starts-late', severity: 'warning', message, hint: way, path: `${path}.containers[${index}]` }];
}

function failingHookRisk(proxy: JsonObject, at: string): readonly Problem[] {
  if (!lacksHookProgram(textAt(proxy, 'image') ?? '', objectAt(objectAt(proxy, 'lifecycle'), 'preStop'))) return [];
  const message = "the proxy's preStop hook fails at once, because the distroless image lacks its program";
  return [
    {
      code: 'proxy-stops-first',
      severity: 'warning',
      message,
      hint: `${hint}, or use a hook with \`sleep: {seconds: N}\``,
      path: at,
    },
  ];
}

/** The kubelet stops all containers at once. Istio's agent closes its status port at SIGTERM (pilot/cmd/pilot-agent/status/server.go, `Run`). */
function lateHookRisk(proxy: JsonObject, others: readonly JsonObject[], at: string): readonly Problem[] {
  const names = others.filter((each) => usesAgent(each, 'preStop')).map(nameOf);
  const isDelayed = objectAt(proxy, 'lifecycle')['preStop'] !== undefined;
  if (names.length === 0 || isDelayed || hasFairwayAgent(textAt(proxy, 'image') ?? '')) return [];
  const message = `the preStop hook of ${listNames(names)} goes through Istio's agent, which refuses it after its own SIGTERM, so the hook may not run`;
  return [{ code: 'proxy-stops-first', severity: 'warning', message, hint: `${hint}, or use an exec hook`, path: at }];
}

function usesAgent(container: JsonObject, hook: 'postStart' | 'preStop'): boolean {
  const request = objectAt(objectAt(objectAt(container, 'lifecycle'), hook), 'httpGet');
  return textAt(request, 'path')?.startsWith('/app-lifecycle/') === true;
}

/** https://github.com/istio/istio/issues/6324. An application can end the proxy with a request to its agent. */
function endlessRisk(spec: JsonObject, { apps, at }: Place): readonly Problem[] {
  const policy = textAt(spec, 'restartPolicy') ?? 'Always';
  if (policy === 'Always' || apps.length === 0 || apps.some((app) => endsProxy(JSON.stringify(app)))) return [];
  const message =
    'the proxy does not end with the application, so a Job never completes, and its CronJob may never run again';
  const way = `${hint}, or let the application end the proxy: POST http://localhost:15020/quitquitquit`;
  return [{ code: 'proxy-never-ends', severity: 'warning', message, hint: way, path: at }];
}

/** The kubelet kills a container whose postStart hook fails, and then starts the next one. */
function holdRisk(spec: JsonObject, proxy: JsonObject, at: string): readonly Problem[] {
  const policy = textAt(spec, 'restartPolicy') ?? 'Always';
  const command = objectAt(objectAt(objectAt(proxy, 'lifecycle'), 'postStart'), 'exec')['command'];
  const isHeld = Array.isArray(command) && command[0] === 'pilot-agent' && command[1] === 'wait';
  if (!isHeld || policy === 'Always') return [];
  const why =
    policy === 'Never' ? 'and does not restart it' : "and with Istio's agent, which exits with 0, does not restart it";
  const message = `the application waits for the proxy (hold), but restartPolicy is ${policy}: the kubelet kills a proxy that is not ready in time ${why}, so the pod hangs without a network`;
  return [{ code: 'hold-without-restart', severity: 'warning', message, hint, path: `${at}.lifecycle.postStart` }];
}

/** Fairway's agent cannot distinguish the connections and processes of native sidecars from those of the application. */
function lateStopRisk(proxy: JsonObject, sidecars: readonly JsonObject[], at: string): readonly Problem[] {
  if (sidecars.length === 0 || !hasFairwayAgent(textAt(proxy, 'image') ?? '')) return [];
  const message = `the classic proxy may wait until its drain deadline for ${listNames(sidecars.map(nameOf))}, but native sidecars get SIGTERM only after it has ended`;
  return [{ code: 'proxy-stops-late', severity: 'warning', message, hint, path: at }];
}

/** https://github.com/istio/istio/issues/25575 */
function longDrainRisk(spec: JsonObject, proxy: JsonObject, at: string): readonly Problem[] {
  const { key, seconds } = leastDrain(settingsOf(proxy));
  const times = drainTimesOf(spec, proxy);
  const { fits, lengthenGraceToMs } = drainBudget({ ...times, drainMs: 1000 * seconds, envoyDrainMs: 0 });
  if (fits === 'yes') return [];
  const message = `the proxy is killed before the end of its ${key}: terminationGracePeriodSeconds is ${times.graceMs / 1000}, but must be at least ${Math.ceil(lengthenGraceToMs / 1000)}`;
  const way = `raise it, shorten the drain in the annotation proxy.istio.io/config, or ${hint}`;
  return [{ code: 'drain-exceeds-grace', severity: 'warning', message, hint: way, path: at }];
}

interface Place {
  readonly apps: readonly JsonObject[];
  readonly at: string;
}
