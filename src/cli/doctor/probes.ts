// Creates pods by server-side dry run, to find out which label they get and which injector adds a proxy.

import type { Probe } from '../../core/admission/injectors/index.ts';
import { revisionKey } from '../../core/workload/index.ts';
import type { Cluster } from '../../ports/cluster.ts';
import { dryRunPod, unserved } from '../shared/dry-run-pod.ts';

export interface Trial {
  readonly cluster: Cluster;
  readonly namespace: string;
  /** Revisions that injectors serve. */
  readonly revisions: readonly string[];
  /** The revision that Krispr should set in this namespace, if it is known. */
  readonly expectedRevision: string | undefined;
}

export async function tryPods({ cluster, namespace, revisions, expectedRevision }: Trial): Promise<readonly Probe[]> {
  const probes: Probe[] = [];
  for (const revision of [...revisions, unserved]) {
    const probe = await tryPod(cluster, namespace, revision);
    // If one injector serves all pods of the namespace, it rejects them for the same reason.
    if (!probes.some((each) => isSameRejection(each, probe)))
      probes.push(revision === unserved && probe.kind === 'created' ? { ...probe, expected: expectedRevision } : probe);
  }
  // If Krispr does not answer, the pod keeps the label that no injector serves.
  return probes.map((each) =>
    each.kind === 'created' && each.label === unserved
      ? { kind: 'uncorrected', namespace, expected: expectedRevision }
      : each,
  );
}

function isSameRejection(a: Probe, b: Probe): boolean {
  return a.kind === 'rejected' && b.kind === 'rejected' && a.message === b.message;
}

async function tryPod(cluster: Cluster, namespace: string, revision: string): Promise<Probe> {
  const requested = `${revisionKey}=${revision}`;
  const result = await dryRunPod(cluster, namespace, { [revisionKey]: revision });
  return result.kind === 'created' ? { ...result, namespace, requested } : { ...result, requested };
}
