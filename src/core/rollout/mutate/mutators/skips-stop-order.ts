// A helper, such as the proxy of a database, often sleeps in its preStop hook so that it ends after the application.
// The shutdown guard would delay only the application, and so reverse that order.
import { asObject, type JsonObject, nameOf, objectsAt } from '../../../std/json.ts';
import { hasUncountedSleep, limitName, preStopSeconds } from '../../../workload/index.ts';
import type { Verdict } from '../mutator.ts';
import { type containersOf, isProxy, isUnguarded } from './guarded-containers.ts';

/** The least time that the application keeps its helper after SIGTERM. */
const marginSeconds = 5;
/** Limits the time for a hostile pod. */
const mostContainers = 20;

/** A container without a port counts as a helper if an unguarded container has one. */
export function skipsStopOrder(containers: ReturnType<typeof containersOf>, guardSeconds: number): Verdict | undefined {
  const isServerUnguarded = containers.filter(isUnguarded).map(asObject).some(hasPort);
  const endsEarly = (each: JsonObject): boolean => {
    const seconds = preStopSeconds(each);
    return seconds > 0 && seconds < guardSeconds + marginSeconds && !hasUncountedSleep(each) && !hasPort(each);
  };
  const helper = containers
    .slice(0, mostContainers)
    .filter((each) => !isProxy(each))
    .map(asObject)
    .find(endsEarly);
  if (helper === undefined || !isServerUnguarded) return undefined;
  const message = `no shutdown guard, because ${limitName(nameOf(helper))} could then end before the application`;
  const hint = `let its preStop hook sleep for at least ${guardSeconds + marginSeconds} s, or make it a native sidecar`;
  return { kind: 'skips', remark: { severity: 'warning', code: 'guard-helper', message, hint } };
}

function hasPort(container: JsonObject): boolean {
  return objectsAt(container, 'ports').length > 0;
}
