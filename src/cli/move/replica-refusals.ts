// A move checks the other replicas of a pod when its turn comes. A dry run has no turns, so it checks them at the beginning.
import { podReader, type ReadPods, readReplicaRefusal } from '../../apps/mover/replicas.ts';
import type { Cluster } from '../../ports/cluster.ts';
import type { Candidate } from './revision-warnings.ts';

/** @param candidates pods of one namespace */
export async function withReplicaRefusals(
  cluster: Cluster,
  namespace: string,
  candidates: readonly Candidate[],
): Promise<readonly Candidate[]> {
  let pods: ReturnType<ReadPods> | undefined;
  const readOnce = () => (pods ??= podReader(cluster, namespace)());
  const check = async ({ pod, prepared }: Candidate): Promise<Candidate> => {
    if (prepared.kind !== 'moves') return { pod, prepared };
    const refusal = await readReplicaRefusal(pod, prepared.move, readOnce);
    return { pod, prepared: refusal ? { kind: 'refused', refusal, warnings: prepared.warnings } : prepared };
  };
  return await Promise.all(candidates.map(check));
}
