// Reads which pods of a Service are ready.
import type { ApiServer } from '../../ports/cluster.ts';

export interface Service {
  readonly namespace: string;
  readonly name: string;
  readonly port?: number;
}

interface Slice {
  readonly ports?: readonly { readonly name?: string; readonly port?: number }[] | null;
  readonly endpoints?:
    | readonly { readonly addresses: readonly string[]; readonly conditions?: { readonly ready?: boolean } }[]
    | null;
}

interface ServiceObject {
  readonly spec?: {
    readonly type?: string;
    readonly ports?: readonly { readonly name?: string; readonly port: number }[];
  };
}

interface Endpoints {
  readonly addresses: readonly { readonly host: string; readonly port: number }[];
  /** There is no Service, or none of its pods is ready. */
  readonly isSilent: boolean;
  /** The account may not read the Service or its EndpointSlices. */
  readonly isForbidden?: boolean;
}

const unknown = (status: number): Endpoints => ({ addresses: [], isSilent: false, isForbidden: status === 403 });

/**
 * The addresses of the Service's pods. The Service's own address is valid only in the cluster; outside, it may belong to another machine.
 * If the cluster does not show the endpoints, there are no addresses, but the Service does not count as silent.
 */
export async function readEndpoints(cluster: ApiServer, { namespace, name, port = 443 }: Service): Promise<Endpoints> {
  const path = `/api/v1/namespaces/${namespace}/services/${name}`;
  const { status, body } = await cluster.send({ method: 'GET', path });
  if (status === 404) return { addresses: [], isSilent: true };
  const { type, ports = [] } = (body as ServiceObject | undefined)?.spec ?? {};
  if (status !== 200 || type === 'ExternalName') return unknown(status);
  const portName = ports.find((each) => each.port === port)?.name ?? '';
  const selector = encodeURIComponent(`kubernetes.io/service-name=${name}`);
  const slicesPath = `/apis/discovery.k8s.io/v1/namespaces/${namespace}/endpointslices?labelSelector=${selector}`;
  const listed = await cluster.send({ method: 'GET', path: slicesPath });
  if (listed.status !== 200) return unknown(listed.status);
  const slices = (listed.body as { readonly items?: readonly Slice[] | null }).items ?? [];
  const ready = slices.flatMap(({ ports: offered, endpoints }) =>
    (endpoints ?? [])
      .filter(({ conditions }) => conditions?.ready !== false)
      .map(({ addresses }) => ({
        hosts: addresses,
        target: offered?.find((each) => (each.name ?? '') === portName)?.port,
      })),
  );
  const addresses = ready.flatMap(({ hosts, target }) =>
    target === undefined ? [] : hosts.map((host) => ({ host, port: target })),
  );
  return { addresses, isSilent: ready.length === 0 };
}
