// The API server rejects a hook or probe with two handlers, which the changes of two mutators can give it.
import type { Change } from '../../formats/manifest/index.ts';

const parents = ['preStop', 'postStart', 'livenessProbe', 'readinessProbe', 'startupProbe'];
const handlers = ['exec', 'httpGet', 'tcpSocket', 'grpc', 'sleep'];

/** Whether the changes write two handlers into the hook or probe that this path leads through. */
export function hasTwoHandlers(change: Change | undefined, [key, ...rest]: readonly string[]): boolean {
  const inner = key === undefined ? undefined : membersOf(change)?.get(key);
  if (key === undefined || inner === undefined) return false;
  if (!parents.includes(key)) return hasTwoHandlers(inner, rest);
  return handlers.filter((each) => (membersOf(inner)?.get(each)?.kind ?? 'remove') !== 'remove').length > 1;
}

function membersOf(change: Change | undefined): ReadonlyMap<string, Change> | undefined {
  return change !== undefined && 'members' in change ? change.members : undefined;
}
