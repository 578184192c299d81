// The record of a replacement on the old pod, and the merge patches that write it.
import * as z from 'zod';
import type { Pod } from '../../sidecar/handover/index.ts';
import { parseObject, textAt } from '../../std/json.ts';
import { replacedKey } from '../../workload/index.ts';
import { countOthers, createdMs, type Observed, podsOf } from './observed.ts';

export const hashKey = 'pod-template-hash';

/** Names become parts of request paths. */
const objectName = z.string().regex(/^[a-z0-9][a-z0-9.-]{0,252}$/);

const schema = z.object({
  /** Of the pod. A record that came from a template or from another pod cannot have it. */
  uid: z.string(),
  deployment: objectName,
  replicaSet: objectName,
  hash: z.string().regex(/^[a-z0-9]{1,63}$/),
  to: z.string().max(63),
  since: z.string(),
  /** The ReplicaSet's newest pods at the beginning, which were created in the same second. Earlier versions did not write it. */
  newest: z.object({ createdMs: z.number(), names: z.array(z.string()) }).optional(),
  /** How many other pods were available at the beginning. */
  others: z.number(),
  /** Set for a hold or a rollback, so that a later call uses the same checks. */
  isRescue: z.boolean().optional(),
  /** Why the label was restored. */
  undone: z
    .enum([
      'not-ready',
      'never-ready',
      'others',
      'not-released',
      'not-evicted',
      'no-proxy',
      'other-proxy',
      'defect',
      'changed',
    ])
    .optional(),
  /** What the proxy of a new pod lacked. */
  defect: z.string().optional(),
});

export type Replacement = Readonly<z.infer<typeof schema>>;
export type UndoReason = NonNullable<Replacement['undone']>;

/** Undefined if the pod has no record, or one that the mover cannot have written. */
export function replacementOf({ metadata }: Pod): Replacement | undefined {
  const { data } = schema.safeParse(parseObject(metadata.annotations?.[replacedKey] ?? ''));
  return data?.uid === metadata.uid && metadata.generateName === `${data?.replicaSet}-` ? data : undefined;
}

/** The revision that the pod's successor should get. The record is not verified. */
export function plannedRevision({ annotations }: Pick<Pod['metadata'], 'annotations'>): string | undefined {
  return textAt(parseObject(annotations?.[replacedKey] ?? '') ?? {}, 'to');
}

/** Argo CD takes a pod without an owner, but with the label of an application, for an object that is no longer in Git. */
export const notPruned = {
  'argocd.argoproj.io/sync-options': 'Prune=false',
  'argocd.argoproj.io/compare-options': 'IgnoreExtraneous',
} as const;

/** Takes the pod out of its ReplicaSet and records that, atomically. `since` is in RFC 3339. */
export function releasePatch(
  { pod, set, replicas }: Observed,
  intent: Pick<Replacement, 'to' | 'since' | 'isRescue'>,
): object {
  return patchOf(
    pod,
    { [hashKey]: null },
    {
      uid: pod.metadata.uid ?? '',
      deployment: replicas.deployment.metadata.name,
      replicaSet: set.metadata.name,
      hash: pod.metadata.labels?.[hashKey] ?? '',
      others: countOthers(pod, replicas),
      newest: newestOf(podsOf(set, replicas)),
      ...intent,
    },
    changeOptions(pod, (own, added) => [added, ...own]),
  );
}

function newestOf(pods: readonly Pod[]): Replacement['newest'] {
  const newestMs = pods.reduce((newest, each) => Math.max(newest, createdMs(each)), 0);
  const names = pods.filter((each) => createdMs(each) === newestMs).map(({ metadata }) => metadata.name);
  return { createdMs: newestMs, names };
}

/** Argo CD's annotations are lists with commas, and a pod may have its own items. */
function changeOptions(pod: Pod, change: (items: readonly string[], added: string) => readonly string[]): object {
  const changed = Object.entries(notPruned).map(([key, added]) => {
    const items = change(pod.metadata.annotations?.[key]?.split(',') ?? [], added);
    return [key, items.length === 0 ? null : items.join()] as const;
  });
  return Object.fromEntries(changed);
}

/** The record stays, because the ReplicaSet may be deleted before it has adopted the pod. */
export function restorePatch(pod: Pod, record: Replacement, undone: UndoReason): object {
  return patchOf(pod, { [hashKey]: record.hash }, { ...record, undone });
}

/** Also removes what `releasePatch` has added for Argo CD. */
export function removeRecordPatch(pod: Pod): object {
  if (replacementOf(pod) === undefined) return patchOf(pod, {});
  const options = changeOptions(pod, (items, added) => (items[0] === added ? items.slice(1) : items));
  return patchOf(pod, {}, undefined, options);
}

/** The API server rejects it with 409 if the pod has changed since it was read. */
function patchOf({ metadata: { resourceVersion } }: Pod, labels: object, record?: Replacement, more = {}): object {
  const annotations = { ...more, [replacedKey]: record === undefined ? null : JSON.stringify(record) };
  return { metadata: { resourceVersion, labels, annotations } };
}

/** Whether `replacementOf` would accept the record of this pod. A ReplicaSet may also adopt pods that it has not created. */
export function isRecordable({ pod: { metadata }, set }: Observed): boolean {
  return (
    metadata.generateName === `${set.metadata.name}-` && schema.shape.hash.safeParse(metadata.labels?.[hashKey]).success
  );
}
