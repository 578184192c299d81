// Finds a Service that a move has to publish, and that a GitOps controller may change back. The move notices that only before the restart.
import { isDeleted, type Pod, restartPermission, servicesOf } from '../../core/sidecar/handover/index.ts';
import type { Problem } from '../../core/std/errors.ts';
import { type JsonObject, objectAt, objectsAt, parseObject, textAt, valueAt } from '../../core/std/json.ts';
import type { Cluster } from '../../ports/cluster.ts';
import { leanPod, leanService } from './lean-objects.ts';
import { listAt } from './list-at.ts';

const field = 'publishNotReadyAddresses';
const ready = { type: 'Ready', status: 'True' };
const lastAppliedKey = 'kubectl.kubernetes.io/last-applied-configuration';

export async function readRevertedServices(cluster: Cluster, namespace: string, pod: Pod): Promise<readonly Problem[]> {
  const path = `/api/v1/namespaces/${namespace}`;
  const keep = (service: JsonObject) => (isKeptUnpublished(service) ? leanService(service) : undefined);
  const services = servicesOf(pod, await listAt(cluster, `${path}/services`, keep));
  if (services.length === 0) return [];
  // Before the restart, the move waits until the other pods have got ready, or have ended.
  const staying = (await listAt(cluster, `${path}/pods`, leanPod)).filter((each) => !isDeleted(each));
  const pods = staying.map((each) => ({ ...each, status: { ...each.status, conditions: [ready] } }));
  const permission = restartPermission(pod, { pods, services, restarting: new Set(), nowMs: Number.POSITIVE_INFINITY });
  return (permission.kind === 'publish' ? permission.services : []).map(({ metadata: { name } }) => ({
    code: 'service-reverted',
    severity: 'warning',
    path: `${namespace}/Service/${name}`,
    message: `a move has to set ${field} of Service ${name}, but a controller applies it with the value false; if that changes it back while a proxy restarts, requests fail for a few seconds`,
    hint: `remove \`${field}: false\` from its manifest; that is the default`,
  }));
}

/** kubectl and Helm apply a manifest only when they are run. */
function isKeptUnpublished(service: JsonObject): boolean {
  const metadata = objectAt(service, 'metadata');
  const applied = textAt(objectAt(metadata, 'annotations'), lastAppliedKey) ?? '';
  const isInAnnotation = applied.includes(field) && objectAt(parseObject(applied) ?? {}, 'spec')[field] === false;
  return objectsAt(metadata, 'managedFields').some((entry) => {
    const owns = (...path: readonly string[]): boolean => valueAt(entry, ['fieldsV1', ...path]) !== undefined;
    if (/^(?:kubectl|helm$)/.test(textAt(entry, 'manager') ?? '')) return false;
    if (entry['operation'] === 'Apply') return owns('f:spec', `f:${field}`);
    return isInAnnotation && owns('f:metadata', 'f:annotations', `f:${lastAppliedKey}`);
  });
}
