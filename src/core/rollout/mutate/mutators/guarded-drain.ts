// Whether a classic proxy ends during the sleep of the shutdown guard. The mesh configuration is not known here, so fairway.yml stands for it.
import type { JsonObject } from '../../../std/json.ts';
import { closedListeners, holdHook, isNativeByDefault, shortDrain } from '../../../workload/index.ts';
import type { Fleet } from '../../fleet/index.ts';

export interface Proxies extends Pick<Fleet, 'lifecycle' | 'revisions'> {
  readonly versionOf: (revision: string) => string | undefined;
}

/** The optional fields are the pod's own settings for its proxy. */
interface GuardedPod {
  readonly seconds: number;
  readonly graceSeconds: number;
  /** The annotation that chooses the kind of sidecar. */
  readonly native?: string;
  readonly proxyConfig?: string;
  readonly image?: string | undefined;
  readonly preStop?: JsonObject | undefined;
}

/** A revision with an unknown version is assumed to have classic sidecars. */
export function guardedDrain(pod: GuardedPod, revision: string, proxies: Proxies, kubernetesMinor: number | undefined) {
  const { lifecycle, revisions, versionOf } = proxies;
  const { hold = false, preStop, terminationDrainDurationMs } = lifecycle ?? {};
  const { native = '', proxyConfig = '', image = revisions?.get(revision)?.proxyImage ?? '' } = pod;
  const version = versionOf(revision);
  const config = `${proxyConfig}\n${settingsOf(lifecycle)}`;
  if (native === '' ? version !== undefined && isNativeByDefault(version, kubernetesMinor) : native !== 'false')
    return closedListeners(pod.seconds, { isNative: true, preStop: pod.preStop, proxyConfig: config });
  const assumed =
    native === '' && version === undefined
      ? `. A classic sidecar is assumed, because neither the name of ${revision} nor its proxyImage in fairway.yml shows a version`
      : '';
  const hook =
    pod.preStop ?? (preStop as JsonObject | undefined) ?? (hold ? holdHook(image, pod.graceSeconds) : undefined);
  const proxy = { image, isNative: false, preStop: hook, proxyConfig: config, drainMs: terminationDrainDurationMs };
  const problems = [...shortDrain(pod.seconds, proxy), ...closedListeners(pod.seconds, proxy)];
  return problems.slice(0, 1).map((problem) => ({ ...problem, message: problem.message + assumed }));
}

/** As lines of a ProxyConfig. The first value of a setting counts, so these follow the pod's own. */
function settingsOf(lifecycle: Fleet['lifecycle'] = {}): string {
  const { exitOnZero = 'off', minimumDrainDurationMs: leastMs, drainDurationMs: drainMs } = lifecycle;
  const drain = drainMs === undefined ? '' : `\ndrainDuration: ${drainMs}ms`;
  const least = leastMs === undefined ? '' : `\nMINIMUM_DRAIN_DURATION: ${leastMs}ms`;
  return `EXIT_ON_ZERO_ACTIVE_CONNECTIONS: ${exitOnZero !== 'off'}${least}${drain}`;
}
