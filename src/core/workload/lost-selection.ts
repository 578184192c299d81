// Which objects lose pods that get another revision: a Service its endpoints, Istio's configuration its proxies.
import { forPod, forTemplate, isAddedLabel, onlyKnown, withoutLaterLabels } from './added-labels.ts';
import { boundPath } from './bound-config.ts';
import { controlPlaneNamespace, revisionKey } from './labels.ts';
import { replacementTest } from './replacements.ts';
import { type ChangedPods, discoveryKind, type ProxyVersions, rootSuffix, type Selecting } from './selecting.ts';
import { type Selector, selects } from './selector.ts';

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
  const losesPods = lossTest(all, versions);
  return all.flatMap((selecting) => {
    const filter = `${selecting.namespace}/${selecting.name}`;
    if (selecting.versions !== undefined && filters.has(filter)) return [];
    const pods = changed.find((each) => losesPods(selecting, each));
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
 * stop them in the whole cluster. The mover does not even read the others (`skipsTenants`).
 */
export function withoutForeign(all: readonly Selecting[], namespace: string): readonly Selecting[] {
  return all.filter((each) => (each.namespace === namespace || isOfRoot(each)) && !each.name.endsWith(rootSuffix));
}

function isOfRoot({ isInRoot, namespace }: Selecting): boolean {
  return isInRoot === true || namespace === controlPlaneNamespace;
}

function lossTest(all: readonly Selecting[], versions: ProxyVersions) {
  const isReplaced = replacementTest(all, versions, (one, pods, labels) =>
    selects(applicable(withRevisions(one, pods, versions), pods), labels),
  );
  return (selecting: Selecting, pods: ChangedPods): boolean => {
    if (!isNear(selecting, pods.namespace)) return false;
    const selector =
      selecting.kind === 'Service' ? withoutLaterLabels(selecting.selector, pods.before) : selecting.selector;
    if (hasOtherValue(selector, pods)) return false;
    if (selecting.isTooLarge === true || gains(selecting, pods)) return true;
    return loses(withRevisions({ ...selecting, selector }, pods, versions), pods) && !isReplaced(selecting, pods);
  };
}

/** A quick test that decides most pairs of a selector and pods. */
function hasOtherValue({ matchLabels = {} }: Selector, { before, mayHave }: ChangedPods): boolean {
  for (const key in matchLabels)
    if (key !== revisionKey && before[key] !== matchLabels[key] && !isAddedLabel(key) && !mayHave?.(key)) return true;
  return false;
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

/** These select only pods of their own namespace, also if that is Istio's. */
const localKinds: ReadonlySet<string> = new Set(['Service', 'PodDisruptionBudget']);

/** Whether the selector can select pods of the namespace. */
export function isNear(selecting: Selecting, ofPods: string | undefined): boolean {
  const { kind, crossesNamespaces, namespace, namespaces } = selecting;
  // A manifest without a namespace can be applied to any.
  if (ofPods === undefined) return true;
  const isOwn = namespace === undefined || namespace === ofPods;
  if (namespaces !== undefined) return namespaces.includes(ofPods) || (isOwn && namespaces.includes('.'));
  if (localKinds.has(kind) || (kind === 'ServiceEntry' && !crossesNamespaces)) return isOwn;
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

function applicable(selector: Selector, { before, areComplete, mayHave }: ChangedPods): Selector {
  const known = (areComplete === true ? forPod : forTemplate)(selector, before);
  return mayHave === undefined ? known : onlyKnown(known, (key) => key === revisionKey || !mayHave(key));
}

function withoutRevision({ matchLabels = {}, matchExpressions = [] }: Selector): Selector {
  const { [revisionKey]: _, ...others } = matchLabels;
  return { matchLabels: others, matchExpressions: matchExpressions.filter(({ key }) => key !== revisionKey) };
}
