// Creates pods by server-side dry run, to see which revision and sidecar they get, and whether a namespace accepts them.
import { localConfigKey } from '../../core/rollout/mutate/index.ts';
import { TransientError } from '../../core/std/errors.ts';
import { asObject, isObject, type JsonObject, objectAt, objectsAt, parseObject, textsAt } from '../../core/std/json.ts';
import { pick } from '../../core/std/pick.ts';
import {
  injectionStatusKey,
  injectKey,
  type Labels,
  proxyName,
  proxyRevision,
  revisionKey,
  revisionName,
} from '../../core/workload/index.ts';
import type { ApiServer, ClusterResponse } from '../../ports/cluster.ts';
import { injectedResources } from './injected-resources.ts';
import { notAnApiServer } from './list-objects.ts';
import { pathOf, postPod, reasonOf } from './post-dry-run.ts';

/** Krispr skips a pod with these annotations, so its label reaches the injectors. */
export const pastKrispr: Labels = { [localConfigKey]: 'true' };

const seccompProfile = { type: 'RuntimeDefault' };
/** The Pod Security Standard `restricted` requires this securityContext, and quotas require resources. */
const container = {
  name: 'probe',
  image: 'fairway.invalid/doctor:0',
  resources: { limits: { cpu: '100m', memory: '128Mi' } },
  securityContext: {
    runAsNonRoot: true,
    allowPrivilegeEscalation: false,
    capabilities: { drop: ['ALL'] },
    seccompProfile,
  },
};
/** By default, Istio's containers have no profile of their own. */
const spec = { securityContext: { seccompProfile }, containers: [container] };

export async function dryRunPod(cluster: ApiServer, namespace: string, labels: Labels, annotations?: Labels) {
  const answer = await create(cluster, namespace, { labels, annotations });
  return answer.status === 201
    ? ({ kind: 'created', ...labelsOf(answer.body, pathOf(namespace)) } as const)
    : ({ kind: 'rejected', message: reasonOf(answer) } as const);
}

/**
 * The containers and volumes of a pod that this revision has injected, with only the fields that admission checks.
 * Returns the API server's message if the pod is rejected, and undefined if the pod gets another revision.
 */
export async function dryRunSidecar(
  cluster: ApiServer,
  namespace: string,
  revision: string,
  annotations?: Labels,
): Promise<Sidecar | string | undefined> {
  const { status, body } = await create(cluster, namespace, {
    labels: { [revisionKey]: revision },
    annotations: { ...pastKrispr, ...annotations },
  });
  if (status !== 201) return reasonOf({ status, body });
  return hasRevision(body, { namespace, revision }) ? sidecarIn(body) : undefined;
}

function sidecarIn(body: unknown): Sidecar {
  const checked = (list: string) =>
    objectsAt(objectAt(asObject(body), 'spec'), list).map((each): JsonObject => {
      const { name, image, securityContext, restartPolicy } = each;
      const resources = injectedResources(each, objectAt(asObject(body), 'metadata'));
      return name === container.name
        ? container
        : ({ name, image, resources, securityContext, restartPolicy } as JsonObject);
    });
  const { [injectionStatusKey]: injection = '' } = textsAt(objectAt(asObject(body), 'metadata'), 'annotations');
  // Other webhooks may add their volumes only in this namespace.
  const own = [parseObject(injection)?.['volumes']].flat();
  const volumes = objectsAt(objectAt(asObject(body), 'spec'), 'volumes').filter(({ name }) => own.includes(name));
  return { initContainers: checked('initContainers'), containers: checked('containers'), volumes, injection };
}

/** The sleep of the shutdown guard, and the grace period with it. */
export type Guard = Readonly<Record<'seconds' | 'graceSeconds', number>>;

/** The injected spec of a server with a preStop sleep. As `dryRunSidecar` if the pod is rejected or gets another revision. */
export async function dryRunGuarded(
  cluster: ApiServer,
  {
    namespace,
    revision,
    annotations,
  }: Readonly<Record<'namespace' | 'revision', string>> & { readonly annotations: Labels },
  { seconds, graceSeconds }: Guard,
): Promise<JsonObject | string | undefined> {
  const server = { ...container, ports: [{ containerPort: 8080 }], lifecycle: { preStop: { sleep: { seconds } } } };
  const metadata = { labels: { [revisionKey]: revision }, annotations: { ...annotations, ...pastKrispr } };
  const guarded = { containers: [server], terminationGracePeriodSeconds: graceSeconds };
  const { status, body } = await create(cluster, namespace, metadata, guarded);
  if (status !== 201) return reasonOf({ status, body });
  return hasRevision(body, { namespace, revision }) ? objectAt(asObject(body), 'spec') : undefined;
}

function hasRevision(
  pod: unknown,
  { namespace, revision }: Readonly<Record<'namespace' | 'revision', string>>,
): boolean {
  const { injected } = labelsOf(pod, pathOf(namespace));
  return injected !== undefined && revisionName(injected) === revision;
}

/** The annotations of a new pod of this workload, or the API server's message if the pod is rejected. */
export async function dryRunTemplate(
  cluster: ApiServer,
  namespace: string,
  workload: JsonObject,
  template: JsonObject,
) {
  const { apiVersion, kind } = workload;
  const { name, uid } = objectAt(workload, 'metadata');
  const ownerReferences = [{ apiVersion, kind, name, uid, controller: true }];
  // Controllers ignore the other fields, such as a name or a namespace.
  const copied = pick(objectAt(template, 'metadata'), ['labels', 'annotations', 'finalizers']);
  const metadata = { ...copied, generateName: 'fairway-doctor-', ownerReferences };
  // The controller of a StatefulSet sets a volume for each claim.
  const claims = objectsAt(objectAt(workload, 'spec'), 'volumeClaimTemplates').map(
    (each) => objectAt(each, 'metadata')['name'],
  );
  const volumes = [
    ...objectsAt(objectAt(template, 'spec'), 'volumes').filter((each) => !claims.includes(each['name'])),
    ...claims.map((claimName) => ({ name: claimName, persistentVolumeClaim: { claimName } })),
  ];
  const pod = { apiVersion: 'v1', kind: 'Pod', metadata, spec: { ...objectAt(template, 'spec'), volumes } };
  const { status, body } = await postPod(cluster, namespace, pod);
  return status === 201 ? textsAt(objectAt(asObject(body), 'metadata'), 'annotations') : reasonOf({ status, body });
}

/** Parts of a pod's spec. */
export interface Sidecar {
  readonly initContainers: readonly JsonObject[];
  readonly containers: readonly JsonObject[];
  readonly volumes?: readonly JsonObject[];
  readonly securityContext?: JsonObject;
  /** Not a part of the spec: the injector's annotation, by which policies recognize injected pods. */
  readonly injection?: string;
}

/** Why the namespace rejects a pod with this result of `dryRunSidecar`. Undefined if it does not. */
export async function dryRunWith(cluster: ApiServer, namespace: string, { injection = '', ...sidecar }: Sidecar) {
  const annotations = { [injectKey]: 'false', [injectionStatusKey]: injection, ...pastKrispr };
  const metadata = { labels: { [injectKey]: 'false' }, annotations };
  const answer = await create(cluster, namespace, metadata, sidecar);
  if (answer.status !== 201) return reasonOf(answer);
  const created = objectsAt(objectAt(asObject(answer.body), 'spec'), 'initContainers');
  // A real proxy has probes, so its pod would be invalid.
  const isStripped = created.some(({ name, restartPolicy }) => name === proxyName && restartPolicy === undefined);
  return isStripped
    ? 'a webhook removes the restartPolicy of native sidecars; it was probably built before Kubernetes 1.28'
    : undefined;
}

function create(
  cluster: ApiServer,
  namespace: string,
  { labels, annotations }: { readonly labels: Labels; readonly annotations: Labels | undefined },
  more?: object,
): Promise<ClusterResponse> {
  // An injector with the policy `disabled` needs this annotation. Unlike the label, it does not decide which injector is called.
  const metadata = { generateName: 'fairway-doctor-', labels, annotations: { [injectKey]: 'true', ...annotations } };
  const body = { apiVersion: 'v1', kind: 'Pod', metadata, spec: { ...spec, ...more } };
  return postPod(cluster, namespace, body);
}

function labelsOf(pod: unknown, path: string) {
  const { metadata, spec: created } = asObject(pod);
  if (!isObject(metadata)) throw new TransientError(`POST ${path}: the answer is not a pod`, { hint: notAnApiServer });
  const [labels, annotations] = [textsAt(metadata, 'labels'), textsAt(metadata, 'annotations')];
  const isClassic = objectsAt(asObject(created), 'containers').some(({ name }) => name === proxyName);
  return {
    label: labels[revisionKey],
    injected: proxyRevision({ labels, annotations }),
    ...(isClassic && { isClassic }),
  };
}
