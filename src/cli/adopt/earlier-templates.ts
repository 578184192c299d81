// Warns of workloads that create pods from an earlier template. `adopt` checks only the present template.
import type { Problem } from '../../core/std/errors.ts';
import type { Workload } from '../shared/lean-workload.ts';
import { workloadFacts } from '../shared/workloads.ts';

/** One warning for each such workload that has a revision label, in one namespace or in all. */
export function earlierTemplates(workloads: readonly Workload[], namespace?: string): readonly Problem[] {
  return workloads.flatMap((workload) => {
    const hint = remedyFor(workload);
    if (hint === undefined) return [];
    const { key, revision, namespace: own } = workloadFacts(workload);
    if (revision === undefined || own !== (namespace ?? own)) return [];
    const message =
      'it can create pods from an earlier template. If that has no label, or names a removed revision, these pods need Krispr to get a sidecar';
    return { code: 'earlier-template', severity: 'warning', path: key, message, hint };
  });
}

function remedyFor({ spec = {}, status = {} }: Workload): string | undefined {
  if (spec.paused === true) return 'resume it before you remove Krispr';
  const { partition = 0 } = spec.updateStrategy?.rollingUpdate ?? {};
  const isSplit = partition > 0 && status.currentRevision !== status.updateRevision;
  return isSplit ? 'set its partition to 0 before you remove Krispr' : undefined;
}
