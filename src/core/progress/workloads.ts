// The workloads of a cluster that have running proxies, each compared with the revision of its namespace.
import {
  type Activity,
  type ClusterInventory,
  countMachines,
  type InventoryWorkload,
  labelledRevision,
  machineGroups,
  resolveTag,
  withOwners,
  workloadKey,
} from '../rollout/inventory/index.ts';
import { isLowerVersion, movementOf, stuckAmong, tagTest } from '../rollout/plan/index.ts';
import type { Unreached } from '../rollout/reach/index.ts';
import { type ClusterState, resolverOf } from './cluster-state.ts';
import type { Remaining } from './schema.ts';

export interface Counted {
  readonly kind: string;
  readonly bucket: string;
  readonly isMachines: boolean;
  readonly isGateway?: true | undefined;
  /** A move of one of its pods has begun. */
  readonly isMoving: boolean;
  /** `fairway move` has not finished one of its pods. */
  readonly hasUnfinishedCall?: true | undefined;
  /** The mover has left one of its pods on a bridge. */
  readonly isBridged?: true | undefined;
  /** Its pods or machines, moved or not. */
  readonly size: number;
  readonly remaining: Remaining;
  /** The revision of its new pods, unless Krispr relabels them. */
  readonly injected: string | undefined;
  /** Why it does not move without the mover. */
  readonly stuck: Unreached | undefined;
  readonly direction: 'back' | 'forward';
  readonly activity: Activity;
}

/** Workloads whose namespace has no revision are left out. */
export function countWorkloads(cluster: ClusterState): readonly Counted[] {
  const { name, inventory, rollouts, fleet } = cluster;
  const resolve = resolverOf(cluster);
  const movement = movementOf(resolve, fleet, inventory, tagTest([{ rollouts, fleet }], inventory));
  const isCounted = countTest(inventory);
  const count = (workloads: readonly InventoryWorkload[], isMachines: boolean): readonly Counted[] =>
    withOwners({ ...inventory, workloads }, fleet.ownerLabel).workloads.flatMap((workload) => {
      const { namespace, kind, running = {}, injected, hasUnfinishedCall, isBridged, isGateway } = workload;
      const assignment = resolve(namespace);
      if (assignment.kind !== 'assigned') return [];
      const [bucket, to] = [assignment.bucket, resolveTag(assignment.revision, inventory.revisions)];
      if (!isCounted(workload, to)) return [];
      const stuck = isMachines ? undefined : stuckAmong([workload], movement)[0]?.because;
      const activity = inventory.activity?.get(workloadKey(workload)) ?? {};
      const remaining = remainingOf({ ...workload, ...(stuck && { stuck }) }, to, name);
      const direction = remaining.from.every((each) => isLowerVersion(to, each, fleet)) ? 'back' : 'forward';
      const size = sum(Object.entries(running));
      const moves = { isMoving: workload.moving !== undefined, hasUnfinishedCall, isBridged };
      return { kind, bucket, isMachines, isGateway, ...moves, size, remaining, injected, stuck, direction, activity };
    });
  return [...count(withKeptProxies(cluster), false), ...count(machineWorkloads(inventory), true)];
}

/** An istiod with native sidecars keeps the classic proxy of a template, but writes its own revision into the pod's annotation. */
function withKeptProxies({ inventory, sidecarKinds, ownInjectors = [] }: ClusterState): readonly InventoryWorkload[] {
  return inventory.workloads.map((workload) => {
    const { kindDependences, templateProxy, injected = '', running = {} } = workload;
    const { [injected]: kept, ...others } = running;
    const isKept =
      kindDependences?.includes('injected') && sidecarKinds?.get(injected) === true && templateProxy !== injected;
    if (!isKept || ownInjectors.includes(injected) || templateProxy === undefined || kept === undefined)
      return workload;
    return {
      ...workload,
      running: { ...others, [templateProxy]: kept + (others[templateProxy] ?? 0) },
      stuck: 'own-proxy',
    };
  });
}

/** A workload without running proxies counts only if the label of its namespace gives its next pods another revision. */
function countTest({ namespaces, revisions }: ClusterInventory): (workload: InventoryWorkload, to: string) => boolean {
  const labelled = new Set(
    namespaces.filter((each) => labelledRevision(each, revisions) !== undefined).map(({ name }) => name),
  );
  return ({ namespace, running, injected }, to) =>
    running !== undefined || (labelled.has(namespace) && (injected ?? to) !== to);
}

export function isBehind({ remaining }: Counted): boolean {
  return remaining.pods > 0;
}

export function isBack({ direction }: Counted): boolean {
  return direction === 'back';
}

/** Machines whose revision is unknown are left out, because they would never count as moved. */
function machineWorkloads({ machines }: ClusterInventory): readonly InventoryWorkload[] {
  return machineGroups(machines?.filter(({ revision }) => revision !== undefined)).map((group) => {
    const { namespace = '', workload = '' } = group[0] ?? {};
    const [kind = '', ...name] = workload.split('/');
    const byRevision = Map.groupBy(group, ({ revision = '' }) => revision);
    const running = Object.fromEntries(Array.from(byRevision, ([revision, some]) => [revision, countMachines(some)]));
    return { namespace, kind, name: name.join('/'), running, pods: 0, outsideMesh: false };
  });
}

function remainingOf(workload: InventoryWorkload, to: string, cluster: string): Remaining {
  const { namespace, kind, name, owner, running = {}, moving = {}, renewing = {} } = workload;
  const others = Object.entries(running).filter(([revision]) => revision !== to);
  const arriving = sum(Object.entries(moving).filter(([revision]) => revision === to));
  const from = Object.keys(arriving > 0 ? { ...running, ...renewing } : running).filter((revision) => revision !== to);
  const place = cluster === '' ? {} : { cluster };
  const identity = { ...place, namespace, kind, name, ...(owner === undefined || owner === '' ? {} : { owner }) };
  if (workload.stuck === 'pinned-image')
    return { ...identity, from: Object.keys(running), to, pods: sum(Object.entries(running)) };
  return { ...identity, from, to, pods: sum(others) + arriving };
}

function sum(running: readonly (readonly [string, number])[]): number {
  return running.reduce((total, [, pods]) => total + pods, 0);
}
