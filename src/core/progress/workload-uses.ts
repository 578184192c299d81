// The workloads that still use a revision, each with its most urgent reason.
import { releaseCommand } from '../rollout/hold/index.ts';
import { type InventoryWorkload, resolveTag, workloadKey } from '../rollout/inventory/index.ts';
import { unreachedHint } from '../rollout/reach/index.ts';
import { pluralize } from '../std/pluralize.ts';
import { adoptHint, revisionKey } from '../workload/index.ts';
import { type ClusterState, effectiveHolds, istiodServices, resolverOf } from './cluster-state.ts';
import { isFailure } from './mover-state.ts';
import { replaceHint } from './replace-hint.ts';

interface Reason {
  readonly how: string;
  readonly remedy: string;
}

/** A revision, and what the rules say about the namespace of a workload. */
interface Situation {
  readonly revision: string;
  readonly isHeld: boolean;
  /** The template names the revision, and `fairway mutate` would leave it unchanged. */
  readonly isSkipped: boolean;
  /** The mover has failed to move the workload. */
  readonly hasFailed: boolean;
}

const byMutate = 'deploy it with `fairway mutate`';
const forJob = 'let it finish or delete it, because the template of a Job cannot change';
const byHand = `change the label ${revisionKey} of its template yourself, because rollouts.yml does not apply to its namespace`;

export function workloadUses(revision: string, cluster: ClusterState): readonly (Reason & { readonly by: string })[] {
  const [holds, resolve] = [effectiveHolds(cluster), resolverOf(cluster)];
  const services = istiodServices(revision, cluster);
  const failed = failedWorkloads(cluster, resolve);
  // `default` can be the tag of another revision.
  const tagged = resolveTag(revision, cluster.inventory.revisions);
  return cluster.inventory.workloads.flatMap((written) => {
    const workload = written.revision === revision ? { ...written, revision: tagged } : written;
    const isHeld = holds.get(workload.namespace)?.revision === revision;
    const isSkipped = workload.revision === revision && resolve(workload.namespace).kind === 'outside';
    const use =
      workloadUse(workload, { revision, isHeld, isSkipped, hasFailed: failed.has(workloadKey(workload)) }) ??
      lastJobUse(workload, revision, cluster) ??
      addressUse(workload, services);
    return use === undefined ? [] : [{ by: workloadKey(workload), ...use }];
  });
}

/** Those that the mover could not move to the revision that rollouts.yml names now, by `workloadKey`. */
function failedWorkloads(
  { mover, inventory }: ClusterState,
  resolve: ReturnType<typeof resolverOf>,
): ReadonlySet<string> {
  const failures = mover?.stops.filter(isFailure).filter(({ namespace, to }) => {
    const assignment = resolve(namespace);
    return assignment.kind === 'assigned' && resolveTag(assignment.revision, inventory.revisions) === to;
  });
  return new Set(failures?.map(workloadKey));
}

/** Running pods first, because they fail at once without their control plane. */
function workloadUse(workload: InventoryWorkload, situation: Situation) {
  const ofPods = runningUse(workload, situation) ?? templateUse(workload, situation);
  return ofPods ?? installationUse(situation.revision, workload) ?? unfinishedUse(workload);
}

function runningUse(workload: InventoryWorkload, situation: Situation): Reason | undefined {
  const { revision, isSkipped } = situation;
  const { running = {}, renewing = {} } = workload;
  const pods = countOf(running, revision);
  if (pods > 0) return { how: pluralize(pods, 'running pod'), remedy: remedyFor(workload, situation) };
  const moved = countOf(renewing, revision);
  if (moved === 0) return undefined;
  const redeploy = isSkipped ? byHand : `${byMutate}, because new pods still request this revision`;
  return {
    how: `${pluralize(moved, 'moved pod')} with certificates from it`,
    remedy: workload.revision === revision ? redeploy : replaceHint(workload),
  };
}

/** `constructor` is a valid name of a revision. */
function countOf(counts: Readonly<Record<string, number>>, revision: string): number {
  return Object.hasOwn(counts, revision) ? (counts[revision] ?? 0) : 0;
}

function templateUse(workload: InventoryWorkload, situation: Situation): Reason | undefined {
  const { revision, isSkipped } = situation;
  const { outsideMesh } = workload;
  if (workload.templateProxy === revision)
    return {
      how: 'its template contains the proxy',
      remedy: outsideMesh
        ? remedyFor(workload, situation)
        : 'inject it again with another revision, and replace all its pods',
    };
  if (workload.hasAmbientProxy === true && workload.revision === revision)
    return { how: 'new pods request it', remedy: `change or remove the label ${revisionKey} of its template` };
  if (outsideMesh) return undefined;
  const redeploy = isSkipped ? byHand : byMutate;
  if (workload.revision === revision)
    return { how: 'new pods request it', remedy: workload.kind === 'Job' ? forJob : redeploy };
  return workload.injected === revision
    ? { how: 'new pods get it from a namespace label or a tag', remedy: adoptHint }
    : undefined;
}

/** Without a label that an injector serves, Krispr chooses the revision. For rejected pods, it falls back to an older revision. */
function lastJobUse(workload: InventoryWorkload, revision: string, { lastJobs }: ClusterState): Reason | undefined {
  const { injected, outsideMesh } = workload;
  if (injected !== undefined || outsideMesh || lastJobs?.get(workloadKey(workload)) !== revision) return undefined;
  const remedy =
    'wait for its next Job; if that gets this revision too, read its Events. To skip this check, delete its old Jobs';
  return { how: 'its last completed Job ran with it', remedy };
}

function addressUse({ namedServices }: InventoryWorkload, services: readonly string[]): Reason | undefined {
  const service = namedServices?.find((each) => services.includes(each));
  if (service === undefined) return undefined;
  const remedy = 'remove the discoveryAddress or CA_ADDR from its annotations, and replace its pods';
  return { how: `an annotation of its pods names ${service}`, remedy };
}

function installationUse(revision: string, workload: InventoryWorkload): Reason | undefined {
  if (workload.installedWith !== revision) return undefined;
  return { how: '`istioctl uninstall` deletes it with the revision', remedy: unreachedHint('own-proxy') };
}

/** A pod does not record which revision it leaves, so this applies to every revision. */
function unfinishedUse({ namespace, unfinishedMoves = 0 }: InventoryWorkload): Reason | undefined {
  if (unfinishedMoves === 0) return undefined;
  return {
    how: `${pluralize(unfinishedMoves, 'pod')} with an unfinished move may use it`,
    remedy: `wait for the mover, repeat \`fairway move\` in ${namespace}, or replace the pods unless their roll-out is stuck`,
  };
}

/** Nothing injects the proxies of gateways and of ztunnel, so new pods have the same revision. */
function remedyFor(workload: InventoryWorkload, { revision, isHeld, isSkipped, hasFailed }: Situation): string {
  const { namespace, kind, outsideMesh, injected } = workload;
  if (kind === 'Gateway') return unreachedHint('gateway');
  if (outsideMesh) return unreachedHint('own-proxy');
  if (isHeld) return `wait for the end of the hold, or ask its owner to run: ${releaseCommand(namespace)}`;
  if (hasFailed) return 'its move has failed, and new pods may have the same defect: see `fairway status`';
  if (isSkipped && injected === revision) return byHand;
  // New pods may get the same revision again.
  return `fairway move -n ${namespace}, or ${injected === revision ? byMutate : 'replace the pods'}; moved pods may still get certificates from it`;
}
