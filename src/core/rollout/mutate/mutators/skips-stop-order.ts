// A helper, such as the proxy of a database, often sleeps in its preStop hook so that it ends after the application.
// The shutdown guard would delay only the application, and so reverse that order.
import { asObject, type JsonObject, nameOf, objectsAt, valueAt } from '../../../std/json.ts';
import { hasUncountedSleep, limitName, preStopSeconds } from '../../../workload/index.ts';
import type { Verdict } from '../mutator.ts';
import { type containersOf, isProxy, isUnguarded } from './guarded-containers.ts';

/** The least time that the application keeps its helper after SIGTERM. */
const marginSeconds = 5;
/** Limits the time for a hostile pod. */
const mostContainers = 20;

/** In seconds: the guard's sleep, and the longest one that an earlier run has added. */
type Sleeps = Readonly<Record<'seconds' | 'added', number>>;

/** A container without a port counts as a helper if an unguarded container has one. */
export function skipsStopOrder(containers: ReturnType<typeof containersOf>, sleeps: Sleeps): Verdict | undefined {
  const server = containers.filter(isUnguarded).map(asObject).find(hasPort);
  if (server === undefined) return undefined;
  const others = containers.slice(0, mostContainers).filter((each) => !isProxy(each));
  const helper = others.map(asObject).find((each) => !hasPort(each) && endsEarly(each, sleeps));
  if (helper === undefined) return undefined;
  const [early, late] = [helper, server].map((each) => limitName(nameOf(each)));
  const message = `no shutdown guard, because ${early} could then end before ${late}`;
  const hint = `let ${early} sleep for at least ${sleeps.seconds + marginSeconds} s, or give ${late} its own preStop hook`;
  return { kind: 'skips', remark: { severity: 'warning', code: 'guard-helper', message, hint } };
}

function endsEarly(container: JsonObject, { seconds, added }: Sleeps): boolean {
  const own = preStopSeconds(container);
  const isGuard = own <= added && valueAt(container, ['lifecycle', 'preStop', 'sleep']) !== undefined;
  return own > 0 && own < seconds + marginSeconds && !isGuard && !hasUncountedSleep(container);
}

function hasPort(container: JsonObject): boolean {
  return objectsAt(container, 'ports').length > 0;
}
