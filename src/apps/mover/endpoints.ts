// What the EndpointSlices of a Service say about a pod.
import { publishedAtKey, type Service } from '../../core/sidecar/handover/index.ts';
import type { Cluster } from '../../ports/cluster.ts';
import { listAt } from './list-at.ts';

interface EndpointSlice {
  readonly metadata?: { readonly labels?: Readonly<Record<string, string>> };
  readonly endpoints?: readonly {
    readonly targetRef?: { readonly name?: string };
    /** `ready` is true for all pods of a Service that publishes them, but `serving` is not. */
    readonly conditions?: { readonly serving?: boolean };
  }[];
}

/** Whether the Service's endpoints say that the pod is ready. */
export async function readIsServing(cluster: Cluster, namespace: string, of: Service, pod: string): Promise<boolean> {
  return allServe(await listAt(cluster, pathOf(namespace, of), (slice) => withOnly(slice, pod)));
}

/** Whether Kubernetes has written the pod's endpoints since the Service publishes it. It copies the Service's labels then. */
export async function readIsPublished(cluster: Cluster, namespace: string, of: Service, pod: string): Promise<boolean> {
  const isOutdated = (slice: EndpointSlice): boolean =>
    withOnly(slice, pod).endpoints?.length !== 0 && slice.metadata?.labels?.[publishedAtKey] === undefined;
  const path = `${pathOf(namespace, of)},endpointslice.kubernetes.io/managed-by%3Dendpointslice-controller.k8s.io`;
  return !(await listAt(cluster, path, isOutdated)).includes(true);
}

function pathOf(namespace: string, { metadata }: Service): string {
  return `/apis/discovery.k8s.io/v1/namespaces/${namespace}/endpointslices?labelSelector=kubernetes.io/service-name%3D${metadata.name}`;
}

function allServe(slices: readonly EndpointSlice[]): boolean {
  const own = slices.flatMap(({ endpoints }) => endpoints ?? []);
  return own.length > 0 && own.every(({ conditions }) => conditions?.serving === true);
}

/** The slice without the endpoints of other pods. */
function withOnly({ endpoints }: EndpointSlice, pod: string): EndpointSlice {
  return { endpoints: (endpoints ?? []).filter(({ targetRef }) => targetRef?.name === pod) };
}
