// OpenShift assigns a range of user and group ids to each namespace. The proxy uses the last ids, which applications do
// not have.
import type { JsonObject } from '../../std/json.ts';
import { initName, proxyName, validationName } from './container.ts';

const uidRange = 'openshift.io/sa.scc.uid-range';
const groups = 'openshift.io/sa.scc.supplemental-groups';

/** The proxy's ids in a namespace; 1337 if its annotations have none. */
export function openshiftIds(annotations: Readonly<Record<string, string>>): {
  readonly uid: number;
  readonly gid: number;
} {
  const uid = lastOf(annotations[uidRange] ?? '');
  const [firstGroup = ''] = (annotations[groups] ?? annotations[uidRange] ?? '').split(',');
  return { uid: uid ?? 1337, gid: lastOf(firstGroup) ?? 1337 };
}

/** `start/size` or `start-end`. */
function lastOf(block: string): number | undefined {
  const [, start, sign, second] = /^(\d+)([/-])(\d+)/.exec(block) ?? [];
  if (start === undefined) return undefined;
  return sign === '/' ? Number(start) + Number(second) - 1 : Number(second);
}

/** Removes the proxy's user if it equals the application's: then OpenShift has assigned it, not the pod's author. */
export function dropAssignedUser(pod: JsonObject): void {
  const spec = pod['spec'] as JsonObject | undefined;
  const containers = ['containers', 'initContainers'].flatMap((list) => (spec?.[list] ?? []) as JsonObject[]);
  const [proxyUser, appUser] = [userOf(containers, (name) => name === proxyName), userOf(containers, isApplication)];
  const proxy = containers.find((container) => container['name'] === proxyName);
  const context = proxy?.['securityContext'] as JsonObject | undefined;
  if (context === undefined || proxyUser !== appUser) return;
  delete context['runAsUser'];
  delete context['runAsGroup'];
}

function isApplication(name: unknown): boolean {
  return name !== proxyName && name !== initName && name !== validationName;
}

/** The user of the last container that has one, or 0. */
function userOf(containers: readonly JsonObject[], isSelected: (name: unknown) => boolean): number {
  const users = containers
    .filter((container) => isSelected(container['name']))
    .map((container) => {
      return (container['securityContext'] as JsonObject | undefined)?.['runAsUser'];
    });
  return Number(users.findLast((user) => user !== undefined) ?? 0);
}
