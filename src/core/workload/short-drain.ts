// In a classic sidecar, Istio's agent ends Envoy after the drain duration, also if the application still waits in its preStop hook.
import { parseDurationMs } from '../std/duration.ts';
import type { Problem } from '../std/errors.ts';
import { nativeSidecarHint } from './native-sidecars.ts';

/** Istio's default for terminationDrainDuration. */
const usualDrainMs = 5000;

/**
 * A warning if the proxy ends before the hook.
 * @param proxyConfig the pod's ProxyConfig as YAML or JSON
 * @param drainMs the drain duration if `proxyConfig` has none
 */
export function shortDrain(
  hookSeconds: number,
  proxyConfig: string,
  drainMs = usualDrainMs,
): readonly (Problem & { readonly severity: 'warning' })[] {
  const settings = proxyConfig.replaceAll(/(?:^|\s)#.*/g, '');
  const [, configured = ''] = /terminationDrainDuration"?: *["']?([\w.]+)/.exec(settings) ?? [];
  const drainSeconds = (parseDurationMs(configured) ?? drainMs) / 1000;
  if (hookSeconds <= drainSeconds || /EXIT_ON_ZERO_ACTIVE_CONNECTIONS"?: *["']?true/.test(settings)) return [];
  const message = `the application's preStop hook takes ${hookSeconds} s, but Istio's agent ends the proxy ${drainSeconds} s after SIGTERM, so the application has no network for the rest`;
  const hint = `${nativeSidecarHint}, or set terminationDrainDuration to at least ${hookSeconds}s in the annotation proxy.istio.io/config`;
  return [{ code: 'proxy-stops-first', severity: 'warning', message, hint }];
}
