// Finds a Service that a move has to publish, and that a GitOps controller or an operator may change back. The move notices that only before the restart.
import { isDeleted, type Pod, type Refusal, restartPermission, servicesOf } from '../../core/sidecar/handover/index.ts';
import type { Problem } from '../../core/std/errors.ts';
import { type JsonObject, nameOf, objectAt, objectsAt, parseObject, textAt, valueAt } from '../../core/std/json.ts';
import { controllerKey, controllerReference } from '../../core/workload/index.ts';
import type { Cluster } from '../../ports/cluster.ts';
import { leanPod, leanService } from './lean-objects.ts';
import { listAt } from './list-at.ts';
import { readNodeSubsets } from './node-subsets.ts';

const field = 'publishNotReadyAddresses';
const ready = { type: 'Ready', status: 'True' };
const lastAppliedKey = 'kubectl.kubernetes.io/last-applied-configuration';

type Risk = Required<Pick<Refusal, 'because' | 'hint'>>;

const applied: Risk = {
  because: 'a controller applies it with the value false',
  hint: `remove \`${field}: false\` from its manifest; that is the default`,
};

export async function readRevertedServices(cluster: Cluster, namespace: string, pod: Pod): Promise<readonly Problem[]> {
  const path = `/api/v1/namespaces/${namespace}`;
  const risks = new Map<string, Risk>();
  const keep = (service: JsonObject) => {
    const risk = isKeptUnpublished(service) ? applied : ownerRisk(objectAt(service, 'metadata'));
    if (risk !== undefined) risks.set(nameOf(objectAt(service, 'metadata')), risk);
    return risk && leanService(service);
  };
  const services = servicesOf(pod, await listAt(cluster, `${path}/services`, keep));
  if (services.length === 0) return [];
  // Before the restart, the move waits until the other pods have got ready, or have ended.
  const staying = (await listAt(cluster, `${path}/pods`, leanPod)).filter((each) => !isDeleted(each));
  const pods = staying.map((each) => ({ ...each, status: { ...each.status, conditions: [ready] } }));
  const nodeSubsets = await readNodeSubsets(cluster, namespace, pod);
  const permission = restartPermission(pod, {
    pods,
    services,
    nodeSubsets,
    restarting: new Set(),
    nowMs: Number.POSITIVE_INFINITY,
  });
  const published = permission.kind === 'publish' ? permission.services : [];
  return published.map(({ metadata: { name } }) => warningOf({ namespace, name }, risks.get(name) ?? applied));
}

function warningOf({ namespace, name }: { readonly namespace: string; readonly name: string }, risk: Risk): Problem {
  return {
    code: 'service-reverted',
    severity: 'warning',
    path: `${namespace}/Service/${name}`,
    message: `a move has to set ${field} of Service ${name}, but ${risk.because}; if that changes it back while a proxy restarts, requests fail for a few seconds`,
    hint: risk.hint,
  };
}

/**
 * The restart changes the status of the workload, so its operator reconciles at that moment. Go omits the value false, so no entry of
 * managedFields shows whether the operator writes the field. With server-side apply, it leaves the fields of others alone.
 */
function ownerRisk(metadata: JsonObject): Risk | undefined {
  const owner = controllerKey(metadata);
  const isApplied = objectsAt(metadata, 'managedFields').some(
    (entry) => entry['operation'] === 'Apply' && owns(entry, 'f:metadata', 'f:ownerReferences'),
  );
  // Kubernetes' own controllers write no Services. Such an owner only serves garbage collection.
  const isBuiltIn = /^(?:apps\/|batch\/)?v1$/.test(textAt(controllerReference(metadata) ?? {}, 'apiVersion') ?? '');
  if (owner === undefined || isBuiltIn || isApplied) return undefined;
  return {
    because: `the operator of ${owner} writes that Service`,
    hint: 'pause the operator while `fairway move` moves the pod, unless you know that it leaves this field alone',
  };
}

/** kubectl and Helm apply a manifest only when they are run. */
function isKeptUnpublished(service: JsonObject): boolean {
  const metadata = objectAt(service, 'metadata');
  const last = textAt(objectAt(metadata, 'annotations'), lastAppliedKey) ?? '';
  const isInAnnotation = last.includes(field) && objectAt(parseObject(last) ?? {}, 'spec')[field] === false;
  return objectsAt(metadata, 'managedFields').some((entry) => {
    if (/^(?:kubectl|helm$)/.test(textAt(entry, 'manager') ?? '')) return false;
    if (entry['operation'] === 'Apply') return owns(entry, 'f:spec', `f:${field}`);
    return isInAnnotation && owns(entry, 'f:metadata', 'f:annotations', `f:${lastAppliedKey}`);
  });
}

/** @param entry of managedFields */
function owns(entry: JsonObject, ...path: readonly string[]): boolean {
  return valueAt(entry, ['fieldsV1', ...path]) !== undefined;
}
