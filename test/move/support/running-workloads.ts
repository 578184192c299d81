// Starts workloads with their loads in a namespace of the cluster.
import { isPodReady } from '../../../src/core/sidecar/handover/index.ts';
import { apply, kubectl, until } from '../../cluster/kube.ts';
import type { Pod } from '../../mesh/support/cluster.ts';
import { endOfLoad, type Progress, startLoad, stopLoad } from '../../mesh/support/load.ts';
import { clientPod, objectOf, serviceOf, small, typed } from './manifests.ts';
import { traffics, type Workload } from './workloads.ts';

interface Place {
  readonly namespace: string;
  readonly revision: string;
  /** Whether the client sets `tcp_migrate_req`. */
  readonly clientMigrates?: boolean;
}

/** Creates workloads with their Services, and a client, and waits until all pods are ready. */
export async function startWorkloads(place: Place, workloads: readonly Workload[]): Promise<void> {
  const { namespace, revision, clientMigrates } = place;
  const labels = { 'istio.io/rev': revision };
  const servers = workloads.flatMap((each) => [serviceOf(each), objectOf(each, labels)]);
  const objects = [...servers, clientPod(labels, clientMigrates)];
  apply(...objects.map((each) => ({ ...each, metadata: { ...each.metadata, namespace } })));
  await untilReady(
    namespace,
    workloads.reduce((sum, { replicas = 1 }) => sum + replicas, 1),
  );
}

/** Starts a Deployment whose application does nothing, so that only the proxies take resources. */
export function startPausedPods({ namespace, revision }: Place, replicas: number): void {
  const metadata = { labels: { app: 'paused', 'istio.io/rev': revision }, annotations: small };
  const spec = { containers: [{ name: 'app', image: 'rig.test/pause:1' }] };
  const deployment = typed('apps/v1', 'Deployment', 'paused');
  const selector = { matchLabels: { app: 'paused' } };
  apply({
    ...deployment,
    metadata: { ...deployment.metadata, namespace },
    spec: { replicas, selector, template: { metadata, spec } },
  });
  kubectl(['-n', namespace, 'rollout', 'status', 'deployment/paused', '--timeout', '900s']);
}

/** Waits until the namespace has this number of ready pods. */
export async function untilReady(namespace: string, pods: number): Promise<void> {
  await until('all pods are ready', () => podsIn(namespace).filter(isPodReady).length === pods, 1000).catch(
    (cause: unknown) => {
      const others = podsIn(namespace).filter((pod) => !isPodReady(pod));
      throw new Error(JSON.stringify(others.map(({ metadata, status }) => ({ name: metadata.name, status }))), {
        cause,
      });
    },
  );
}

/** The pods of a namespace that are not terminating. */
export function podsIn(namespace: string): readonly Pod[] {
  const { items } = JSON.parse(kubectl(['-n', namespace, 'get', 'pods', '-o', 'json'])) as { items: readonly Pod[] };
  return items.filter(({ metadata }) => metadata.deletionTimestamp === undefined);
}

interface Loads {
  /** A factor for the calls per second. */
  readonly pace?: number;
  /** The namespace of the client; default: that of the workloads. */
  readonly from?: string;
}

/** Calls the addresses of the Services, because the rig's DNS server is slow for many new connections. */
export async function startLoads(
  namespace: string,
  workloads: readonly Workload[],
  { pace = 1, from = namespace }: Loads = {},
): Promise<void> {
  const template = 'jsonpath={range .items[*]}{.metadata.name}={.spec.clusterIP}{"\\n"}{end}';
  const lines = kubectl(['-n', namespace, 'get', 'services', '-o', template]).split('\n');
  const addresses = new Map(lines.map((line) => line.split('=') as [string, string]));
  await Promise.all(
    workloads.map(async ({ name, traffic }) => {
      const { kind, path, perSecond } = traffics[traffic];
      const url = `${kind === 'websocket' ? 'ws' : 'http'}://${addresses.get(name)}${path}`;
      await startLoad({ name, kind, url, perSecond: perSecond * pace, least: 0 }, from);
    }),
  );
}

/** Stops the loads of a client and returns what they have measured, by workload. */
export async function stopLoads(from: string, workloads: readonly Workload[]): Promise<ReadonlyMap<string, Progress>> {
  for (const { name } of workloads) await stopLoad(name, from);
  const results = new Map<string, Progress>();
  for (const { name } of workloads) results.set(name, await endOfLoad(name, from));
  return results;
}
