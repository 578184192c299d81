// Machines that an upgrade has made unhealthy, and that have left the cloud's list since. A group with auto-healing replaces them, tags included.
import { isBroken } from './group.ts';
import { type Machine, namespaceOf, updateStartOf } from './machine.ts';

/** The machines of `last` that no longer exist. */
export function removedMachines(last: readonly Machine[], machines: readonly Machine[]): readonly Machine[] {
  const listed = new Set(machines.map(({ id }) => id));
  return last.filter(({ id }) => !listed.has(id));
}

/** What the next pass has to know: present and removed machines that the upgrade to their namespace's revision has broken. */
export function brokenMachines(
  machines: readonly Machine[],
  targetOf: (namespace: string) => string | undefined,
): readonly Machine[] {
  return machines.filter((each) => {
    const namespace = each.isHealthy ? undefined : namespaceOf(each);
    const target = namespace && targetOf(namespace);
    return target !== undefined && isBroken(each, { target }) && !updateStartOf(each).isRollback;
  });
}
