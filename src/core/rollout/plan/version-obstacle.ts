// Why a workload does not move to a certain version of Istio.
import { isImageOf, startsRejecting, versionOfRevision } from '../../workload/index.ts';
import type { InventoryWorkload } from '../inventory/index.ts';
import type { Unreached } from '../reach/index.ts';

/** @param to the version of its new revision, if that is known */
export function versionObstacle(workload: InventoryWorkload, to: string | undefined): Unreached | undefined {
  const { kind, revision, injected = revision, pinnedImage, rejections, outsideMesh } = workload;
  // istiod writes the pods of a Gateway itself.
  if (outsideMesh || kind === 'Gateway') return undefined;
  if (pinnedImage !== undefined && !isImageOf(pinnedImage, to)) return 'pinned-image';
  if (rejections === undefined) return undefined;
  return startsRejecting(rejections, { from: versionOfRevision(injected ?? ''), to })
    ? 'annotation-rejected'
    : undefined;
}
