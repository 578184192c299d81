// Warns of HorizontalPodAutoscalers that a move can trigger. They count what a bridge uses, but a bridge has no request (Kubernetes:
// pkg/controller/podautoscaler/metrics/client.go, getPodMetrics).
import type { Problem } from '../../core/std/errors.ts';
import { type JsonObject, nameOf, objectAt, objectsAt } from '../../core/std/json.ts';
import { listNames } from '../../core/std/list-names.ts';
import type { Cluster } from '../../ports/cluster.ts';
import { listIfAllowed } from './list-at.ts';

/** Empty without the right to list autoscalers. `pods` are the names of the pods that move. */
export async function readAutoscalerWarnings(
  cluster: Cluster,
  namespace: string,
  pods: readonly string[],
): Promise<readonly Problem[]> {
  if (pods.length === 0) return [];
  const path = `/apis/autoscaling/v2/namespaces/${namespace}/horizontalpodautoscalers`;
  const names = [...new Set(await listIfAllowed(cluster, path, (each) => targetOf(each, pods)))];
  if (names.length === 0) return [];
  const message = `the second proxy of a move counts for the autoscalers of ${listNames(names)}, which may add pods; these can get requests before they are ready`;
  const hint = 'use metrics of the type ContainerResource, or apply the policy of `fairway move manifests`';
  return [{ code: 'move-scales', severity: 'warning', path: namespace, message, hint }];
}

/** The autoscaler's workload, if it measures whole pods and scales one of `pods`. Other targets are dropped, because their names can be huge. */
function targetOf(autoscaler: JsonObject, pods: readonly string[]): string | undefined {
  const spec = objectAt(autoscaler, 'spec');
  const measuresPods = objectsAt(spec, 'metrics').some(({ type }) => type === 'Resource');
  const name = nameOf(objectAt(spec, 'scaleTargetRef'));
  return measuresPods && pods.some((pod) => pod.startsWith(`${name}-`)) ? name : undefined;
}
