// Whether a move leads to a lower version, by the images of the two proxies, or else by the names of their revisions.
import { isLowerVersion } from '../../core/rollout/plan/index.ts';
import { type Destination, type Pod, proxyOf, recordOf } from '../../core/sidecar/handover/index.ts';
import { proxyRevision } from '../../core/workload/index.ts';

export function isDowngrade(pod: Pod, { revision, image }: Destination): boolean {
  const present = proxyRevision(pod.metadata) ?? '';
  const images = new Map([
    [present, recordOf(pod)?.image ?? proxyOf(pod)?.image ?? ''],
    [revision, image],
  ]);
  return isLowerVersion(revision, present, undefined, images);
}
