// How long the bridge of a deleted pod stays, and how long it accepts connections.
import { parseDurationMs } from '../../std/duration.ts';
import { asObject, textAt } from '../../std/json.ts';
import { preStopSeconds, usualDrainDurationMs } from '../../workload/index.ts';
import type { Container, Pod } from './pod.ts';
import { configOf, variableOf } from './variables.ts';

/** How long a signalled bridge stays without connections, after the pod's preStop hooks. A grace period can have hours, and the pod would wait for the bridge. */
const longestIdleSeconds = 60;

/**
 * When the pod is deleted, the kubelet signals an ephemeral container at once: it has no hooks, and does not wait for the application as a native
 * sidecar does. So the bridge stays for this time, and then while it has connections.
 */
export function staySeconds({ spec }: Pod, own: Container): number {
  const { terminationGracePeriodSeconds = 30, containers, initContainers = [] } = spec;
  const configured = [textAt(configOf(own), 'terminationDrainDuration'), variableOf(own, 'MINIMUM_DRAIN_DURATION')];
  const drain = Math.max(longestIdleSeconds, ...configured.map((text = '') => (parseDurationMs(text) ?? 0) / 1000));
  const hooks = [...containers, ...initContainers].map((each) => preStopSeconds(asObject(each)));
  return Math.ceil(Math.min(terminationGracePeriodSeconds, Math.max(...hooks) + drain));
}

/** Older agents of Istio reject a `drainDuration` above one hour. */
const longestDrainSeconds = 3600;

/** Envoy closes its ports when `drainDuration` has passed since the signal. Undefined: Istio's default is long enough. */
export function drainDurationOf(pod: Pod, own: Container): string | undefined {
  const configuredMs = parseDurationMs(textAt(configOf(own), 'drainDuration') ?? '');
  const { terminationGracePeriodSeconds = 30, containers } = pod.spec;
  const isUntimed = containers.some((each) => each.name !== own.name && hasUntimedHook(each));
  const seconds = Math.min(isUntimed ? terminationGracePeriodSeconds : staySeconds(pod, own), longestDrainSeconds);
  if (configuredMs === undefined && 1000 * seconds <= usualDrainDurationMs) return undefined;
  return `${Math.max(seconds, Math.ceil((configuredMs ?? 0) / 1000))}s`;
}

/** A hook that does more than sleep can take the whole grace period. */
function hasUntimedHook({ lifecycle }: Container): boolean {
  const { exec, httpGet } = lifecycle?.preStop ?? {};
  return httpGet !== undefined || (exec !== undefined && !onlySleep.test(exec.command?.join(' ') ?? ''));
}

const onlySleep = /^(?:[\w/]{0,64}sh -c )?(?:(?:\/usr)?\/bin\/)?sleep \d{1,6}[smh]?\s?$/;
