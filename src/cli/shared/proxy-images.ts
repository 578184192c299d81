// Finds pods whose node cannot pull the image of their proxy.
import { missingProxyImage } from '../../core/admission/review/index.ts';
import type { Problem } from '../../core/std/errors.ts';
import type { JsonObject } from '../../core/std/json.ts';
import { limitName } from '../../core/workload/index.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { podsPath } from './pods.ts';
import { readWorkloadProblems } from './workload-problems.ts';

const pendingPods = podsPath('status.phase=Pending');
const hint = 'publish the image, or correct the hub and the pull secrets of its revision; until then, roll back';

/** Only warnings, because a tenant can name any image for its own proxy. */
export async function readProxyImageProblems(cluster: ApiServer): Promise<readonly Problem[]> {
  return await readWorkloadProblems(cluster, [{ path: pendingPods, problemsOf }]);
}

function problemsOf(pod: JsonObject): readonly Problem[] {
  const image = missingProxyImage(pod);
  if (image === undefined) return [];
  const message = `a pod does not start, because its node cannot pull the proxy image ${limitName(image)}`;
  return [{ code: 'proxy-image-missing', severity: 'warning', message, hint }];
}
