// Finds the workloads of pending pods. The mover does not watch ReplicaSets, because Deployments keep ten old ones each.
import type { Pending } from '../../core/progress/moves/index.ts';
import { ownerOf } from '../../core/workload/index.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { list, metadataOnly, type Named } from '../shared/list-objects.ts';

type Owner = Partial<Pick<Pending, 'kind' | 'name' | 'uid'>>;

const listsAtOnce = 5;

/** The function replaces each ReplicaSet by its controller. It remembers these while their pods are pending. */
export function ownerFinder(cluster: ApiServer): (pending: readonly Pending[]) => Promise<readonly Pending[]> {
  let known = new Map<string | undefined, Owner>();
  return async (pending) => {
    const keys = pending.map((each) => (each.kind === 'ReplicaSet' ? keyOf(each) : undefined));
    const owners = new Map<string | undefined, Owner>();
    for (const key of keys) if (key !== undefined) owners.set(key, known.get(key) ?? {});
    const keep = (set: unknown): void => {
      const [key, owner] = [keyOf((set as Named).metadata), ownerOf(set as Named)];
      if (owner !== undefined && owners.has(key))
        owners.set(key, { kind: owner.kind, name: owner.name ?? '', uid: owner.uid });
    };
    const added = pending.filter((_, i) => keys[i] !== undefined && !known.has(keys[i]));
    const unread = new Set(added.map(({ namespace }) => namespace)).values();
    const read = async (): Promise<void> => {
      for (const namespace of unread)
        await list(cluster, `/apis/apps/v1/namespaces/${namespace}/replicasets`, metadataOnly, keep);
    };
    await Promise.all(Array.from({ length: listsAtOnce }, read));
    known = owners;
    return pending.map((each, i) => ({ ...each, ...owners.get(keys[i]) }));
  };
}

const keyOf = ({ namespace, name }: Named['metadata'] | Pending): string => `${namespace}/${name}`;
