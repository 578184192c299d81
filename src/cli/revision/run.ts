// Shows what still uses a revision.
import {
  automaticRevision,
  injectedByFairway,
  injectorsOf,
  ownDefaultRevision,
} from '../../core/admission/injectors/index.ts';
import { type ClusterState, type Use, usesOf } from '../../core/progress/index.ts';
import { resolveTag } from '../../core/rollout/inventory/index.ts';
import { TransientError, UsageError } from '../../core/std/errors.ts';
import { pluralize } from '../../core/std/pluralize.ts';
import { defaultRevision, revisionKey } from '../../core/workload/index.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { configurationsOf, validatingConfigurationsOf } from '../shared/cluster-objects.ts';
import type { Io } from '../shared/io.ts';
import { readLastJobProxies } from '../shared/last-jobs.ts';
import { findGaps } from '../shared/object-cluster.ts';
import { printData, table, writeLine, writeProblems } from '../shared/print.ts';
import { findRolloutFiles, type RolloutFiles, readerOf } from '../shared/rollout-files.ts';
import { type Access, type RuleFlags, withAccess, withRules } from '../shared/with-access.ts';
import {
  type ClusterStates,
  readClusterStates,
  type StatesFlags,
  unreadClusters,
  unreadHint,
} from '../status/read-clusters.ts';
import { readCaServices } from './ca-services.ts';
import { readDeployedRevisions } from './deployed-revisions.ts';
import { readGatewayObjects } from './gateway-objects.ts';
import { readReleaseTags } from './release-tags.ts';

export interface CheckFlags extends StatesFlags {
  readonly output: 'table' | 'json' | 'yaml';
}

export async function runCheck(revision: string, flags: CheckFlags, io: Io): Promise<void> {
  const states = await readUsers(flags, io);
  const unread = unreadClusters(states);
  if (unread !== undefined) writeLine(io.stderr, `warning: ${unread}; ${unreadHint}`);
  if ((await reportUses(revision, states, flags, io)) || flags.output !== 'table') return;
  writeLine(
    io.stdout,
    flags.manifests === undefined
      ? `Nothing uses ${revision} in ${pluralize(states.clusters.length, 'cluster')}: it can be removed${unread === undefined ? '' : ' there'}.`
      : `None of these objects uses ${revision}: it can be removed if they are the whole cluster.`,
  );
}

/**
 * Prints what uses the revision, and returns whether anything does.
 * @throws TransientError if nothing is found, but a cluster or some of its objects could not be read
 */
export async function reportUses(
  revision: string,
  {
    clusters,
    unreachable,
    unasked,
  }: Pick<ClusterStates, 'unreachable' | 'unasked'> & { readonly clusters: readonly ClusterState[] },
  flags: Pick<CheckFlags, 'output' | 'kubeconfig' | 'config' | 'cluster'>,
  io: Io,
): Promise<boolean> {
  const { output, config } = flags;
  rejectTag(revision, clusters);
  // A check of some clusters says nothing about the rules of the others.
  const shared = unasked.length === 0 ? await readShared(config, io) : [];
  const uses = usesOf(revision, clusters, io.nowMs(), shared).map((use) => useWithAccess(use, flags));
  if (uses.length === 0 && unreachable.length === 0 && !clusters.some((each) => hasRevision(each, revision)))
    throw new UsageError(`no cluster has a revision ${revision}`, { hint: '`fairway snapshot` lists the revisions' });
  if (output !== 'table') await printData(io, output, { revision, uses, unreachable });
  else if (uses.length > 0) io.stdout.write(table(rowsOf(uses), io.columns));
  if (uses.length > 0) io.exitCode = 1;
  else requireAllKnown(revision, clusters, unreachable);
  return uses.length > 0;
}

function requireAllKnown(revision: string, clusters: readonly ClusterState[], unreachable: readonly string[]): void {
  if (unreachable.length > 0)
    throw new TransientError(`it is not known whether ${unreachable.join(', ')} still needs ${revision}`, {
      hint: 'run the command again when all clusters answer',
    });
  if (clusters.some(({ holds }) => holds === undefined))
    throw new TransientError(`it is not known whether a hold names ${revision}`, {
      hint: 'use an account that can list the ConfigMaps fairway-hold of all namespaces',
    });
  if (clusters.some(({ gatewayObjects }) => gatewayObjects === undefined))
    throw new TransientError(
      `it is not known whether \`istioctl uninstall\` deletes objects of gateways with ${revision}`,
      {
        hint: 'use an account that can list Services, ServiceAccounts, Roles and RoleBindings of all namespaces',
      },
    );
  if (clusters.some(({ caServices }) => caServices === undefined))
    throw new TransientError(`it is not known whether another revision gets its certificates from ${revision}`, {
      hint: 'use an account that can list the ConfigMaps in the namespaces of the control planes',
    });
}

/** `default` can be both a tag and a revision. */
function rejectTag(name: string, clusters: readonly ClusterState[]): void {
  const revision = clusters.map(({ inventory }) => resolveTag(name, inventory.revisions)).find((each) => each !== name);
  if (revision === undefined || name === defaultRevision) return;
  throw new UsageError(`${name} is a revision tag for ${revision}, not a revision`, {
    hint: `name the revision, or list the users of the tag: kubectl get namespaces,pods -A -l ${revisionKey}=${name}`,
  });
}

function useWithAccess(use: Use, flags: Access & RuleFlags): Use {
  return {
    ...use,
    remedy: withAccess(withRules(use.remedy, flags), { kubeconfig: flags.kubeconfig, context: use.cluster }),
  };
}

function hasRevision({ inventory, fleet, webhooks = [] }: ClusterState, revision: string): boolean {
  if (inventory.revisions.has(revision) || fleet.revisions?.has(revision) === true) return true;
  // istioctl switches the injector of the revision `default` off when it moves the tag `default`.
  return webhooks.some(({ service }) => service === (revision === 'default' ? 'istiod' : `istiod-${revision}`));
}

/** Commands without `--cluster` follow rollouts.yml, also if each cluster has a file of its own. The ConfigMap of such a cluster lacks it. */
async function readShared(config: CheckFlags['config'], io: Io): Promise<readonly RolloutFiles[]> {
  const found = await findRolloutFiles({ config }, readerOf({ config }, io));
  return found.kind === 'found' ? [found.value] : [];
}

/** The clusters, with everything that can use a revision. */
export async function readUsers(flags: StatesFlags, io: Io): Promise<ClusterStates> {
  const readMore = async (cluster: ApiServer) => {
    if (flags.manifests !== undefined) writeProblems(await findGaps(cluster), io);
    const [releaseTags, gatewayObjects] = await Promise.all([readReleaseTags(cluster), readGatewayObjects(cluster)]);
    const caServices = await readCaServices(cluster);
    const lastJobs = new Map((await readLastJobProxies(cluster)).map(({ workload, revision }) => [workload, revision]));
    return { ...(await readWebhooks(cluster)), releaseTags, gatewayObjects, lastJobs, caServices };
  };
  return await readClusterStates(flags, io, { readMore });
}

async function readWebhooks(cluster: ApiServer): Promise<Partial<ClusterState>> {
  const [mutating, validating] = await Promise.all([configurationsOf(cluster), validatingConfigurationsOf(cluster)]);
  const calls = [...mutating, ...validating].flatMap(({ metadata, webhooks = [] }) =>
    webhooks.flatMap(({ clientConfig }) => {
      const { name: service, namespace = '' } = clientConfig?.service ?? {};
      return service === undefined ? [] : { configuration: metadata.name, service, namespace };
    }),
  );
  const injectors = injectorsOf(mutating);
  return {
    webhooks: calls,
    configurations: mutating.map(({ metadata }) => metadata),
    ownInjectors: injectedByFairway(injectors),
    ownDefault: ownDefaultRevision(mutating),
    automatic: automaticRevision(injectors),
    deployedRevisions: await readDeployedRevisions(cluster, mutating),
  };
}

function rowsOf(uses: readonly Use[]): readonly (readonly string[])[] {
  const rows = uses.map(({ cluster, by, how, remedy }) => [
    cluster === undefined ? by : `${cluster}: ${by}`,
    how,
    remedy,
  ]);
  return [['USED BY', 'HOW', 'WHAT TO DO'], ...rows];
}
