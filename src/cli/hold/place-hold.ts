// Writes a hold and checks that it takes effect. An owner cannot read webhook configurations or Krispr's rules, so the
// checks create pods by dry run.
import { namesInjector } from '../../core/admission/injectors/index.ts';
import { activeHolds, describeHold, type Hold, releaseCommand } from '../../core/rollout/hold/index.ts';
import { localConfigKey } from '../../core/rollout/mutate/index.ts';
import { UsageError } from '../../core/std/errors.ts';
import { objectAt, textsAt } from '../../core/std/json.ts';
import {
  overridingLabel,
  relabelHint,
  requestedByNamespace,
  revisionKey,
  revisionName,
  unserved,
} from '../../core/workload/index.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { holdConfigMapsOf } from '../shared/cluster-objects.ts';
import { dryRunPod } from '../shared/dry-run-pod.ts';
import { readSilentRevisions } from '../shared/silent-revisions.ts';
import { deleteHold, send, writeHold } from './write-hold.ts';

interface Clock {
  readonly nowMs: number;
  readonly sleep: (ms: number) => Promise<void>;
}

/**
 * Returns a warning if the hold is stored, but new pods may not follow it.
 * @throws UsageError if it cannot take effect; a new hold is then not left in the cluster
 */
export async function placeHold(cluster: ApiServer, hold: Hold, clock: Clock): Promise<string | undefined> {
  const { namespace, revision } = hold;
  const stored = await holdConfigMapsOf(cluster, namespace);
  const active = activeHolds(stored, clock.nowMs).get(namespace);
  // Otherwise a misspelt revision would end a hold that works.
  if (active !== undefined && active.revision !== revision)
    throw new UsageError(describeHold(active), { hint: `end that hold first: ${releaseCommand(namespace)}` });
  await checkInjection(cluster, hold);
  if ((await readSilentRevisions(cluster, revision)).silent.includes(revision))
    throw notRunning(revision, 'its control plane has no ready pod');
  await writeHold(cluster, hold, { stored: stored[0], isActive: active !== undefined }, clock.sleep);
  const pod = await waitForEffect(cluster, hold, clock);
  if (pod.kind === 'rejected') return `the hold is not checked, because a dry-run pod was rejected: ${pod.message}`;
  if (pod.injected === revision) return undefined;
  if (pod.label === unserved)
    return `new pods do not follow the hold: Krispr is not installed, does not answer, or skips this namespace. Deploy the workloads with the label ${revisionKey}=${revision}`;
  if (await isServed(cluster, hold))
    return `new pods do not follow the hold yet: Krispr is in policy mode and its controller does not work, or ${revision} is retired. Ask the operators of the mesh to run \`fairway doctor\`. The mover follows the hold, unless ${revision} is retired`;
  if (active === undefined) await deleteHold(cluster, namespace);
  throw new UsageError(`Krispr does not accept the hold: ${revision} is a revision tag, or no injector serves it`, {
    hint: 'check the name; if it is right, ask the operators of the mesh to run `fairway doctor`',
  });
}

/** Rejects what is known before the write. If Krispr replaces the label, that says nothing about the revision yet. */
async function checkInjection(cluster: ApiServer, { namespace, revision }: Hold): Promise<void> {
  const pod = await tryPod(cluster, namespace, revision);
  if (pod.kind === 'created' && pod.injected === revision) return;
  const object = await send(cluster, { method: 'GET', path: `/api/v1/namespaces/${namespace}` });
  const labels = textsAt(objectAt(object, 'metadata'), 'labels');
  const { label, value } = overridingLabel(labels) ?? {};
  const requested = requestedByNamespace(labels);
  if (label !== undefined && requested !== revision)
    throw new UsageError(`a hold cannot take effect: the label ${label}=${value} of namespace ${namespace} wins`, {
      hint:
        requested === undefined
          ? 'new pods of this namespace get no sidecar, so it needs no hold'
          : `ask an administrator to check that ${revision} is installed, and to ${relabelHint(namespace, revision, labels)}`,
    });
  if (pod.kind === 'rejected' || pod.label !== revision) return await requireInjector(cluster, { namespace, revision });
  if (pod.injected !== undefined)
    throw new UsageError(`${revision} is a revision tag, which can move`, { hint: `use --revision ${pod.injected}` });
  throw new UsageError(`no injector serves revision ${revision} in namespace ${namespace}`, {
    hint: 'check the name, or ask the operators of the mesh which revisions are installed',
  });
}

type Target = Pick<Hold, 'namespace' | 'revision'>;

/** Throws if the cluster rejects pods because of the revision: its injector rejects them, or pods of the present revision pass. */
async function requireInjector(cluster: ApiServer, target: Target): Promise<void> {
  // A single rejection can be a time-out.
  if ((await tryWithoutKrispr(cluster, target)).kind !== 'rejected') return;
  const pod = await tryWithoutKrispr(cluster, target);
  if (pod.kind !== 'rejected') return;
  const present = await tryPod(cluster, target.namespace, unserved);
  if (namesInjector(pod.message) || (present.kind === 'created' && present.injected !== undefined))
    throw notRunning(target.revision, pod.message);
}

function notRunning(revision: string, because: string): UsageError {
  return new UsageError(`with a hold on ${revision}, no new pod could start: ${because}`, {
    hint: `ask the operators of the mesh why pods of ${revision} cannot start`,
  });
}

/** Krispr skips a pod with this annotation, so its label reaches the injectors. */
function tryWithoutKrispr(cluster: ApiServer, { namespace, revision }: Target) {
  return dryRunPod(cluster, namespace, { [revisionKey]: revision }, { [localConfigKey]: 'true' });
}

async function isServed(cluster: ApiServer, { namespace, revision }: Target): Promise<boolean> {
  const pod = await tryWithoutKrispr(cluster, { namespace, revision });
  return pod.kind === 'created' && pod.injected !== undefined && revisionName(pod.injected) === revision;
}

const pauseMs = 250;
const maxWaitMs = 10_000;

/** Returns the first pod that follows the hold, or the last one that was tried. */
async function waitForEffect(cluster: ApiServer, { namespace, revision }: Hold, { sleep }: Clock) {
  for (let waitedMs = 0, nextMs = pauseMs; ; waitedMs += nextMs, nextMs += pauseMs) {
    const pod = await tryPod(cluster, namespace, unserved);
    // The first pod can still reach the injector that the hold leaves, which may be down.
    if (pod.kind === 'rejected' ? waitedMs > 0 : pod.injected === revision || waitedMs >= maxWaitMs) return pod;
    await sleep(nextMs);
  }
}

export async function tryPod(cluster: ApiServer, namespace: string, label: string) {
  const pod = await dryRunPod(cluster, namespace, { [revisionKey]: label });
  return pod.kind === 'rejected' || pod.injected === undefined ? pod : { ...pod, injected: revisionName(pod.injected) };
}
