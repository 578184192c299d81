// A helper, such as the proxy of a database, often sleeps in its preStop hook so that it ends after the application.
// The shutdown guard delays the application, so it must delay the helper too.
import type { Value } from '../../../formats/manifest/index.ts';
import { asList, asObject, type JsonObject, nameOf, objectsAt, valueAt } from '../../../std/json.ts';
import { hasUncountedSleep, limitName, preStopSeconds } from '../../../workload/index.ts';
import { type PatchOperation, type Remark, setMember, type Verdict } from '../mutator.ts';
import type { Subject } from '../subject.ts';
import { containersOf, isProxy, isUnguarded } from './guarded-containers.ts';

/** The least time that the application keeps its helper after SIGTERM. */
const marginSeconds = 5;
/** Limits the time for a hostile pod. */
const mostContainers = 20;
const hookPath = ['lifecycle', 'preStop'];

/** In seconds: the guard's sleep, and the longest one that an earlier run has added. */
type Sleeps = Readonly<Record<'seconds' | 'added', number>>;

/** Adds the guard's seconds to each helper's hook that only sleeps. */
export function delayHelpers(subject: Subject, sleeps: Sleeps): readonly PatchOperation[] {
  const containers = containersOf(subject, 'containers').map(asObject);
  return delaysOf(containers, sleeps).flatMap(({ helper, seconds }) => {
    const { path, value } = longerSleep(helper, seconds);
    const hook = ['spec', 'containers', String(containers.indexOf(helper)), ...hookPath];
    return setMember(subject, 'template', [...hook, ...path], value);
  });
}

/** The helpers whose sleep the guard extends, with the new sleep. The first container is left out, because it is usually the application. */
export function delaysOf(containers: readonly JsonObject[], sleeps: Sleeps) {
  if (sleeps.seconds <= sleeps.added) return [];
  return helpersOf(containers, sleeps)
    .filter((helper) => helper !== applicationsOf(containers)[0] && onlySleeps(helper))
    .map((helper) => ({ helper, seconds: preStopSeconds(helper) + sleeps.seconds - sleeps.added }));
}

/** Skips a pod with a helper that would end too early, and whose sleep the guard does not extend. */
export function skipsStopOrder(containers: readonly JsonObject[], sleeps: Sleeps): Verdict | undefined {
  const leastSeconds = sleeps.seconds + marginSeconds;
  const delayed = new Set(delaysOf(containers, sleeps).map(({ helper }) => helper));
  const helper = helpersOf(containers, sleeps).find(
    (each) => preStopSeconds(each) < leastSeconds && !delayed.has(each),
  );
  const server = containers.find(isServer);
  if (helper === undefined || server === undefined) return undefined;
  return { kind: 'skips', remark: orderRemark('no shutdown guard, because', { helper, server }, sleeps.seconds) };
}

/** Warns of a later container with a port and a short sleep. It may be the application, and a longer sleep could outlast its classic proxy. */
export function earlyServerRemarks(containers: readonly JsonObject[], { seconds, added }: Sleeps): readonly Remark[] {
  const [first = {}, ...later] = applicationsOf(containers);
  const endsEarly = (each: JsonObject) => hasOwnSleep(each, added) && preStopSeconds(each) < seconds + marginSeconds;
  const helper = isUnguarded(first) ? later.filter(hasPort).find(endsEarly) : undefined;
  return helper === undefined
    ? []
    : [orderRemark('the shutdown guard is added, but', { helper, server: first }, seconds)];
}

function orderRemark(
  start: string,
  { helper, server }: Readonly<Record<'helper' | 'server', JsonObject>>,
  seconds: number,
): Remark {
  const [early, late] = [helper, server].map((each) => limitName(nameOf(each)));
  const hint = `let ${early} sleep for at least ${seconds + marginSeconds} s, or give ${late} its own preStop hook`;
  return {
    severity: 'warning',
    code: 'guard-helper',
    message: `${start} ${early} could then end before ${late}`,
    hint,
  };
}

function applicationsOf(containers: readonly JsonObject[]): readonly JsonObject[] {
  return containers.slice(0, mostContainers).filter((each) => !isProxy(each));
}

/** A container with its own sleep and without a port counts as a helper, if the guard delays the first container or one with a port. */
function helpersOf(containers: readonly JsonObject[], { added }: Sleeps): readonly JsonObject[] {
  const others = applicationsOf(containers);
  const delaysApplication = others.slice(0, 1).some(isUnguarded) || others.some(isServer);
  return delaysApplication ? others.filter((each) => !hasPort(each) && hasOwnSleep(each, added)) : [];
}

function hasOwnSleep(container: JsonObject, addedSeconds: number): boolean {
  const own = preStopSeconds(container);
  const isGuard = own <= addedSeconds && valueAt(container, [...hookPath, 'sleep']) !== undefined;
  return own > 0 && !isGuard && !hasUncountedSleep(container);
}

function onlySleeps(container: JsonObject): boolean {
  const command = commandOf(container);
  return command.length === 0 || /^(?:[\w/]*sh -c )?(?:[\w/]*\/)?sleep \d{1,6}s?;?\s*$/.test(command.join(' '));
}

/** The new value, with its path in the hook. */
function longerSleep(container: JsonObject, seconds: number): { path: readonly string[]; value: Value } {
  const command = commandOf(container);
  const last = command.at(-1);
  if (last === undefined) return { path: ['sleep', 'seconds'], value: seconds };
  return { path: ['exec', 'command', String(command.length - 1)], value: last.replace(/(?<=^| )\d+/, String(seconds)) };
}

function commandOf(container: JsonObject): readonly string[] {
  return asList(valueAt(container, [...hookPath, 'exec', 'command'])).map((word) =>
    typeof word === 'string' ? word : '?',
  );
}

function isServer(container: JsonObject): boolean {
  return isUnguarded(container) && hasPort(container);
}

function hasPort(container: JsonObject): boolean {
  return objectsAt(container, 'ports').length > 0;
}
