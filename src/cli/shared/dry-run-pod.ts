// Creates a pod by server-side dry run, and returns the revision label and the proxy that it got.
import { TransientError } from '../../core/std/errors.ts';
import { asObject, isObject, objectsAt, textAt, textsAt } from '../../core/std/json.ts';
import { injectKey, type Labels, proxyRevision, revisionKey } from '../../core/workload/index.ts';
import type { ApiServer, ClusterResponse } from '../../ports/cluster.ts';
import { notAnApiServer } from './list-objects.ts';
import { sendRequest } from './send-request.ts';

/** A revision that no injector serves. Krispr must replace it. */
export const unserved = 'fairway-doctor';

/** The Pod Security Standard `restricted` requires this securityContext, and quotas require resources. */
const container = {
  name: 'probe',
  image: 'fairway.invalid/doctor:0',
  resources: { limits: { cpu: '100m', memory: '128Mi' } },
  securityContext: {
    runAsNonRoot: true,
    allowPrivilegeEscalation: false,
    capabilities: { drop: ['ALL'] },
  },
};
/** Istio's containers have no profile of their own. */
const spec = { securityContext: { seccompProfile: { type: 'RuntimeDefault' } }, containers: [container] };

export async function dryRunPod(cluster: ApiServer, namespace: string, labels: Labels, annotations?: Labels) {
  // An injector with the policy `disabled` needs this annotation. Unlike the label, it does not decide which injector is called.
  const metadata = { generateName: 'fairway-doctor-', labels, annotations: { [injectKey]: 'true', ...annotations } };
  const body = { apiVersion: 'v1', kind: 'Pod', metadata, spec };
  const path = `/api/v1/namespaces/${namespace}/pods?dryRun=All`;
  const answer = await sendRequest(cluster, { method: 'POST', path, body });
  return answer.status === 201
    ? ({ kind: 'created', ...labelsOf(answer.body, path) } as const)
    : ({ kind: 'rejected', message: reasonOf(answer) } as const);
}

function labelsOf(pod: unknown, path: string) {
  const { metadata, spec: created } = asObject(pod);
  if (!isObject(metadata)) throw new TransientError(`POST ${path}: the answer is not a pod`, { hint: notAnApiServer });
  const [labels, annotations] = [textsAt(metadata, 'labels'), textsAt(metadata, 'annotations')];
  const isClassic = objectsAt(asObject(created), 'containers').length > 1;
  return {
    label: labels[revisionKey],
    injected: proxyRevision({ labels, annotations }),
    ...(isClassic && { isClassic }),
  };
}

function reasonOf({ status, body }: ClusterResponse): string {
  return textAt(asObject(body), 'message') ?? `HTTP ${status}`;
}

/** Pod Security rejects the sidecars of a revision that is installed without Istio's CNI plugin. */
export function enforcesPodSecurity(namespaceLabels: Labels): boolean {
  return (namespaceLabels['pod-security.kubernetes.io/enforce'] ?? 'privileged') !== 'privileged';
}
