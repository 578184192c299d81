// Why a workload does not move to a certain version of Istio.
import { startsRejecting, versionOfRevision } from '../../workload/index.ts';
import type { InventoryWorkload } from '../inventory/index.ts';
import { proxyObstacle, type Unreached } from '../reach/index.ts';

/** @param to the version of its new revision, if that is known */
export function versionObstacle(workload: InventoryWorkload, to: string | undefined): Unreached | undefined {
  const { kind, revision, injected = revision, rejections, outsideMesh } = workload;
  // istiod writes the pods of a Gateway itself.
  if (outsideMesh || kind === 'Gateway') return undefined;
  const ofProxy = proxyObstacle(workload, to);
  if (ofProxy !== undefined || rejections === undefined) return ofProxy;
  return startsRejecting(rejections, { from: versionOfRevision(injected ?? ''), to })
    ? 'annotation-rejected'
    : undefined;
}
