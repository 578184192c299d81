// Reads the selectors of the `kinds` of fairway.yml. A controller that selects by the revision would replace each moved pod, and the mover would move
// the new one, without end.
import type { PodIndex } from '../../core/progress/moves/index.ts';
import type { FleetKind } from '../../core/rollout/fleet/index.ts';
import { type ObjectType, qualifiedKind, type Selecting } from '../../core/workload/index.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { listSelectors } from '../shared/list-selectors.ts';
import { servedKinds } from '../shared/served-kinds.ts';

/** Reads only the kinds that own pods of the namespace. Skips kinds that the account may not list. */
export async function readKindSelectors(
  cluster: ApiServer,
  namespace: string,
  { kinds, pods }: { readonly kinds: readonly FleetKind[]; readonly pods: ReturnType<PodIndex['groups']> },
): Promise<readonly Selecting[]> {
  if (kinds.length === 0) return [];
  const own = Iterator.from(pods).filter(({ metadata }) => metadata.namespace === namespace);
  const owners = new Set(own.map(({ metadata }) => kindOf(metadata.ownerReferences?.[0] ?? {})));
  const served = await servedKinds(
    cluster,
    kinds.filter((each) => owners.has(kindOf(each))),
    { skipsForbidden: true },
  );
  const types = served.map(({ type }): ObjectType => [`${type.group}/${type.version}`, type.kind, type.plural]);
  return await listSelectors(cluster, types, { namespace, onForbidden: () => {} });
}

const kindOf = (type: Parameters<typeof qualifiedKind>[0]) => qualifiedKind(type) ?? type.kind;
