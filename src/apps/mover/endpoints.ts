// What the EndpointSlices of a Service say about a pod.
import type { Service } from '../../core/sidecar/handover/index.ts';
import type { Cluster } from '../../ports/cluster.ts';
import { listAt } from './list-at.ts';

interface EndpointSlice {
  readonly endpoints?: readonly {
    readonly targetRef?: { readonly name?: string };
    /** `ready` is true for all pods of a Service that publishes them, but `serving` is not. */
    readonly conditions?: { readonly serving?: boolean };
  }[];
}

/** Whether the Service's endpoints say that the pod is ready. */
export async function readIsServing(cluster: Cluster, namespace: string, of: Service, pod: string): Promise<boolean> {
  const query = `?labelSelector=kubernetes.io/service-name%3D${of.metadata.name}`;
  const path = `/apis/discovery.k8s.io/v1/namespaces/${namespace}/endpointslices${query}`;
  return allServe(await listAt(cluster, path, (slice) => withOnly(slice, pod)));
}

function allServe(slices: readonly EndpointSlice[]): boolean {
  const own = slices.flatMap(({ endpoints }) => endpoints ?? []);
  return own.length > 0 && own.every(({ conditions }) => conditions?.serving === true);
}

/** The slice without the endpoints of other pods. */
function withOnly({ endpoints }: EndpointSlice, pod: string): EndpointSlice {
  return { endpoints: (endpoints ?? []).filter(({ targetRef }) => targetRef?.name === pod) };
}
