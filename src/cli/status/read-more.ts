// Reads what `fairway status` needs besides the workloads of a cluster: what selects them, and what would reject their next pods.
import {
  injectedByFairway,
  injectorsOf,
  krisprsOf,
  remoteFindings,
  type Snapshot,
} from '../../core/admission/injectors/index.ts';
import { rulesFrom } from '../../core/admission/review/index.ts';
import { type ClusterState, inCluster } from '../../core/progress/index.ts';
import { proxyVersions } from '../../core/rollout/fleet/index.ts';
import { workloadKey } from '../../core/rollout/inventory/index.ts';
import { type Problem } from '../../core/std/errors.ts';
import { type ManualGateway, selectableLabels } from '../../core/workload/index.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { configurationsOf, isPolicyBound, namespacesOf } from '../shared/cluster-objects.ts';
import { readFailingProxies } from '../shared/failing-proxies.ts';
import type { Io } from '../shared/io.ts';
import { readIstiodImages, readSidecarKinds } from '../shared/istiods.ts';
import { readLabelUsers, readManualGateways } from '../shared/label-users.ts';
import { noneIfForbidden, unknownIfForbidden } from '../shared/list-objects.ts';
import { writeProblems } from '../shared/print.ts';
import { readSilentRevisions } from '../shared/silent-revisions.ts';
import { readStaleRules } from '../shared/stale-rules.ts';
import { type StatesFlags } from './read-clusters.ts';
import { readRisks } from './read-risks.ts';

export async function readMore(cluster: ApiServer, state: ClusterState, flags: StatesFlags, io: Io) {
  const known = { namespaces: await namespacesOf(cluster), configurations: await configurationsOf(cluster) };
  // Files have no endpoints.
  const planes = flags.manifests === undefined ? await readSilentRevisions(cluster) : { silent: [], problems: [] };
  const more = { ...(await readSelections(cluster, { ...state, ...known }, flags)), silent: planes.silent };
  // Errors become warnings, because the exit code describes only the progress.
  const stale = (await readStaleRules(cluster, known, rulesFrom({ lock: undefined, ...state }))).map(asWarning);
  writeProblems(
    inCluster(state, [
      ...stale,
      ...planes.problems,
      ...unlistedProblems(more.failingProxies, state),
      ...remoteFindings(known.configurations),
    ]),
    io,
  );
  const { problems, ...rejected } = await readRisks(cluster, { ...state, ...more }, flags.manifests !== undefined);
  writeProblems(inCluster(state, problems), io);
  return { ...more, ...rejected };
}

/** The problems that the table cannot show, because it lists only workloads with a running proxy. A failed Job has none. */
function unlistedProblems(problems: readonly Problem[], { inventory }: ClusterState): readonly Problem[] {
  const keys = new Set(inventory.workloads.filter(({ running }) => running !== undefined).map(workloadKey));
  return problems.filter(({ path = '' }) => !keys.has(path));
}

const asWarning = (problem: Problem): Problem => ({ ...problem, severity: 'warning' });

async function readSelections(
  cluster: ApiServer,
  { fleet, inventory, namespaces, configurations }: ClusterState & Pick<Snapshot, 'namespaces' | 'configurations'>,
  { manifests }: StatesFlags,
) {
  const hasKeptProxies = inventory.workloads.some(({ kindDependences }) => kindDependences?.includes('injected'));
  const users = await readLabelUsers(cluster, namespaces);
  const namespaceLabels = new Map(namespaces.map((each) => [each.name, selectableLabels(each)]));
  return {
    ...users,
    manualGateways: await withGatewaysOfWorkloads(cluster, users.manualGateways, inventory),
    failingProxies: await readFailingProxies(cluster),
    images: await readIstiodImages(cluster),
    sidecarKinds: await readSidecarKinds(cluster, proxyVersions(fleet).versionOf, hasKeptProxies),
    ownInjectors: injectedByFairway(injectorsOf(configurations)),
    namespaceLabels,
    krispr: manifests === undefined ? await readKrispr(cluster, configurations) : undefined,
  };
}

/** @param known Gateways that were read for the labels of namespaces */
async function withGatewaysOfWorkloads(
  cluster: ApiServer,
  known: readonly ManualGateway[],
  { workloads }: ClusterState['inventory'],
): Promise<readonly ManualGateway[]> {
  const isNeeded = known.length === 0 && workloads.some(({ isGateway }) => isGateway === true);
  return isNeeded ? await readManualGateways(cluster).catch(noneIfForbidden) : known;
}

/** Undefined if the account may not look for Krispr's policy. */
async function readKrispr(
  cluster: ApiServer,
  configurations: Snapshot['configurations'],
): Promise<ClusterState['krispr']> {
  if (krisprsOf(configurations).length > 0) return 'webhook';
  return await isPolicyBound(cluster).then((isBound) => (isBound ? 'policy' : 'none'), unknownIfForbidden);
}
