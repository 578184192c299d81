// Tries by dry run whether namespaces accept the sidecar of their next revision. The label of a namespace chooses its injector, so
// the sidecar is injected in another namespace, and then sent to this one as part of the pod.
import type { Problem } from '../../core/std/errors.ts';
import { listNames } from '../../core/std/list-names.ts';
import { admitHint, type Labels, limitRangeFailure, revisionKey } from '../../core/workload/index.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { dryRunSidecar, dryRunWith, enforcesPodSecurity, podSecurityLevel, type Sidecar } from './dry-run-pod.ts';
import { inBatches } from './in-batches.ts';
import { freeNamespaces } from './template-rejections.ts';

/** The revisions of a namespace's pods; not tags. */
export type RevisionChange = Readonly<Record<'namespace' | 'from' | 'to', string>>;
type Namespaces = readonly { readonly name: string; readonly labels: Labels }[];

export interface SidecarRejections {
  /** The namespaces that accept their present sidecar, but not the next one. */
  readonly namespaces: readonly string[];
  /** Errors for these, and a warning for namespaces with Pod Security that could not be tried. */
  readonly problems: readonly Problem[];
}

const code = 'sidecar-rejected';
const mostNamespaces = 4;
/** Other errors prove nothing, because the pod is not a real one. */
const ownFailure = new RegExp(`violates PodSecurity|must specify |${limitRangeFailure.source}`);

/** @param all the namespaces of the cluster */
export async function readSidecarRejections(
  cluster: ApiServer,
  changes: readonly RevisionChange[],
  all: Namespaces,
): Promise<SidecarRejections> {
  const sidecarOf = sidecarReader(cluster, all);
  const open = new Map(
    changes.filter(({ from, to }) => from !== to).map((each) => [`${each.namespace} ${each.to}`, each]),
  );
  const restricted = new Set(
    all.filter(({ labels }) => podSecurityLevel(labels) === 'restricted').map(({ name }) => name),
  );
  const results = await inBatches([...open.values()], async (change) => ({
    ...change,
    ...(await tryChange(comparer(cluster, change, sidecarOf), restricted.has(change.namespace))),
  }));
  const rejecting = results.filter(({ cause }) => cause !== undefined);
  const errors = rejecting.map(({ namespace, to, cause = '' }) => rejection(namespace, to, cause));
  const untried = new Set(results.filter(({ isUntried }) => isUntried).map(({ namespace }) => namespace));
  const warnings = untriedWarning(all.filter(({ name }) => untried.has(name)));
  return { namespaces: rejecting.map(({ namespace }) => namespace), problems: [...errors, ...warnings] };
}

interface Result {
  /** Why only the next sidecar is rejected. */
  readonly cause?: string;
  readonly isUntried?: boolean;
}

/** Tries both sidecars in this variant of a pod. Undefined if the namespace rejects both. */
type Compare = (variant: (sidecar: Sidecar) => Sidecar) => Promise<Result | undefined>;

async function tryChange(compare: Compare, isRestricted: boolean): Promise<Result> {
  for (const sized of [(sidecar: Sidecar) => sidecar, withoutResources]) {
    const result = await compare(sized);
    if (result === undefined) continue;
    if (!isRestricted || result.isUntried !== false) return result;
    // Many workloads have their seccomp profile on the container. They then depend on that of the sidecar.
    return (await compare((sidecar) => ({ ...sized(sidecar), securityContext: {} }))) ?? result;
  }
  return { isUntried: true };
}

/** The present sidecar is read only if the next one is rejected, because in a rollback its injector may hang. */
function comparer(cluster: ApiServer, { namespace, from, to }: RevisionChange, sidecarOf: ReadSidecar): Compare {
  return async (variant) => {
    const after = await sidecarOf(to);
    if (after === undefined) return { isUntried: true };
    const cause = await dryRunWith(cluster, namespace, variant(after));
    if (cause === undefined || !ownFailure.test(cause)) return { isUntried: cause !== undefined };
    const before = await sidecarOf(from);
    if (before === undefined) return { isUntried: true };
    return (await dryRunWith(cluster, namespace, variant(before))) === undefined ? { cause } : undefined;
  };
}

/** If a LimitRange rejects both sidecars, the workloads set the size of their proxy by annotation. Pod Security may still reject one. */
function withoutResources({ initContainers, containers }: Sidecar): Sidecar {
  const strip = (list: Sidecar['containers']) => list.map((each) => ({ ...each, resources: {} }));
  return { initContainers: strip(initContainers), containers: strip(containers) };
}

type ReadSidecar = (revision: string) => Promise<Sidecar | undefined>;

/** The function makes its dry runs once for each revision. */
function sidecarReader(cluster: ApiServer, all: Namespaces): ReadSidecar {
  const known = new Map<string, Promise<Sidecar | undefined>>();
  const read = async (revision: string): Promise<Sidecar | undefined> => {
    const labelled = all.filter(({ labels }) => labels[revisionKey] === revision).map(({ name }) => name);
    for (const namespace of [...freeNamespaces(all).slice(0, mostNamespaces), ...labelled.slice(0, 1)]) {
      const sidecar = await dryRunSidecar(cluster, namespace, revision);
      if (sidecar !== undefined) return sidecar;
    }
    return undefined;
  };
  return (revision) => {
    const sidecar = known.get(revision) ?? read(revision);
    known.set(revision, sidecar);
    return sidecar;
  };
}

function rejection(namespace: string, to: string, cause: string): Problem {
  const message = `the namespace rejects pods with the sidecar of ${to}: ${cause}`;
  return { code, severity: 'error', path: namespace, message, hint: admitHint(to) };
}

/** For those of the namespaces that have Pod Security. */
export function untriedWarning(untried: Namespaces): readonly Problem[] {
  const namespaces = untried.filter(({ labels }) => enforcesPodSecurity(labels));
  if (namespaces.length === 0) return [];
  const message = `it is not known whether Pod Security in ${listNames(namespaces.map(({ name }) => name))} accepts the next sidecar, because no dry run was possible`;
  const hint =
    'run the command against the cluster, with the right to create pods there, and in a namespace without a revision label and Pod Security';
  return [{ code, severity: 'warning', message, hint }];
}
