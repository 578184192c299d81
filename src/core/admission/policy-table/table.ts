// The table of a cluster: Krispr's decisions about new pods as if every workload were old, in a form that an expression
// of the API server can look up. Namespaces whose pods Krispr never changes have no entry.

import { type Holds, wantedRevision } from '../../rollout/hold/index.ts';
import { membershipOf } from '../../workload/index.ts';
import { isServed, type OwnerRecord, type Rules, type Served } from '../review/index.ts';

/**
 * Maps, because an expression finds a key of a map in one step but searches a list. If only the keys matter, the values
 * are "".
 */
export interface PolicyTable {
  /** The current revision of each namespace, if an injector serves it. */
  readonly revisions: Readonly<Record<string, string>>;
  /** Namespaces in which pods without the label get it too. */
  readonly unlabelled: Readonly<Record<string, string>>;
  /** Namespaces whose revision is that of a hold. It also replaces revision tags. */
  readonly held: Readonly<Record<string, string>>;
  /** Revision tags. Pods keep such a label. */
  readonly tags: Readonly<Record<string, string>>;
  /**
   * Owners that select their pods by the revision label, with the keys of `selectingKeys`. Another label would separate
   * their pods from them.
   */
  readonly selecting: Readonly<Record<string, string>>;
}

export interface ClusterFacts {
  readonly rules: Rules;
  readonly served: Served;
  readonly holds?: Holds;
  /** Labels by namespace. */
  readonly namespaces: Iterable<readonly [name: string, labels: Readonly<Record<string, string>>]>;
  readonly selecting: Iterable<OwnerRecord>;
}

export function policyTable({ rules, served, holds, namespaces, selecting }: ClusterFacts): PolicyTable {
  const revisions = new Map<string, string>();
  const [unlabelled, held] = [new Map<string, string>(), new Map<string, string>()];
  const selectingOwners = new Map<string, string>();
  for (const [name, labels] of namespaces) {
    const wanted = wantedRevision(name, { rules, holds, served: served.revisions });
    if (wanted === undefined || membershipOf({ namespace: { name, labels } }).kind === 'out') continue;
    if (!isServed(wanted.revision, { rules, served })) continue;
    revisions.set(name, wanted.revision);
    if (wanted.hold !== undefined) held.set(name, '');
    const isPlainPodOut = membershipOf({ pod: { labels: {} }, namespace: { name, labels } }).kind === 'out';
    if (rules.unlabelled(name) === 'label' && !isPlainPodOut) unlabelled.set(name, '');
  }
  for (const record of selecting)
    if (revisions.has(record.namespace)) for (const key of selectingKeys(record)) selectingOwners.set(key, '');
  const tags = new Map(Array.from(served.tags, (tag) => [tag, ''] as const));
  return {
    revisions: sorted(revisions),
    unlabelled: sorted(unlabelled),
    held: sorted(held),
    tags: sorted(tags),
    selecting: sorted(selectingOwners),
  };
}

/**
 * "namespace/Kind/name" as in a pod's owner reference. The name of a Deployment's ReplicaSet is without its hash, so
 * that the entry exists before the first ReplicaSet. A custom kind may own its pods directly or through ReplicaSets, so
 * that it has both keys.
 */
export function selectingKeys({
  namespace,
  kind,
  name,
}: Pick<OwnerRecord, 'namespace' | 'kind' | 'name'>): readonly string[] {
  const kinds = ownsPods.has(kind) ? [kind] : [kind, 'ReplicaSet'];
  return kinds.map((each) => `${namespace}/${each}/${name}`);
}

const ownsPods: ReadonlySet<string> = new Set(['ReplicaSet', 'StatefulSet', 'DaemonSet', 'ReplicationController']);

function sorted(entries: ReadonlyMap<string, string>): Readonly<Record<string, string>> {
  const ordered = [...entries].sort(([a], [b]) => (a < b ? -1 : 1));
  return Object.fromEntries(ordered);
}
