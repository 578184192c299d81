// Reads the workloads of one namespace. Its pods show the present and the next sidecars, because its owner may not read the control planes.

import { readNamespaceLabels, readTaggedRevision } from '../../../apps/mover/new-pod.ts';
import type { WorkloadFacts } from '../../../core/admission/injectors/index.ts';
import {
  hasNativeSidecar,
  injectedRevision,
  isNativeByDefault,
  type Labels,
  nativeSidecarKey,
  podOwnerKey,
  proxyRevision,
  requestedByNamespace,
  revisionKey,
  revisionName,
  templatesKey,
  versionOfRevision,
} from '../../../core/workload/index.ts';
import type { ApiServer } from '../../../ports/cluster.ts';
import { replicaSetsOf } from '../cluster-objects.ts';
import { dryRunPod, pastKrispr } from '../dry-run-pod.ts';
import { list, metadataOnly, type Named, noneIfForbidden } from '../list-objects.ts';
import { customInjectionOfPod, podsPath } from '../pods.ts';
import { readWorkloads, workloadFacts } from '../workloads.ts';

export type Target = Readonly<Record<'namespace' | 'revision', string>>;

export interface SeenSidecar {
  readonly revision: string;
  readonly isNative?: boolean | undefined;
  readonly isDryRun?: true;
  readonly workload?: string;
  readonly customInjection?: ReturnType<typeof customInjectionOfPod>;
}

export interface Facts extends Target {
  readonly labels: Labels;
  readonly sidecars: readonly SeenSidecar[];
  readonly workloads: readonly WorkloadFacts[];
}

export async function readFacts(cluster: ApiServer, { namespace, revision: label }: Target): Promise<Facts> {
  const labels = (await readNamespaceLabels(cluster, namespace)) ?? {};
  const [revision, requested] = [(await readTaggedRevision(cluster, label)) ?? label, requestedByNamespace(labels)];
  const objects = await readWorkloads(
    cluster,
    [],
    await replicaSetsOf(cluster, namespace).catch(noneIfForbidden),
    namespace,
  );
  const workloads = objects.map((each) => workloadFacts(each)).filter(({ isOutside }) => isOutside !== true);
  const ofPods = await readSidecars(cluster, { namespace, revision }, requested);
  // Most of the time a CronJob has no pod that shows its revision. If that is unknown, native sidecars are assumed.
  const cronJobs = requested === undefined ? workloads.filter(({ key }) => key.includes('/CronJob/')) : [];
  const unknown = ofPods.every(({ isDryRun }) => isDryRun) ? [{ revision: '', isNative: true }] : [];
  const ofCronJobs = cronJobs.flatMap((each) => (each.revision === undefined ? unknown : { revision: each.revision }));
  return { namespace, revision, labels, workloads, sidecars: [...ofPods, ...ofCronJobs] };
}

/**
 * The sidecar of a dry-run pod if that is needed, then those of the running and completed pods.
 * @param requested the revision or tag that the label of the namespace names
 */
async function readSidecars(
  cluster: ApiServer,
  { namespace, revision }: Target,
  requested: string | undefined,
): Promise<readonly SeenSidecar[]> {
  const present = (await list(cluster, podsPath('status.phase!=Failed', namespace), metadataOnly, sidecarOf)).flat();
  // In a rollback, the injector of the old label may hang.
  if (requested !== revision && present.some((each) => each.revision === requested && each.isNative !== undefined))
    return present;
  const pod = await dryRunPod(cluster, namespace, { [revisionKey]: revision }, pastKrispr);
  if (pod.kind !== 'created' || pod.injected === undefined) return present;
  return [{ revision: revisionName(pod.injected), isNative: pod.isClassic !== true, isDryRun: true }, ...present];
}

/** A gateway, or a pod that has chosen its kind, does not show the kind of its revision. */
function sidecarOf(pod: unknown): readonly SeenSidecar[] {
  const { metadata } = pod as Named;
  const { annotations = {} } = metadata;
  const revision = injectedRevision({ annotations });
  if (revision === undefined) return [];
  const isUsual = !(nativeSidecarKey in annotations) && /\bsidecar\b/.test(annotations[templatesKey] ?? 'sidecar');
  const isNative = isUsual ? hasNativeSidecar({ annotations }) : undefined;
  const user = {
    workload: podOwnerKey(metadata),
    customInjection: customInjectionOfPod({ metadata }),
  };
  // A pod that has moved in place has two revisions.
  const running = revisionName(proxyRevision(metadata) ?? revision);
  return [
    { ...user, revision: revisionName(revision), isNative },
    { ...user, revision: running },
  ];
}

/**
 * By revision: whether its sidecars are native. Pods decide, then the settings of the control planes, then the default of the version.
 * That default counts only if some pod has the default of its version too.
 */
export function kindsOf(
  sidecars: readonly SeenSidecar[],
  ofSettings: ReadonlyMap<string, boolean> | undefined,
): ReadonlyMap<string, boolean> {
  const isUsual = sidecars.some((each) => each.isNative === isNativeByDefault(versionOfRevision(each.revision)));
  const entries = Array.from(
    Map.groupBy(sidecars, ({ revision }) => revision),
    ([revision, some]) => {
      const version = versionOfRevision(revision);
      const usual = isUsual && version !== undefined ? isNativeByDefault(version) : undefined;
      const isNative = some.find((each) => each.isNative !== undefined)?.isNative ?? ofSettings?.get(revision) ?? usual;
      return isNative === undefined ? [] : [[revision, isNative] as const];
    },
  );
  return new Map(entries.flat());
}
