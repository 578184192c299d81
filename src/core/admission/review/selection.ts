// What selects a new pod by its revision label, and would lose the pod with another label. An owner would then create pods without end, and a
// Service would lose its endpoints. `../install/policy.ts` has these rules as expressions, except `lacksSidecar` and those for copies that are behind.
import { cutText } from '../../std/cut-text.ts';
import { asObject, textAt } from '../../std/json.ts';
import { type Labels, nameWithoutHash, revisionKey, serviceMatch, textMap } from '../../workload/index.ts';
import type { OwnerFacts } from './deploy-age.ts';
import type { OwnerRecord, OwnerReference } from './owner.ts';

/** A Service whose selector contains the revision label. */
export interface SelectingService {
  readonly namespace: string;
  readonly name: string;
  readonly selector: Labels;
}

/** The objects of a cluster whose selectors contain the revision label. */
export interface Selectors {
  readonly owners: () => Iterable<OwnerRecord>;
  readonly servicesIn: (namespace: string) => Iterable<SelectingService>;
  /** Whether the cache has the workload of a new ReplicaSet. `key` is one of `selectingKeys`. */
  readonly hasWorkload?: (key: string) => boolean;
  /** Whether Services that were created at this time can be missing, because their copy is behind. */
  readonly mayLackServices?: (createdMs: number) => boolean;
  /** The custom kinds whose objects have been listed, as group/Kind. The server may lack the rights for others of fairway.yml. */
  readonly kinds?: () => readonly string[];
}

export interface SelectedPod {
  readonly namespace: string;
  /** The pod's label `istio.io/rev`; undefined if it is missing or empty. */
  readonly label: string | undefined;
  /** All its labels. */
  readonly labels?: Labels;
  readonly owners: () => OwnerFacts;
}

export interface Selection {
  /** `unread`: Krispr does not read the selector of this owner. `uncached`: it has not read it yet. */
  readonly kind: 'selects' | 'unread' | 'uncached';
  /** Undefined: a Service that is not known yet. */
  readonly by?: { readonly kind: string; readonly name: string };
}

/**
 * Undefined if neither an owner nor a Service depends on the label.
 * @param lacksSidecar whether the pod would get no sidecar with its label. A Service then counts only if it is certain to select the pod
 */
export function selectionOf(
  pod: SelectedPod,
  selectors: Selectors | undefined,
  lacksSidecar = false,
): Selection | undefined {
  const { namespace, labels = {} } = pod;
  const selecting = pod.owners().chain.find(({ selectsRevision }) => selectsRevision === true);
  if (selecting !== undefined) return { kind: 'selects', by: selecting };
  // No selector requires a label that the pod does not have.
  if (pod.label === undefined) return undefined;
  for (const { name, selector } of selectors?.servicesIn(namespace) ?? []) {
    const match = serviceMatch(selector, labels);
    if (match === 'certain' || (match === 'possible' && !lacksSidecar))
      return { kind: 'selects', by: { kind: 'Service', name } };
  }
  // A Service is usually created together with its workload.
  const createdMs = pod.owners().chain.at(-1)?.createdMs ?? Number.POSITIVE_INFINITY;
  return (
    unknownSelection(pod, selectors) ?? (selectors?.mayLackServices?.(createdMs) ? { kind: 'uncached' } : undefined)
  );
}

/** Undefined if the selector of the pod's owner is known. */
function unknownSelection(pod: SelectedPod, selectors: Selectors | undefined): Selection | undefined {
  const [{ labels = {} }, { chain, end }] = [pod, pod.owners()];
  const owner = chain[0] ?? (end.kind === 'top' ? undefined : end.reference);
  if (owner === undefined) return undefined;
  if (owner.group === 'batch') return hasGeneratedSelector(owner, labels) ? undefined : { kind: 'unread', by: owner };
  // Only the metadata of a Deployment's ReplicaSets is watched.
  const lacksDeployment = chain.length === 1 && end.kind === 'missing' && end.reference.kind === 'Deployment';
  if (chain.length > 0) return lacksDeployment ? { kind: 'uncached', by: end.reference } : undefined;
  const isBuiltIn = owner.group === 'apps' || owner.group === '';
  if (!isBuiltIn && selectors?.kinds?.().includes(`${owner.group}/${owner.kind}`) !== true)
    return { kind: 'unread', by: owner };
  // The other built-in kinds, such as Node and Pod, have no selector.
  return end.kind === 'missing' ? uncachedSelection(pod, owner, selectors) : undefined;
}

/** Only the metadata of Jobs is watched. Unless a Job has `manualSelector`, it selects by its uid. No Job of a CronJob has that field. */
function hasGeneratedSelector(job: OwnerReference & Pick<OwnerRecord, 'controller'>, labels: Labels): boolean {
  return job.controller?.kind === 'CronJob' || jobUidKeys.some((key) => labels[key] === job.uid);
}

export const jobUidKeys: readonly string[] = ['batch.kubernetes.io/controller-uid', 'controller-uid'];

/** The first pods of a roll-out can arrive before their ReplicaSet. Its name shows the workload, which is older. */
function uncachedSelection(
  { namespace, labels = {} }: SelectedPod,
  owner: OwnerReference,
  selectors: Selectors | undefined,
): Selection | undefined {
  const name = nameWithoutHash(owner.name, labels);
  if (owner.kind !== 'ReplicaSet' || name === undefined) return { kind: 'uncached', by: owner };
  const key = `${namespace}/ReplicaSet/${name}`;
  for (const record of selectors?.owners() ?? [])
    if (record.namespace === namespace && selectingKeys(record).includes(key)) return { kind: 'selects', by: owner };
  // The workload can be missing too, and would lose pods for as long as the watches are slow or hang.
  return selectors?.hasWorkload?.(key) === false ? { kind: 'uncached', by: owner } : undefined;
}

/**
 * "namespace/Kind/name" as in a pod's owner reference. The name of a workload's ReplicaSet is without its hash, so
 * that the key exists before the next ReplicaSet. A custom kind may own its pods directly or through ReplicaSets, so
 * that it has both keys.
 */
export function selectingKeys({
  namespace,
  kind,
  name,
  controller,
}: Pick<OwnerRecord, 'namespace' | 'kind' | 'name' | 'controller'>): readonly string[] {
  const own = `${namespace}/${kind}/${name}`;
  if (kind === 'ReplicaSet' && controller !== undefined) return [own, ...replicaSetKeys(namespace, controller.name)];
  return ownsPods.has(kind) ? [own] : [own, ...replicaSetKeys(namespace, name)];
}

/** Kubernetes shortens a longer name, so that `NAME-HASH` has at most 253 characters. A hash has up to 10. */
const longestKeptName = 242;

function replicaSetKeys(namespace: string, name: string): readonly string[] {
  const count = Math.max(0, name.length - longestKeptName) + 1;
  return Array.from({ length: count }, (_, cut) => `${namespace}/ReplicaSet/${cutText(name, name.length - cut)}`);
}

const ownsPods: ReadonlySet<string> = new Set(['ReplicaSet', 'StatefulSet', 'DaemonSet', 'ReplicationController']);

/** Undefined if the selector of this Service does not contain the revision label. */
export function selectingService(object: unknown): SelectingService | undefined {
  const { metadata, spec } = asObject(object);
  const selector = textMap(asObject(spec)['selector']);
  if (selector[revisionKey] === undefined) return undefined;
  const [namespace = '', name = ''] = ['namespace', 'name'].map((key) => textAt(asObject(metadata), key));
  return { namespace, name, selector };
}
