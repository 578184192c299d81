// Compares the running proxies of clusters with rollouts.yml.
import { completionBound, type Fleet } from '../rollout/fleet/index.ts';
import type { ClusterInventory, InventoryWorkload } from '../rollout/inventory/index.ts';
import { longestDrainMs, stuckAmong, tagTest } from '../rollout/plan/index.ts';
import { unreachedHint } from '../rollout/reach/index.ts';
import { compareRevisions, createResolver, type Lock, type Rollouts, slots } from '../rollout/spec/index.ts';
import {
  type Labels,
  losingNamespace,
  type NamespaceSelection,
  overridingLabel,
  overridingLabelHint,
  relabelCommand,
  reselectHint,
  revisionKey,
  withoutOverriding,
} from '../workload/index.ts';
import type { Progress, Remaining, Share, Straggler } from './schema.ts';

export interface ClusterState {
  /** The name of its context; '' for the current one. */
  readonly name: string;
  readonly inventory: ClusterInventory;
  /** The rules of this cluster. */
  readonly rollouts: Rollouts;
  readonly lock?: Lock | undefined;
  readonly fleet: Fleet;
  /** Services that API servers ask about each change of Istio's resources, by their webhook configuration. */
  readonly validators?: ReadonlyMap<string, string>;
  readonly selections?: readonly NamespaceSelection[];
  /** All labels of each namespace, for `selections`. The inventory has only some. */
  readonly namespaceLabels?: ReadonlyMap<string, Labels>;
}

export interface ProgressInput {
  readonly clusters: readonly ClusterState[];
  /** Names of the clusters that did not answer. */
  readonly unreachable: readonly string[];
  /** When rollouts.yml was edited last, in milliseconds of Unix time; undefined: unknown. */
  readonly editedMs: number | undefined;
  readonly nowMs: number;
}

export function progressOf({ clusters, unreachable, editedMs, nowMs }: ProgressInput): Progress {
  const found = clusters.map((cluster) => ({ cluster, workloads: workloadsOf(cluster) }));
  const all = found.flatMap(({ workloads }) => workloads);
  const behind = all.filter(({ pods, moved }) => moved < pods);
  const stragglers = found.flatMap(({ cluster, workloads }) =>
    workloads.flatMap(({ pods, moved, remaining, because }) =>
      because === undefined || moved === pods
        ? []
        : { ...remaining, because, remedy: remedyOf(because, remaining, cluster) },
    ),
  );
  const doneByMs = editedMs === undefined ? undefined : editedMs + Math.max(0, ...found.map(longestMs));
  const isLate = stragglers.length > 0 || (behind.length > 0 && doneByMs !== undefined && nowMs > doneByMs);
  const known = behind.length === 0 ? 'finished' : 'on-time';
  return {
    version: 1,
    state: isLate ? 'late' : unreachable.length > 0 ? 'unknown' : known,
    ...(doneByMs === undefined ? {} : { doneBy: new Date(doneByMs).toISOString().replace(/\.\d+Z$/, 'Z') }),
    revisions: sharesBy(all, ({ remaining }) => remaining.to, compareRevisions),
    clusters: Object.fromEntries(found.map(({ cluster, workloads }) => [cluster.name, shareOf(workloads)])),
    unreachable,
    stragglers,
    remaining: behind.flatMap(({ remaining, because }) => (because === undefined ? remaining : [])),
  };
}

interface Found extends Share {
  readonly bucket: string;
  readonly remaining: Remaining;
  readonly because: Straggler['because'] | undefined;
}

/** The workloads with running proxies whose namespace has a revision. */
function workloadsOf({ name, inventory, rollouts, lock, fleet }: ClusterState): readonly Found[] {
  const { resolve } = createResolver({ rollouts, lock, fleet, slotOf: slots(fleet.salt) });
  const labelled = inventory.namespaces.filter(
    ({ labels }) => overridingLabel(Object.fromEntries(labels)) !== undefined,
  );
  const keeping = new Set(labelled.map((namespace) => namespace.name));
  const isTag = tagTest([{ rollouts, fleet }]);
  return inventory.workloads.flatMap((workload) => {
    const assignment = resolve(workload.namespace);
    if (assignment.kind !== 'assigned' || workload.running === undefined) return [];
    const { bucket, revision } = assignment;
    const [stuck] = stuckAmong([workload], { kinds: fleet.kinds, isTag });
    const isKept = keeping.has(workload.namespace) && workload.injected !== revision;
    return { bucket, ...countsOf(workload, revision, name), because: isKept ? 'namespace-label' : stuck?.because };
  });
}

function countsOf(workload: InventoryWorkload, to: string, cluster: string): Share & Pick<Found, 'remaining'> {
  const running = Object.entries(workload.running ?? {});
  const others = running.filter(([revision]) => revision !== to);
  const { namespace, kind, name, owner } = workload;
  const place = cluster === '' ? {} : { cluster };
  const identity = { ...place, namespace, kind, name, ...(owner === undefined ? {} : { owner }) };
  const from = others.map(([revision]) => revision);
  const pods = sum(running);
  return { pods, moved: pods - sum(others), remaining: { ...identity, from, to, pods: sum(others) } };
}

function sum(running: readonly (readonly [string, number])[]): number {
  return running.reduce((total, [, pods]) => total + pods, 0);
}

function shareOf(workloads: readonly Share[]): Share {
  return {
    pods: workloads.reduce((total, { pods }) => total + pods, 0),
    moved: workloads.reduce((total, { moved }) => total + moved, 0),
  };
}

function sharesBy(
  workloads: readonly Found[],
  keyOf: (workload: Found) => string,
  compare: (a: string, b: string) => number,
): Readonly<Record<string, Share>> {
  const groups = Array.from(Map.groupBy(workloads, keyOf), ([key, some]) => [key, shareOf(some)] as const);
  return Object.fromEntries(groups.sort(([a], [b]) => compare(a, b)));
}

/** The label changes only to a revision that is installed: without an injector, new pods have no sidecar. */
function remedyOf(
  because: Straggler['because'],
  { namespace, to }: Remaining,
  { name, inventory, selections = [], namespaceLabels }: ClusterState,
): string {
  if (because !== 'namespace-label') return unreachedHint(because);
  if (!inventory.revisions.has(to)) return overridingLabelHint;
  const before = namespaceLabels?.get(namespace) ?? {};
  const selecting = losingNamespace(selections, { before, after: { ...withoutOverriding(before), [revisionKey]: to } });
  if (selecting.length > 0) return reselectHint(selecting);
  return `${relabelCommand(namespace, to, namespaceLabels?.get(namespace))}${name === '' ? '' : ` --context ${name}`}`;
}

/** The longest time from an edit until all pods of a cluster have moved. */
function longestMs({
  cluster,
  workloads,
}: {
  readonly cluster: ClusterState;
  readonly workloads: readonly Found[];
}): number {
  const { inventory, fleet } = cluster;
  const behind = workloads.filter(({ pods, moved }) => moved < pods);
  const moving = behind.flatMap(({ bucket, remaining }) => remaining.from.map((revision) => ({ bucket, revision })));
  const names = new Set(behind.map(({ remaining }) => remaining.namespace));
  return completionBound(fleet, moving, longestDrainMs(inventory, names)).totalMs;
}
