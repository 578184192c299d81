// A copy of the configuration for the new revision replaces the one for the old revision. Its name differs only in numbers. Other names
// count if the pods get as many objects as they lose. Each patch of an EnvoyFilter counts as an object.
import { boundPath } from './bound-config.ts';
import { minorOf } from './istio-version.ts';
import { type Labels, revisionKey } from './labels.ts';
import type { ChangedPods, ProxyVersions, Selecting } from './selecting.ts';

/** Whether a selector applies to the pods if they have these labels. */
type Applies = (selecting: Selecting, pods: ChangedPods, labels: Labels) => boolean;

/** The function returns whether other objects replace one that loses the pods. */
export function replacementTest(all: readonly Selecting[], versions: ProxyVersions, applies: Applies) {
  const stemsOf = stemFinder(all, applies);
  return (selecting: Selecting, pods: ChangedPods): boolean => {
    const purpose = purposeOf(selecting);
    if (purpose === undefined) return false;
    // Pods without the label are assumed to have had the revision of this object.
    const revision =
      pods.before[revisionKey] ??
      selecting.selector.matchLabels?.[revisionKey] ??
      guessRevision(selecting, pods, versions);
    const before = countAlike(selecting, pods, stemsOf(purpose, pods, revision));
    const after = countAlike(selecting, pods, stemsOf(purpose, pods));
    // Without the old version, it is not known which other patches have applied.
    const isUnknown = selecting.versions !== undefined && versions.versionOf(revision) === undefined;
    const hasAsMany = before.alike > 0 && after.alike >= before.alike && after.all >= before.all;
    return after.ofStem >= (isUnknown ? 1 : Math.max(1, before.ofStem)) || hasAsMany;
  };
}

/**
 * Counts the objects that can be copies of this one. An object with conditions for unknown labels may be for another workload or cluster.
 * So it counts as `alike` only if this one has the same conditions.
 */
function countAlike(selecting: Selecting, pods: ChangedPods, { all, byAssumption }: Applying) {
  const counts = { all, alike: 0, ofStem: 0 };
  for (const assumption of new Set(['', assumptionOf(selecting, pods)])) {
    counts.alike += byAssumption.get(assumption)?.count ?? 0;
    counts.ofStem += byAssumption.get(assumption)?.byStem.get(stemOf(selecting))?.length ?? 0;
  }
  return counts;
}

/** The conditions for labels that the pods are not known to have, such as those that istiod or an injector adds. */
function assumptionOf({ selector: { matchLabels = {} } }: Selecting, { before }: ChangedPods): string {
  const keys = Object.keys(matchLabels).filter((key) => key !== revisionKey && !Object.hasOwn(before, key));
  return keys
    .toSorted()
    .map((key) => `${key}=${matchLabels[key]}`)
    .join();
}

/** Guesses the old revision: one or two minor versions before the new one. Returns '' if the patch matches neither. */
function guessRevision(
  { versions: wanted, namespace }: Selecting,
  { after }: ChangedPods,
  { matches, versionOf }: ProxyVersions,
): string {
  const next = versionOf(after[revisionKey] ?? '');
  if (wanted === undefined || next === undefined) return '';
  const [, patch = '0'] = /\d\d\\?\.(\d\d?)/.exec(wanted.pattern) ?? [];
  const earlier = [1, 2].map((back) => `1.${minorOf(next) - back}.${patch}`);
  return earlier.find((version) => matches(wanted.pattern, version, namespace))?.replaceAll('.', '-') ?? '';
}

interface Stems {
  readonly byStem: ReadonlyMap<string, readonly Selecting[]>;
  readonly count: number;
}

interface Applying {
  readonly all: number;
  readonly byAssumption: ReadonlyMap<string, Stems>;
}

/** The selectors with this purpose that select the pods after the change, or with `oldRevision` before it. */
type StemsOf = (purpose: string, pods: ChangedPods, oldRevision?: string) => Applying;

/** Keeps its results, because one EnvoyFilter can have thousands of patches with the same purpose. */
function stemFinder(all: readonly Selecting[], applies: Applies): StemsOf {
  const known = new Map<ChangedPods, Map<string, Applying>>();
  let byPurpose: ReadonlyMap<string | undefined, readonly Selecting[]> | undefined;
  const find: StemsOf = (purpose, pods, oldRevision) => {
    byPurpose ??= Map.groupBy(all, purposeOf);
    const labels = oldRevision === undefined ? pods.after : { ...pods.before, [revisionKey]: oldRevision };
    const assumed = oldRevision === undefined ? pods : { ...pods, before: labels };
    const found = byPurpose.get(purpose)?.filter((each) => applies(each, assumed, labels)) ?? [];
    const byAssumption = new Map<string, Stems>();
    for (const [key, some] of Map.groupBy(found, (each) => assumptionOf(each, pods)))
      byAssumption.set(key, { byStem: Map.groupBy(some, stemOf), count: some.length });
    return { all: found.length, byAssumption };
  };
  return (purpose, pods, oldRevision) => {
    const key = JSON.stringify([purpose, oldRevision]);
    return known.getOrInsert(pods, new Map()).getOrInsertComputed(key, () => find(purpose, pods, oldRevision));
  };
}

function stemOf({ name }: Pick<Selecting, 'name'>): string {
  return name.replaceAll(/[-.]?v?\d+/g, '');
}

/** Equal for an object and its copy for another revision. Undefined for selectors that no copy replaces. */
function purposeOf(selecting: Selecting): string | undefined {
  const { path, versions, kind, namespace, effect = '', isTooLarge, limitsIstiod } = selecting;
  const isReplaceable = versions !== undefined || path === boundPath || limitsIstiod === true;
  if (isTooLarge === true || !isReplaceable) return undefined;
  return `${namespace} ${versions?.applyTo ?? kind} ${stemOf({ name: effect })}`;
}
