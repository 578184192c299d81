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
  const [findApplying, hasCopy] = [applyingFinder(all, applies), copyTest()];
  return (selecting: Selecting, pods: ChangedPods): boolean => {
    const purpose = purposeOf(selecting);
    if (purpose === undefined) return false;
    // Pods without the label are assumed to have had the revision of this object.
    const revision =
      pods.before[revisionKey] ??
      selecting.selector.matchLabels?.[revisionKey] ??
      guessRevision(selecting, pods, versions);
    const [before, after] = [findApplying(purpose, pods, revision), findApplying(purpose, pods)];
    const [assumption, stem] = [assumptionOf(selecting, pods), stemOf(selecting)];
    // Without the old version, it is not known which other patches have applied.
    const isUnknown = selecting.versions !== undefined && versions.versionOf(revision) === undefined;
    const ofStem = { before: isUnknown ? undefined : before.byStem.get(stem), after: after.byStem.get(stem) };
    const hasApplied = before.all.has(assumption) || before.all.has('');
    return hasCopy(assumption, ofStem) || (hasApplied && hasCopy(assumption, { before: before.all, after: after.all }));
  };
}

/** The number of objects for each result of `assumptionOf`. */
type Counts = ReadonlyMap<string, number>;

/**
 * An object with conditions for unknown labels may be for another workload or cluster, so it replaces only one with the same conditions.
 * An object without such conditions replaces any one. The function keeps its sums, because a tenant can write thousands of conditions.
 */
function copyTest() {
  const needed = new Map<Counts, number>();
  return (assumption: string, { before, after }: Readonly<Record<'before' | 'after', Counts | undefined>>): boolean => {
    if (after === undefined) return false;
    const count = (counts: Counts | undefined, key: string): number => counts?.get(key) ?? 0;
    if (assumption !== '' && count(after, assumption) >= Math.max(1, count(before, assumption))) return true;
    const withoutCopy = (old: Counts): number =>
      old.entries().reduce((sum, [key, n]) => sum + (key === '' ? n : Math.max(0, n - count(after, key))), 0);
    return count(after, '') >= Math.max(1, before === undefined ? 0 : needed.getOrInsertComputed(before, withoutCopy));
  };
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

interface Applying {
  readonly all: Counts;
  readonly byStem: ReadonlyMap<string, Counts>;
}

/** Counts the selectors with this purpose that select the pods after the change, or with `oldRevision` before it. */
type FindApplying = (purpose: string, pods: ChangedPods, oldRevision?: string) => Applying;

/** Keeps its results, because one EnvoyFilter can have thousands of patches with the same purpose. */
function applyingFinder(all: readonly Selecting[], applies: Applies): FindApplying {
  const known = new Map<ChangedPods, Map<string, Applying>>();
  let byPurpose: ReadonlyMap<string | undefined, readonly Selecting[]> | undefined;
  const find: FindApplying = (purpose, pods, oldRevision) => {
    byPurpose ??= Map.groupBy(all, purposeOf);
    const labels = oldRevision === undefined ? pods.after : { ...pods.before, [revisionKey]: oldRevision };
    const assumed = oldRevision === undefined ? pods : { ...pods, before: labels };
    const found = byPurpose.get(purpose)?.filter((each) => applies(each, assumed, labels)) ?? [];
    const count = (some: readonly Selecting[]): Counts =>
      mapValues(
        Map.groupBy(some, (each) => assumptionOf(each, pods)),
        ({ length }) => length,
      );
    return { all: count(found), byStem: mapValues(Map.groupBy(found, stemOf), count) };
  };
  return (purpose, pods, oldRevision) => {
    const key = JSON.stringify([purpose, oldRevision]);
    return known.getOrInsert(pods, new Map()).getOrInsertComputed(key, () => find(purpose, pods, oldRevision));
  };
}

function mapValues<K, A, B>(map: ReadonlyMap<K, A>, convert: (value: A) => B): ReadonlyMap<K, B> {
  return new Map(map.entries().map(([key, value]) => [key, convert(value)]));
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
