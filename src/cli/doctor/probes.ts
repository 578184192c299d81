// Creates pods by server-side dry run, to find out which label they get and which injector adds a proxy.

import type { Probe } from '../../core/admission/injectors/index.ts';
import { type Labels, movedProxyKey, revisionKey, unserved } from '../../core/workload/index.ts';
import type { Cluster } from '../../ports/cluster.ts';
import { dryRunPod } from '../shared/dry-run-pod.ts';

export interface Trial {
  readonly cluster: Cluster;
  readonly namespace: string;
  /** Revisions that injectors serve. */
  readonly revisions: readonly string[];
  /** The revisions that are not retired. Only their injectors are also tested without Krispr. */
  readonly usable: readonly string[];
  /** The revision that Krispr should set in this namespace, if it is known. */
  readonly expectedRevision: string | undefined;
}

export async function tryPods(trial: Trial): Promise<readonly Probe[]> {
  const { cluster, namespace, revisions, usable, expectedRevision } = trial;
  const probes: Probe[] = [];
  for (const revision of [...revisions, unserved]) {
    const probe = await tryPod(cluster, namespace, revision);
    // Krispr has sent the pod to another injector, for example because of a hold. It does not review a dry run with this annotation.
    if (usable.includes(revision) && probe.kind === 'created' && probe.label !== revision)
      probes.push(await tryPod(cluster, namespace, revision, { [movedProxyKey]: '{}' }));
    // If one injector serves all pods of the namespace, it rejects them for the same reason.
    if (!probes.some((each) => isSameRejection(each, probe)))
      probes.push(revision === unserved && probe.kind === 'created' ? { ...probe, expected: expectedRevision } : probe);
  }
  const hasAccepted = probes.some((each) => each.kind === 'created' && each.injected !== undefined);
  return probes.map((each) => {
    if (each.kind === 'rejected') return hasAccepted ? { ...each, onlyIn: namespace } : each;
    // If Krispr does not answer, the pod keeps the label that no injector serves.
    const isUncorrected = each.kind === 'created' && each.label === unserved;
    return isUncorrected ? { kind: 'uncorrected', namespace, expected: expectedRevision } : each;
  });
}

/** Adds the revisions whose injector no pod has reached, unless a pod was rejected. That has its own finding. */
export function withUntested(probes: readonly Probe[], all: readonly string[]): readonly Probe[] {
  const tested = probes.map((each) => (each.kind === 'created' ? (each.injected ?? each.label) : undefined));
  const revisions = [...new Set(all)].filter((each) => !tested.includes(each));
  const isComplete = revisions.length === 0 || probes.some(({ kind }) => kind === 'rejected');
  return isComplete ? probes : [...probes, { kind: 'untested', revisions }];
}

function isSameRejection(a: Probe, b: Probe): boolean {
  return a.kind === 'rejected' && b.kind === 'rejected' && a.message === b.message;
}

async function tryPod(cluster: Cluster, namespace: string, revision: string, annotations?: Labels): Promise<Probe> {
  const requested = `${revisionKey}=${revision}`;
  const result = await dryRunPod(cluster, namespace, { [revisionKey]: revision }, annotations);
  return result.kind === 'created' ? { ...result, namespace, requested } : { ...result, requested };
}
