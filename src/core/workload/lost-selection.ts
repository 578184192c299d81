// Which objects lose pods that get another revision: a Service its endpoints, Istio's configuration its proxies.
import { forTemplate, isAddedLabel } from './added-labels.ts';
import { boundPath } from './bound-config.ts';
import { controlPlaneNamespace, type Labels, revisionKey } from './labels.ts';
import { type PodSelector, type Selector, selects } from './selector.ts';

/** A selector that depends on the revision, and its object. */
export interface Selecting extends PodSelector {
  readonly kind: string;
  readonly namespace: string | undefined;
  readonly name: string;
  /** Whether its namespace is Istio's root namespace. This is assumed for istio-system. */
  readonly isInRoot?: boolean | undefined;
  /** It stands for selectors that are too large to keep, and is assumed to lose all pods that they could select. */
  readonly isTooLarge?: true;
}

/** The kind of a `Selecting` from discovery.ts. Its name is that of the ConfigMaps. */
export const discoveryKind = 'discoverySelectors';

/** Pods whose revision label changes. */
export interface ChangedPods {
  readonly namespace: string | undefined;
  readonly before: Labels;
  readonly after: Labels;
  /** The labels are those of a running pod, and not of a template. */
  readonly areComplete?: true;
}

/** The versions of the proxies of each revision. */
export interface ProxyVersions {
  /** Undefined: unknown. */
  readonly versionOf: (revision: string) => string | undefined;
  /** Undefined if the pattern is too large, or the namespace of its object has too many. */
  readonly matches: (pattern: string, version: string, namespace: string | undefined) => boolean | undefined;
}

export interface LostSelection<S extends Selecting, P extends ChangedPods> {
  readonly selecting: S;
  /** The first of the pods that it loses. */
  readonly pods: P;
  /** The selector excludes the old revision with `NotIn`, so it starts to select the pods. A policy may then cut them off. */
  readonly isGained: boolean;
}

/** The selectors that lose pods. An EnvoyFilter is reported once, also if several of its patches lose pods. */
export function lostSelections<S extends Selecting, P extends ChangedPods>(
  all: readonly S[],
  changed: readonly P[],
  versions: ProxyVersions,
): readonly LostSelection<S, P>[] {
  const filters = new Set<string>();
  const others: Others = { versions, stemsOf: stemFinder(all, versions) };
  return all.flatMap((selecting) => {
    const filter = `${selecting.namespace}/${selecting.name}`;
    if (selecting.versions !== undefined && filters.has(filter)) return [];
    const pods = changed.find((each) => losesPods(selecting, each, others));
    if (pods === undefined) return [];
    if (selecting.versions !== undefined) filters.add(filter);
    return [{ selecting, pods, isGained: gains(selecting, pods) }];
  });
}

/** Whether the object depends on the revision of the proxy. Other selectors compare the label, which can be a revision tag. */
export function isConfiguration({ kind, path, versions, limitsIstiod }: Selecting): boolean {
  return path === boundPath || versions !== undefined || limitsIstiod === true || kind === discoveryKind;
}

/**
 * The selectors that may stop a hold or a rollback: those of the pods' namespace and of the root namespace. Otherwise any team could
 * stop them in the whole cluster.
 */
export function withoutForeign(all: readonly Selecting[], namespace: string): readonly Selecting[] {
  return all.filter((each) => each.namespace === namespace || isOfRoot(each));
}

function isOfRoot({ isInRoot, namespace }: Selecting): boolean {
  return isInRoot === true || namespace === controlPlaneNamespace;
}

interface Others {
  readonly versions: ProxyVersions;
  /** The stems of the objects with this purpose that select the pods after the change, or with `oldRevision` before it. */
  readonly stemsOf: (purpose: string, pods: ChangedPods, oldRevision?: string) => ReadonlySet<string>;
}

/** Keeps its results, because one EnvoyFilter can have thousands of patches with the same purpose. */
function stemFinder(all: readonly Selecting[], versions: ProxyVersions): Others['stemsOf'] {
  const known = new Map<ChangedPods, Map<string, ReadonlySet<string>>>();
  let byPurpose: ReadonlyMap<string | undefined, readonly Selecting[]> | undefined;
  const find: Others['stemsOf'] = (purpose, pods, oldRevision) => {
    byPurpose ??= Map.groupBy(all, purposeOf);
    const labels = oldRevision === undefined ? pods.after : { ...pods.before, [revisionKey]: oldRevision };
    const applies = (one: Selecting): boolean => selects(applicable(withRevisions(one, pods, versions), pods), labels);
    return new Set(byPurpose.get(purpose)?.filter(applies).map(stemOf));
  };
  return (purpose, pods, oldRevision) => {
    const ofPods = known.get(pods) ?? new Map<string, ReadonlySet<string>>();
    const key = JSON.stringify([purpose, oldRevision]);
    const stems = ofPods.get(key) ?? find(purpose, pods, oldRevision);
    known.set(pods, ofPods.set(key, stems));
    return stems;
  };
}

function losesPods(selecting: Selecting, pods: ChangedPods, others: Others): boolean {
  if (!isNear(selecting, pods.namespace)) return false;
  if (hasOtherValue(selecting.selector, pods.before)) return false;
  if (selecting.isTooLarge === true || gains(selecting, pods)) return true;
  return loses(withRevisions(selecting, pods, others.versions), pods) && !isReplaced(selecting, pods, others);
}

/** A quick test that decides most pairs of a selector and pods. */
function hasOtherValue({ matchLabels = {} }: Selector, labels: Labels): boolean {
  for (const key in matchLabels)
    if (key !== revisionKey && labels[key] !== matchLabels[key] && !isAddedLabel(key)) return true;
  return false;
}

/**
 * A copy of the configuration for the new revision replaces the one for the old revision. Its name differs only in numbers. Other names
 * count if the pods get as many objects as they lose.
 */
function isReplaced(selecting: Selecting, pods: ChangedPods, { stemsOf }: Others): boolean {
  const purpose = purposeOf(selecting);
  if (purpose === undefined) return false;
  const after = stemsOf(purpose, pods);
  if (after.has(stemOf(selecting))) return true;
  // Pods without the label are assumed to have had the revision of this object.
  const revision = pods.before[revisionKey] ?? selecting.selector.matchLabels?.[revisionKey] ?? '';
  const before = stemsOf(purpose, pods, revision);
  return before.size > 0 && after.size >= before.size;
}

function stemOf({ name }: Selecting): string {
  return name.replaceAll(/[-.]?v?\d+/g, '');
}

/** Equal for an object and its copy for another revision. Undefined for selectors that no copy replaces. */
function purposeOf({ path, versions, kind, namespace, isTooLarge, limitsIstiod }: Selecting): string | undefined {
  if (isTooLarge === true) return undefined;
  if (versions !== undefined) return `${namespace} ${versions.applyTo}`;
  return path === boundPath || limitsIstiod === true ? `${namespace} ${kind}` : undefined;
}

/** The selector of a patch for some versions, with the revisions that have them. If that is unknown, only the old revision counts. */
function withRevisions(
  { selector, namespace, versions: wanted }: Selecting,
  { before, after }: ChangedPods,
  { versionOf, matches }: ProxyVersions,
): Selector {
  if (wanted === undefined) return selector;
  const has = (revision = '', unknown: boolean): boolean => {
    const version = versionOf(revision);
    return version === undefined ? unknown : (matches(wanted.pattern, version, namespace) ?? unknown);
  };
  const [old, now] = [before[revisionKey], after[revisionKey]];
  const values = [...(has(old, true) ? [old ?? ''] : []), ...(has(now, false) ? [now ?? ''] : [])];
  const { matchLabels = {}, matchExpressions = [] } = selector;
  return { matchLabels, matchExpressions: [...matchExpressions, { key: revisionKey, operator: 'In', values }] };
}

/** Whether the selector can select pods of the namespace. */
function isNear(selecting: Selecting, ofPods: string | undefined): boolean {
  const { kind, crossesNamespaces, namespace, namespaces } = selecting;
  // A manifest without a namespace can be applied to any.
  if (ofPods === undefined) return true;
  const isOwn = namespace === undefined || namespace === ofPods;
  if (namespaces !== undefined) return namespaces.includes(ofPods) || (isOwn && namespaces.includes('.'));
  // Istio's objects in its own namespace are for the whole mesh, and so are Gateways and the subsets of a host.
  return isOwn || crossesNamespaces || isOfRoot(selecting) || kind === 'Gateway' || kind === 'DestinationRule';
}

/** Pods without the label get the one of their injector, which is not known here, so only the other labels count. */
function loses(written: Selector, pods: ChangedPods): boolean {
  const [{ before, after }, selector] = [pods, applicable(written, pods)];
  const known = before[revisionKey] === undefined ? withoutRevision(selector) : selector;
  return selects(known, before) && !selects(selector, after);
}

/** A selector that names the new revision is meant for these pods, so only negated conditions count. */
function gains({ kind, selector }: Selecting, pods: ChangedPods): boolean {
  if (kind === discoveryKind) return false;
  const excludesOld = selector.matchExpressions?.some(
    (each) =>
      each.key === revisionKey && /^not/i.test(each.operator) && !selects({ matchExpressions: [each] }, pods.before),
  );
  return excludesOld === true && selects(applicable(selector, pods), pods.after);
}

function applicable(selector: Selector, { before, areComplete }: ChangedPods): Selector {
  return areComplete === true ? selector : forTemplate(selector, before);
}

function withoutRevision({ matchLabels = {}, matchExpressions = [] }: Selector): Selector {
  const { [revisionKey]: _, ...others } = matchLabels;
  return { matchLabels: others, matchExpressions: matchExpressions.filter(({ key }) => key !== revisionKey) };
}
