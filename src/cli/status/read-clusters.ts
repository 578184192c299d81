// Reads clusters, each with its own rules, for `fairway status` and `fairway revision`.

import type { ClusterState } from '../../core/progress/index.ts';
import { UsageError } from '../../core/std/errors.ts';
import { listNames } from '../../core/std/list-names.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { chooseCluster } from '../shared/choose-cluster.ts';
import { type ClustersFlags, readClusters } from '../shared/clusters.ts';
import type { Io } from '../shared/io.ts';
import { writeLine, writeProblems } from '../shared/print.ts';
import { loadRolloutFiles, type RolloutFiles } from '../shared/rollout-files.ts';
import { readInventory } from '../snapshot/read-cluster.ts';
import { type FindLost, readLostFinder } from '../snapshot/selecting.ts';
import { readHoldsAndMover } from './read-mover.ts';

export interface StatesFlags extends ClustersFlags {
  readonly config: string;
  readonly cluster?: string;
}

export interface ClusterStates {
  readonly shared: RolloutFiles;
  readonly clusters: readonly StateWithPaths[];
  /** The contexts of clusters that did not answer. */
  readonly unreachable: readonly string[];
  /** The clusters of fairway.yml that no context and no `--cluster` has named. */
  readonly unasked: readonly string[];
}

type StateWithPaths = ClusterState & Pick<RolloutFiles, 'paths'>;

interface Extras {
  readonly readMore?: (cluster: ApiServer, state: ClusterState) => Promise<Partial<ClusterState>>;
  /** Whether workloads get `lostWith`, for which all Services and policies are read. */
  readonly findsLost?: boolean;
}

export async function readClusterStates(flags: StatesFlags, io: Io, extras: Extras = {}): Promise<ClusterStates> {
  checkClusterFlag(flags);
  // The ConfigMap of a cluster with its own file has no rollouts.yml.
  const shared = await loadRolloutFiles(flags, io);
  const unreachable: string[] = [];
  const unasked = new Set(shared.fleet.clusters?.keys());
  const readState = async (cluster: ApiServer, name: string): Promise<StateWithPaths> => {
    if (flags.manifests !== undefined) await (await import('../shared/object-cluster.ts')).requirePods(cluster);
    const rules = await rulesOf(name, { shared, flags, unasked }, io);
    const findLost = extras.findsLost === true ? await readFinder(cluster, rules, name, io) : undefined;
    const inventory = await readInventory(cluster, { ...rules.fleet, findLost });
    const moving = await readHoldsAndMover(cluster, io.nowMs(), (message) => warn(name, message, io));
    const state = { ...rules, name, inventory, ...moving };
    return { ...state, ...(await extras.readMore?.(cluster, state)) };
  };
  const states = await readClusters(flags, io, readState, (name, { message }) => {
    unreachable.push(name);
    unasked.delete(name);
    warn(name, message, io);
  });
  writeProblems(shared.warnings, io);
  const clusters = [...states.values()];
  if (unreachable.length === 0) requireMesh(clusters);
  return { shared, clusters, unreachable, unasked: [...unasked] };
}

/** In the wrong cluster, every upgrade would be finished and every revision unused. */
function requireMesh(clusters: readonly ClusterState[]): void {
  const hasMesh = ({ inventory: { revisions, workloads, machines = [] } }: ClusterState): boolean =>
    revisions.size > 0 ||
    machines.length > 0 ||
    workloads.some(({ running, revision }) => (running ?? revision) !== undefined);
  if (!clusters.some(hasMesh))
    throw new UsageError('the cluster has no injector, and no workload with a proxy', {
      hint: 'choose another cluster with --context',
    });
}

/** A message if fairway.yml has clusters that were not asked. */
export function unreadClusters({ unasked }: ClusterStates): string | undefined {
  return unasked.length === 0 ? undefined : `fairway.yml lists ${listNames(unasked)}, which the command did not read`;
}

export const unreadHint =
  'use --all-contexts and name each context after its cluster (for a single cluster, use --cluster)';

function readFinder(cluster: ApiServer, { rollouts, fleet }: RolloutFiles, name: string, io: Io): Promise<FindLost> {
  const planned = [...rollouts.buckets, rollouts.defaultBucket].flatMap(({ shares }) => [...shares.keys()]);
  return readLostFinder(cluster, fleet, (message) => warn(name, message, io), planned);
}

function warn(context: string, message: string, io: Io): void {
  writeLine(io.stderr, `warning: ${context === '' ? '' : `${context}: `}${message}`);
}

interface Choice {
  readonly shared: RolloutFiles;
  readonly flags: StatesFlags;
  /** `rulesOf` removes the chosen cluster from it. */
  readonly unasked: Set<string>;
}

/** A cluster may have rules of its own in fairway.yml. */
async function rulesOf(context: string, { shared, flags, unasked }: Choice, io: Io): Promise<RolloutFiles> {
  const { cluster, problems } = await chooseCluster({ ...flags, context }, shared.fleet, io);
  writeProblems(problems, io);
  if (cluster === undefined) return shared;
  unasked.delete(cluster);
  return await loadRolloutFiles({ config: flags.config, cluster }, io);
}

function checkClusterFlag({ cluster, allContexts, context = '' }: StatesFlags): void {
  if (cluster !== undefined && (allContexts === true || context.includes(',')))
    throw new UsageError('--cluster works with only one context', {
      hint: 'name one with --context, or omit --cluster',
    });
}
