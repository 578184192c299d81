// Tries by dry run whether namespaces accept the sidecar of their next revision. The label of a namespace chooses its injector, so
// the sidecar is injected in another namespace, and then sent to this one as part of the pod.
import { namesInjector } from '../../../core/admission/injectors/index.ts';
import type { Problem } from '../../../core/std/errors.ts';
import { asObject, valueAt } from '../../../core/std/json.ts';
import { listNames } from '../../../core/std/list-names.ts';
import { admitHint, injectionStatusKey } from '../../../core/workload/index.ts';
import type { ApiServer } from '../../../ports/cluster.ts';
import { dryRunWith, type Sidecar } from '../dry-run-pod.ts';
import { list, noneIfForbidden } from '../list-objects.ts';
import { mapConcurrently } from '../map-concurrently.ts';
import { enforcesPodSecurity, podSecurityLevel } from '../pod-security.ts';
import { readGrowth } from './sidecar-growth.ts';
import { isInjectorFailure, missingRight, passingFailure, type RevisionChange, type Trials } from './trials.ts';

export interface SidecarRejections {
  /** The namespaces that accept their present sidecar but not the next one, or whose next injector works for no pod. */
  readonly namespaces: readonly string[];
  /** Errors for these, and warnings for namespaces that could not be tried or whose pods would outgrow a limit. */
  readonly problems: readonly Problem[];
}

const code = 'sidecar-rejected';

export async function readSidecarRejections(
  cluster: ApiServer,
  changes: readonly RevisionChange[],
  { sidecarOf, labels }: Trials,
): Promise<SidecarRejections> {
  const open = new Map(changes.map((each) => [`${each.namespace} ${each.to}`, each]));
  const results = await mapConcurrently([...open.values()], async (change) => {
    const attempt = (pod: Partial<Sidecar>) => tryChange(cluster, change, sidecarOf, pod);
    const isRestricted = podSecurityLevel(labels.get(change.namespace) ?? {}) === 'restricted';
    const need = isRestricted ? await needsOwnProfile(cluster, change.namespace) : 'no';
    return { ...change, ...(await tryProfiles(attempt, need)), sidecar: await sidecarOf(change.to) };
  });
  const rejecting = results.filter(({ cause }) => cause !== undefined);
  return {
    namespaces: rejecting.map(({ namespace }) => namespace),
    problems: await problemsOf(cluster, results, labels),
  };
}

/** Checks only quotas and LimitRanges, for namespaces that already have the revision `to`. */
export async function readLaterGrowth(
  cluster: ApiServer,
  changes: readonly RevisionChange[],
  { sidecarOf, labels }: Trials,
) {
  const tried = changes.map(async (each) => ({ ...each, sidecar: await sidecarOf(each.to) }));
  return await problemsOf(cluster, await Promise.all(tried), labels);
}

type Tried = RevisionChange & Result & { readonly sidecar: Awaited<ReturnType<Trials['sidecarOf']>> };

async function problemsOf(
  cluster: ApiServer,
  results: readonly Tried[],
  labels: Trials['labels'],
): Promise<readonly Problem[]> {
  const errors = results.flatMap(({ namespace, to, cause }) =>
    cause === undefined ? [] : rejection(namespace, to, cause),
  );
  const others = results.flatMap(({ namespace, to, cause, sidecar }) =>
    cause === undefined && typeof sidecar === 'object' ? { namespace, to, sidecar, labels: labels.get(namespace) } : [],
  );
  return [...errors, ...warningsOf(results, labels), ...(await readGrowth(cluster, others))];
}

type Need = 'yes' | 'no' | 'maybe';

async function tryProfiles(attempt: (pod: Partial<Sidecar>) => Promise<Result>, need: Need): Promise<Result> {
  const first = await attempt(need === 'no' ? {} : { securityContext: {} });
  // If the present sidecar has no seccomp profile of its own either, the workloads have one.
  return need === 'maybe' && first.isUntried === true ? await attempt({}) : first;
}

function warningsOf(results: readonly (RevisionChange & Result)[], labels: Trials['labels']): readonly Problem[] {
  const refused = results.filter(({ refusal }) => refusal !== undefined && !missingRight.test(refusal));
  const untried = new Set(results.filter(({ isUntried }) => isUntried).map(({ namespace }) => namespace));
  for (const { namespace } of refused) untried.delete(namespace);
  const strict = [...untried].filter((name) => enforcesPodSecurity(labels.get(name) ?? {})).sort();
  return [...untriedWarning(strict), ...refusedWarning(refused)];
}

/** Empty if the namespace accepts the next sidecar. */
interface Result {
  /** Why only the next sidecar is rejected. */
  readonly cause?: string;
  readonly isUntried?: boolean;
  /** Why the dry run was rejected, if it is untried for that reason. */
  readonly refusal?: string | undefined;
}

/** The present sidecar is read only if the next one is rejected, because in a rollback its injector may hang. */
async function tryChange(
  cluster: ApiServer,
  { namespace, from, to }: RevisionChange,
  sidecarOf: Trials['sidecarOf'],
  pod: Partial<Sidecar>,
): Promise<Result> {
  const after = await sidecarOf(to);
  if (typeof after === 'string' && isInjectorFailure(after)) return { cause: after };
  if (typeof after !== 'object') return { isUntried: true, refusal: after };
  let cause: string | undefined;
  for (const sized of [(sidecar: Sidecar) => sidecar, withoutResources]) {
    cause = await dryRunWith(cluster, namespace, { ...sized(after), ...pod });
    if (cause === undefined) return {};
    const before = passingFailure.test(cause) || missingRight.test(cause) ? undefined : await sidecarOf(from);
    if (typeof before !== 'object') break;
    if ((await dryRunWith(cluster, namespace, { ...sized(before), ...pod })) === undefined) return { cause };
  }
  return { isUntried: true, refusal: cause };
}

/**
 * Whether a pod with a proxy lacks a seccomp profile for the whole pod. With `restricted`, its sidecar then needs its own.
 * `maybe`: no such pod runs now, as in a namespace with only CronJobs.
 */
async function needsOwnProfile(cluster: ApiServer, namespace: string): Promise<Need> {
  const hasProfile = (pod: unknown): readonly boolean[] =>
    valueAt(asObject(pod), ['metadata', 'annotations', injectionStatusKey]) === undefined
      ? []
      : [valueAt(asObject(pod), ['spec', 'securityContext', 'seccompProfile']) !== undefined];
  const pods = await list(cluster, `/api/v1/namespaces/${namespace}/pods`, undefined, hasProfile).catch(
    noneIfForbidden,
  );
  if (pods.flat().length === 0) return 'maybe';
  return pods.flat().includes(false) ? 'yes' : 'no';
}

/** If a LimitRange rejects both sidecars, the workloads set the size of their proxy by annotation. Pod Security may still reject one. */
function withoutResources({ initContainers, containers, ...rest }: Sidecar): Sidecar {
  const strip = (all: Sidecar['containers']) => all.map((each) => ({ ...each, resources: {} }));
  return { ...rest, initContainers: strip(initContainers), containers: strip(containers) };
}

function rejection(namespace: string, to: string, cause: string): Problem {
  const [message, hint] = namesInjector(cause)
    ? [`no pod gets the sidecar of ${to}: ${cause}`, `first repair the injector of ${to}`]
    : [`the namespace rejects pods with the sidecar of ${to}: ${cause}`, admitHint(to)];
  return { code, severity: 'error', path: namespace, message, hint };
}

function refusedWarning(refused: readonly (RevisionChange & Result)[]): readonly Problem[] {
  if (refused[0] === undefined) return [];
  const names = listNames([...new Set(refused.map(({ namespace }) => namespace))]);
  const message = `it is not known whether pods with the next sidecar can start in ${names}, because the dry run was rejected: ${refused[0].refusal}`;
  return [
    { code, severity: 'warning', message, hint: 'change one namespace first, and check that its new pods start' },
  ];
}

function untriedWarning(namespaces: readonly string[]): readonly Problem[] {
  if (namespaces.length === 0) return [];
  const message = `it is not known whether Pod Security in ${listNames(namespaces)} accepts the next sidecar, because no dry run has shown it`;
  const hint =
    'run the command against the cluster, with the right to create pods there, and in a namespace without a revision label and Pod Security';
  return [{ code, severity: 'warning', message, hint }];
}
