// In a classic sidecar, Istio's agent ends Envoy after the drain duration, also if the application still waits in its preStop hook.

import type { Problem } from '../std/errors.ts';
import { parseGoBool } from '../std/go-bool.ts';
import type { JsonObject } from '../std/json.ts';
import { hasFairwayAgent } from './agent-version.ts';
import { lacksHookProgram } from './hold-hook.ts';
import { nativeSidecarHint } from './native-sidecars.ts';
import { longestHookSeconds } from './proxy-hook.ts';
import { proxySetting, proxySettingSeconds } from './proxy-setting.ts';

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
  const secondsOf = (key: string, usualMs: number): number => proxySettingSeconds(proxyConfig, key, usualMs);
  if (parseGoBool(proxySetting(proxyConfig, 'EXIT_ON_ZERO_ACTIVE_CONNECTIONS')) !== true)
    return { key: 'terminationDrainDuration', seconds: secondsOf('terminationDrainDuration', drainMs), verb: 'ends' };
  return {
    key: 'proxyMetadata.MINIMUM_DRAIN_DURATION',
    seconds: secondsOf('MINIMUM_DRAIN_DURATION', usualDrainMs),
    verb: 'may end',
  };
}
