// Whether Envoy closes its listeners during the application's preStop hook. Such a hook usually waits for clients or a load balancer,
// which open new connections until its end.

import type { Problem } from '../std/errors.ts';
import type { JsonObject } from '../std/json.ts';
import { findRequest, longestHookSeconds } from './proxy-hook.ts';
import { proxySettingSeconds } from './proxy-setting.ts';

/** Istio's default for drainDuration. */
export const usualDrainDurationMs = 45_000;

interface Proxy {
  /** A native sidecar gets SIGTERM last, but its hook starts with that of the application. */
  readonly isNative: boolean;
  readonly preStop?: JsonObject | undefined;
  /** The pod's ProxyConfig as YAML or JSON. */
  readonly proxyConfig: string;
}

export function closedListeners(
  hookSeconds: number,
  proxy: Proxy,
): readonly (Problem & { readonly severity: 'warning' })[] {
  const { seconds, hint } = closingsOf(proxy, hookSeconds).find((each) => each.seconds < hookSeconds) ?? {};
  if (hint === undefined) return [];
  const message = `the application's preStop hook takes ${hookSeconds} s, but Envoy refuses new connections after ${seconds} s`;
  return [{ code: 'proxy-stops-first', severity: 'warning', message, hint }];
}

/** The three ways in which the listeners close, each with its time in seconds after the pod's deletion. */
function closingsOf({ isNative, preStop = {}, proxyConfig }: Proxy, hookSeconds: number) {
  const never = Number.POSITIVE_INFINITY;
  const [quit, drain] = [/quitquitquit/, /drain_listeners/].map((path) => findRequest(preStop, path));
  const drainSeconds = proxySettingSeconds(proxyConfig, 'drainDuration', usualDrainDurationMs);
  const startSeconds = drain?.afterSeconds ?? (isNative ? never : longestHookSeconds(preStop));
  return [
    { seconds: quit?.afterSeconds ?? never, hint: 'remove /quitquitquit from the preStop hook' },
    {
      seconds: drain?.command.includes('graceful') === false ? startSeconds : never,
      hint: "call 'drain_listeners?inboundonly&graceful' in the preStop hook; a shell needs the quotes",
    },
    {
      seconds: drain?.command.includes('skip_exit') === true ? never : startSeconds + drainSeconds,
      hint: `set drainDuration to ${Math.ceil(hookSeconds)}s in the annotation proxy.istio.io/config`,
    },
  ];
}
