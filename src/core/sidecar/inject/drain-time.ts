// How long a pod's proxy may drain.
import { formatDuration } from '../../std/duration.ts';
import { type JsonObject, objectAt, objectsAt } from '../../std/json.ts';
import { drainDeadlineMs, drainTimesOf } from '../proxy/index.ts';
import { addEnv, findProxy } from './container.ts';

/** Sets the agent's drain deadline: the grace period minus the proxy's preStop hook and a margin. */
export function setDrainDeadline(pod: JsonObject): void {
  const proxy = findProxy(pod);
  if (proxy === undefined || objectsAt(proxy, 'env').some((each) => each['name'] === 'FAIRWAY_DRAIN_DEADLINE')) return;
  addEnv(proxy, 'FAIRWAY_DRAIN_DEADLINE', formatDuration(drainDeadlineMs(drainTimesOf(objectAt(pod, 'spec'), proxy))));
}
