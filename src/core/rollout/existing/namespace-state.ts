// The revision that each namespace of a cluster uses today, in order of certainty: its running proxies, the injectors of its workloads, its label.
import { pluralize } from '../../std/pluralize.ts';
import { controlPlaneNamespace, dataplaneModeKey, overridingLabel, systemNamespaces } from '../../workload/index.ts';
import {
  type ClusterInventory,
  type InventoryWorkload,
  labelledRevision,
  type Namespace,
  workloadKey,
} from '../inventory/index.ts';
import { isMeshedOrGateway } from '../reach/index.ts';
import { compareRevisions } from '../spec/index.ts';

export interface NamespaceState {
  /** Undefined: it has no sidecars. */
  readonly revision: string | undefined;
  /** Its own label gives its pods a sidecar. */
  readonly isLabelled: boolean;
  /** Set if its pods and VMs have several revisions: how many have which. */
  readonly mixed: string | undefined;
  /** Workloads that have no sidecar only because they request none: Kind/name. */
  readonly withoutSidecar: readonly string[];
}

/** Without the namespaces of Kubernetes and Istio, except for the gateways beside the control plane. */
export function namespaceStates(cluster: ClusterInventory): ReadonlyMap<string, NamespaceState> {
  const workloads = Map.groupBy(cluster.workloads, ({ namespace }) => namespace);
  const states = cluster.namespaces.map(
    (namespace) => [namespace.name, stateOf(namespace, workloads.get(namespace.name) ?? [], cluster)] as const,
  );
  return new Map(
    states.filter(
      ([name, { revision }]) =>
        !systemNamespaces.has(name) || (name === controlPlaneNamespace && revision !== undefined),
    ),
  );
}

function stateOf(
  namespace: Namespace,
  workloads: readonly InventoryWorkload[],
  cluster: ClusterInventory,
): NamespaceState {
  const overriding = overridingLabel(Object.fromEntries(namespace.labels));
  const meshed = workloads.filter((each) => countsIn(namespace, each));
  const running = count(meshed.flatMap(({ running: proxies = {} }) => Object.entries(proxies)));
  const injected = count(meshed.flatMap((each) => each.injected ?? each.templateProxy ?? []).map((name) => [name, 1]));
  const machines = (cluster.machines ?? []).filter((each) => each.namespace === namespace.name);
  const connected = count(
    machines.flatMap((each) => (each.revision === undefined ? [] : [[each.revision, each.count]])),
  );
  const assumed = machines.length === 0 ? undefined : [...cluster.revisions.keys()].sort(compareRevisions)[0];
  const revision = (running[0] ?? connected[0] ?? injected[0])?.[0] ?? installedRevision(namespace, cluster) ?? assumed;
  const mixed = mixedText({ running, connected });
  const withoutSidecar = meshed
    .filter(
      (each) => (overriding ?? each.revision ?? each.injected ?? each.templateProxy ?? each.running) === undefined,
    )
    .map(({ kind, name }) => `${kind}/${name}`);
  const isLabelled = labelledRevision(namespace, cluster.revisions) !== undefined;
  return { revision, isLabelled, withoutSidecar, mixed };
}

/** A waypoint must not give its namespace a revision, because `mutate` would add sidecars if it has no labels of namespaces. */
function countsIn({ labels }: Namespace, workload: InventoryWorkload): boolean {
  const { outsideMesh, isWaypoint, templateProxy } = workload;
  if (isWaypoint === true || (outsideMesh && labels.get(dataplaneModeKey) === 'ambient')) return false;
  return isMeshedOrGateway({ key: workloadKey(workload), isOutside: outsideMesh, templateProxy });
}

type Counts = readonly (readonly [revision: string, amount: number])[];

function mixedText({ running, connected }: Readonly<Record<'running' | 'connected', Counts>>): string | undefined {
  if (new Map([...running, ...connected]).size < 2) return undefined;
  return [
    ...running.map(([name, pods]) => `${pluralize(pods, 'pod')} with ${name}`),
    ...connected.map(([name, machines]) => `${pluralize(machines, 'VM')} with ${name}`),
  ].join(' and ');
}

/** The most frequent revision first; of two equal ones the older. */
function count(entries: Counts): Counts {
  const counts = new Map<string, number>();
  for (const [revision, pods] of entries) counts.set(revision, (counts.get(revision) ?? 0) + pods);
  return [...counts].sort(([a, x], [b, y]) => y - x || compareRevisions(a, b));
}

/** What the label of a namespace without workloads stands for. */
function installedRevision(namespace: Namespace, { revisions }: ClusterInventory): string | undefined {
  const revision = labelledRevision(namespace, revisions);
  return revision !== undefined && revisions.has(revision) ? revision : undefined;
}
