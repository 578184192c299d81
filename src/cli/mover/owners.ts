// Finds the workloads of pending pods. The mover does not watch ReplicaSets, because Deployments keep ten old ones each.
import type { Pending } from '../../core/progress/moves/index.ts';
import { ownerOf } from '../../core/workload/index.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { list, metadataOnly, type Named } from '../shared/list-objects.ts';

type Owner = Partial<Pick<Pending, 'kind' | 'name' | 'uid'>>;

const listsAtOnce = 5;

/** The function replaces each ReplicaSet by its controller. It remembers these while their pods are pending. */
export function ownerFinder(cluster: ApiServer): (pending: readonly Pending[]) => Promise<readonly Pending[]> {
  let known = new Map<string, Owner>();
  return async (pending) => {
    const sets = pending.filter(isSet);
    const owners = new Map(sets.map((set) => [keyOf(set), known.get(keyOf(set)) ?? {}]));
    const keep = (set: unknown): void => {
      const [key, owner] = [keyOf((set as Named).metadata), ownerOf(set as Named)];
      if (owner !== undefined && owners.has(key))
        owners.set(key, { kind: owner.kind, name: owner.name ?? '', uid: owner.uid });
    };
    const unread = new Set(sets.flatMap((set) => (known.has(keyOf(set)) ? [] : set.namespace))).values();
    const read = async (): Promise<void> => {
      for (const namespace of unread)
        await list(cluster, `/apis/apps/v1/namespaces/${namespace}/replicasets`, metadataOnly, keep);
    };
    await Promise.all(Array.from({ length: listsAtOnce }, read));
    known = owners;
    return pending.map((each) => (isSet(each) ? { ...each, ...owners.get(keyOf(each)) } : each));
  };
}

const isSet = ({ kind }: Pending): boolean => kind === 'ReplicaSet';
const keyOf = ({ namespace, name }: Named['metadata'] | Pending): string => `${namespace}/${name}`;
