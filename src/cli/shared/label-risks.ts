// What another label of a namespace does to its new pods, for `move` and `hold`. Krispr does not protect these pods.
import { ignoreRefusal, readNamespaceLabels, readTaggedRevision } from '../../apps/mover/new-pod.ts';
import type { Problem } from '../../core/std/errors.ts';
import {
  hasNativeSidecar,
  injectedRevision,
  isNativeByDefault,
  nativeSidecarKey,
  requestedByNamespace,
  revisionName,
  templatesKey,
  versionOfRevision,
} from '../../core/workload/index.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { namespacesOf } from './cluster-objects.ts';
import { dryRunPod, enforcesPodSecurity, pastKrispr } from './dry-run-pod.ts';
import { readSidecarKinds } from './istiods.ts';
import { list, metadataOnly, type Named, noneIfForbidden } from './list-objects.ts';
import { readNamespaceKindProblems } from './namespace-kinds.ts';
import { podsPath } from './pods.ts';
import { readSidecarRejections } from './sidecar-rejections.ts';

export type Target = Readonly<Record<'namespace' | 'revision', string>>;

interface Sidecar {
  readonly revision: string;
  readonly isNative: boolean | undefined;
}

/** Reads the lists of the whole cluster only once. */
export class LabelRisks {
  readonly #cluster: ApiServer;
  #kinds: Promise<ReadonlyMap<string, boolean> | undefined> | undefined;
  #namespaces: ReturnType<typeof namespacesOf> | undefined;

  constructor(cluster: ApiServer) {
    this.#cluster = cluster;
  }

  /** Warnings, before or after the label has changed. What cannot be read is skipped, because a rollback must go on. */
  async of(target: Target): Promise<readonly Problem[]> {
    const found = (await this.#read(target).catch(ignoreRefusal)) ?? [];
    return found.map((each) => ({ ...each, severity: 'warning' }));
  }

  async #read({ namespace, revision: label }: Target): Promise<readonly Problem[]> {
    const cluster = this.#cluster;
    const labels = await readNamespaceLabels(cluster, namespace);
    if (labels !== undefined && requestedByNamespace(labels) === undefined) return [];
    const revision = (await readTaggedRevision(cluster, label)) ?? label;
    const sidecars = await readSidecars(cluster, { namespace, revision }, requestedByNamespace(labels ?? {}));
    const old = sidecars.filter((each) => each.revision !== revision);
    if (old[0] === undefined) return [];
    const isNative =
      sidecars.find((each) => each.revision === revision)?.isNative ?? (await this.#guess(revision, old));
    const changesKind = isNative !== undefined && old.some((each) => each.isNative === !isNative);
    const all = await (this.#namespaces ??= namespacesOf(cluster).catch(noneIfForbidden));
    const known = all.length > 0 ? all : [{ name: namespace, labels: labels ?? {} }];
    const change = { namespace, from: old[0].revision, to: revision };
    const { problems } = await readSidecarRejections(cluster, [change], known);
    return [
      ...(changesKind ? await readNamespaceKindProblems(cluster, namespace, { revision, isNative }) : []),
      // A problem without a path is a check that was not possible, which is usual with few rights.
      ...problems.filter(({ path }) => path !== undefined || enforcesPodSecurity(labels ?? {})),
    ];
  }

  /** Without the right to read the control planes, it assumes the version's default, but only if an old sidecar has its default too. */
  async #guess(revision: string, old: readonly Sidecar[]): Promise<boolean | undefined> {
    const kinds = await (this.#kinds ??= readSidecarKinds(this.#cluster, undefined, true).catch(ignoreRefusal));
    const version = versionOfRevision(revision);
    const isUsual =
      version !== undefined &&
      old.some((each) => each.isNative === isNativeByDefault(versionOfRevision(each.revision)));
    return kinds?.get(revision) ?? (isUsual ? isNativeByDefault(version) : undefined);
  }
}

/** The sidecar of a dry-run pod if that is needed, then those of the running and completed pods. */
async function readSidecars(
  cluster: ApiServer,
  { namespace, revision }: Target,
  requested: string | undefined,
): Promise<readonly Sidecar[]> {
  const present = (await list(cluster, podsPath('status.phase!=Failed', namespace), metadataOnly, sidecarOf)).flat();
  // In a rollback, the injector of the old label may hang.
  if (requested !== revision && present.some((each) => each.revision === requested && each.isNative !== undefined))
    return present;
  const pod = await dryRunPod(cluster, namespace, {}, pastKrispr);
  if (pod.kind !== 'created' || pod.injected === undefined) return present;
  return [{ revision: revisionName(pod.injected), isNative: pod.isClassic !== true }, ...present];
}

/** A gateway, or a pod that has chosen its kind, does not show the kind of its revision. */
function sidecarOf(pod: unknown): readonly Sidecar[] {
  const { annotations = {} } = (pod as Named).metadata;
  const revision = injectedRevision({ annotations });
  const isUsual = !(nativeSidecarKey in annotations || templatesKey in annotations);
  return revision === undefined
    ? []
    : [{ revision: revisionName(revision), isNative: isUsual ? hasNativeSidecar({ annotations }) : undefined }];
}
