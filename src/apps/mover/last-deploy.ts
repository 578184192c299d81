// When a Deployment was deployed last, by Krispr's rule.
import { lastDeploy, ownerRecord } from '../../core/admission/review/index.ts';
import type { Replicas } from '../../core/progress/replace/index.ts';
import { parseTimestamp } from '../../core/std/rfc3339.ts';
import { ownerOf } from '../../core/workload/index.ts';

/** Unix time in milliseconds; 0 if it is unknown. */
export function lastDeployMs({ deployment, sets }: Replicas, nowMs: number): number {
  const record = ownerRecord({ group: 'apps', kind: 'Deployment' }, deployment);
  if (record === undefined) return 0;
  const newestRolloutMs = sets
    .filter((each) => ownerOf(each)?.name === record.name)
    .reduce((newest, { metadata }) => Math.max(newest, parseTimestamp(metadata.creationTimestamp) ?? 0), 0);
  const deploy = lastDeploy({ chain: [record], end: { kind: 'top' }, newestRolloutMs }, nowMs);
  return deploy.kind === 'at' ? deploy.atMs : 0;
}
