// Finds the Services, policies and other objects that lose the pods of a namespace if these follow a hold.
import { lostObjects } from '../../apps/mover/lost-objects.ts';
import type { Hold } from '../../core/rollout/hold/index.ts';
import type { Problem } from '../../core/std/errors.ts';
import { proxyRevision } from '../../core/workload/index.ts';
import type { Cluster } from '../../ports/cluster.ts';
import { selectPods } from '../move/select-pods.ts';
import { readReadableFor } from '../shared/selecting-objects.ts';

/** One warning for each object that the account may list. */
export async function readLostByHold(cluster: Cluster, { namespace, revision }: Hold): Promise<readonly Problem[]> {
  const selecting = await readReadableFor(cluster, namespace);
  if (selecting.length === 0) return [];
  const pods = await selectPods(cluster, { namespace, workloads: [], selector: undefined, allNamespaces: true });
  const lost = pods
    .filter(({ metadata }) => proxyRevision(metadata) !== revision)
    .flatMap((pod) => lostObjects(pod, { revision, image: '' }, { namespace, selecting }));
  return [...new Map(lost.map((each) => [each.path, each])).values()];
}
