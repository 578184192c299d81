// Whether a move leads to a lower version, by fairway.yml, by the images of the two proxies, or by the names of their revisions.
import { isLowerVersion } from '../../core/rollout/plan/index.ts';
import { type Destination, type Pod, proxyOf, recordOf } from '../../core/sidecar/handover/index.ts';
import { proxyRevision } from '../../core/workload/index.ts';

export interface Direction {
  readonly destination: Destination;
  /** The destination has a lower version, as far as fairway.yml and the names of the revisions show. */
  readonly isBackward?: boolean;
}

export function isDowngrade(pod: Pod, { destination, isBackward }: Direction): boolean {
  if (isBackward === true) return true;
  const { revision, image } = destination;
  const present = proxyRevision(pod.metadata) ?? '';
  const images = new Map([
    [present, recordOf(pod)?.image ?? proxyOf(pod)?.image ?? ''],
    [revision, image],
  ]);
  return isLowerVersion(revision, present, undefined, images);
}
