// A machine whose first revision is the new one has no previous revision, so its way back could look like an upgrade.
import { groupOf, isUpdating, type Machine, revisionOf, type Tags, tagKeys, updateStartOf } from './machine.ts';

/**
 * The tags that give such a machine the previous revision of its group, at the end of its first update.
 * Empty unless the others agree, because a wrong previous revision would turn a later upgrade into a rollback.
 */
export function inheritedTags(machine: Machine, others: readonly Machine[]): Tags {
  const { wasHealthy, isRollback } = updateStartOf(machine);
  if (wasHealthy || isRollback || machine.tags[tagKeys.previous] !== '') return {};
  const peers = others.filter(
    (each) => groupOf(each) === groupOf(machine) && revisionOf(each) === revisionOf(machine) && !isUpdating(each),
  );
  const [previous = '', other] = new Set(peers.flatMap(({ tags }) => tags[tagKeys.previous] ?? []));
  return other === undefined && ![revisionOf(machine), ''].includes(previous) ? { [tagKeys.previous]: previous } : {};
}
