// How long a pod's proxy may drain: the agent's drain deadline, and a warning if it is too short.
import { formatDuration, parseDurationMs } from '../../std/duration.ts';
import { type JsonObject, objectAt, objectsAt, textAt } from '../../std/json.ts';
import { drainBudget, drainDeadlineMs, preStopSeconds } from '../proxy/index.ts';
import { addEnv, findProxy } from './container.ts';

/** Sets the agent's drain deadline: the grace period minus the proxy's preStop hook and a margin. */
export function setDrainDeadline(pod: JsonObject): void {
  const proxy = findProxy(pod);
  if (proxy === undefined || objectsAt(proxy, 'env').some((each) => each['name'] === 'FAIRWAY_DRAIN_DEADLINE')) return;
  const deadline = drainDeadlineMs({ graceMs: 1000 * graceSeconds(pod), preStopMs: preStopMs(proxy) });
  addEnv(proxy, 'FAIRWAY_DRAIN_DEADLINE', formatDuration(deadline));
}

/** Warns if the grace period is too short for the configured drain of a classic sidecar. A native one drains until the application has ended. */
export function drainWarnings(pod: JsonObject, proxyConfig: JsonObject): readonly string[] {
  const duration = (key: string) => parseDurationMs(textAt(proxyConfig, key) ?? '') ?? 0;
  const proxy = findProxy(pod);
  if (proxy === undefined || proxy['restartPolicy'] === 'Always') return [];
  const grace = graceSeconds(pod);
  const { fits, lengthenGraceToMs } = drainBudget({
    graceMs: 1000 * grace,
    preStopMs: preStopMs(proxy),
    drainMs: duration('terminationDrainDuration'),
    envoyDrainMs: duration('drainDuration'),
  });
  if (fits === 'yes') return [];
  const needed = Math.ceil(lengthenGraceToMs / 1000);
  return [
    `the proxy is killed before the end of its terminationDrainDuration: terminationGracePeriodSeconds is ${grace}, but must be at least ${needed}`,
  ];
}

function preStopMs(proxy: JsonObject): number {
  return Math.round(1000 * preStopSeconds(proxy));
}

export function graceSeconds(pod: JsonObject): number {
  const grace = objectAt(pod, 'spec')['terminationGracePeriodSeconds'];
  return typeof grace === 'number' ? grace : 30;
}
