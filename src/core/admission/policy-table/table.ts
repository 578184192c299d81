// The table of a cluster: Krispr's decisions about new pods as if every workload were old, in a form that an expression
// of the API server can look up. Namespaces whose pods Krispr never changes have no entry.

import { type Holds, wantedRevision } from '../../rollout/hold/index.ts';
import { membershipOf, revisionKey } from '../../workload/index.ts';
import { type Injector, revisionBehind, skipsNamespace } from '../injectors/index.ts';
import {
  isServed,
  type OwnerRecord,
  type Rules,
  type SelectingService,
  type Served,
  selectingKeys,
} from '../review/index.ts';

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
  /** The revision of each revision tag. Pods keep a tag as their label. */
  readonly tags: Readonly<Record<string, string>>;
  /**
   * Owners that select their pods by the revision label, with the keys of `selectingKeys`. Another label would separate
   * their pods from them.
   */
  readonly selecting: Readonly<Record<string, string>>;
  /** The selectors of Services that contain the revision label, by "namespace/revision": "a=1,b=2;a=3". Labels contain none of these separators. */
  readonly services: Readonly<Record<string, string>>;
  /** The custom kinds whose selecting owners are all in `selecting`, as "group/Kind". Pods of other custom kinds keep their label. */
  readonly kinds: Readonly<Record<string, string>>;
}

export interface ClusterFacts {
  readonly rules: Rules;
  readonly served: Served;
  readonly injectors?: readonly Injector[];
  readonly holds?: Holds;
  /** Labels by namespace. */
  readonly namespaces: Iterable<readonly [name: string, labels: Readonly<Record<string, string>>]>;
  readonly selecting: Iterable<OwnerRecord>;
  readonly services?: readonly SelectingService[];
  /** "group/Kind" of the kinds of fairway.yml whose objects are all in the cache. */
  readonly kinds?: readonly string[];
}

/** A key of `unlabelled` with this suffix applies only to pods that request a proxy by a label, such as the gateways of istio-system. */
export const requestingSuffix = '/requesting';

export function policyTable(facts: ClusterFacts): PolicyTable {
  const { rules, served, injectors = [], holds, namespaces, selecting, services = [], kinds = [] } = facts;
  const revisions = new Map<string, string>();
  const [unlabelled, held] = [new Map<string, string>(), new Map<string, string>()];
  for (const [name, labels] of namespaces) {
    const wanted = wantedRevision(name, { rules, holds, served: served.revisions });
    if (wanted === undefined || membershipOf({ namespace: { name, labels } }).kind === 'out') continue;
    if (!isServed(wanted.revision, { rules, served }) || skipsNamespace(injectors, labels, wanted.revision)) continue;
    revisions.set(name, wanted.revision);
    if (wanted.hold !== undefined) held.set(name, '');
    const isPlainPodOut = membershipOf({ pod: { labels: {} }, namespace: { name, labels } }).kind === 'out';
    if (rules.unlabelled(name) === 'label') unlabelled.set(isPlainPodOut ? `${name}${requestingSuffix}` : name, '');
  }
  const isManaged = ({ namespace }: { readonly namespace: string }): boolean => revisions.has(namespace);
  return {
    revisions: sorted(revisions),
    unlabelled: sorted(unlabelled),
    held: sorted(held),
    tags: sorted(new Map(Array.from(served.tags, (tag) => [tag, revisionBehind(injectors, tag)]))),
    ...ownerEntries([...selecting], kinds, isManaged),
    services: sorted(serviceEntries(services.filter(isManaged))),
  };
}

/** A cluster-scoped owner can select pods of any namespace, so all pods of its kind keep their label. */
function ownerEntries(
  selecting: readonly OwnerRecord[],
  kinds: readonly string[],
  isManaged: (owner: OwnerRecord) => boolean,
): Pick<PolicyTable, 'selecting' | 'kinds'> {
  const clusterScoped = selecting
    .filter(({ namespace }) => namespace === '')
    .map(({ group, kind }) => `${group}/${kind}`);
  return {
    selecting: keysOnly(selecting.filter(isManaged).flatMap(selectingKeys)),
    kinds: keysOnly(kinds.filter((kind) => !clusterScoped.includes(kind))),
  };
}

function serviceEntries(services: readonly SelectingService[]): ReadonlyMap<string, string> {
  const textOf = ({ selector }: SelectingService): string =>
    Object.entries(selector)
      .map(([key, value]) => `${key}=${value}`)
      .sort()
      .join(',');
  const groups = Map.groupBy(services, ({ namespace, selector }) => `${namespace}/${selector[revisionKey]}`);
  return new Map(Array.from(groups, ([key, some]) => [key, some.map(textOf).sort().join(';')]));
}

function keysOnly(keys: Iterable<string>): Readonly<Record<string, string>> {
  return sorted(new Map(Array.from(keys, (key) => [key, ''])));
}

function sorted(entries: ReadonlyMap<string, string>): Readonly<Record<string, string>> {
  const ordered = [...entries].sort(([a], [b]) => (a < b ? -1 : 1));
  return Object.fromEntries(ordered);
}
