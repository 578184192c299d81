// A copy of the configuration for the new revision replaces the one for the old revision. Its name differs only in numbers. Other names
// count if the pods get as many objects as they lose. Each patch of an EnvoyFilter counts as an object.
import { istiodConditions } from './added-labels.ts';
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
    const [before, after] = [stemsOf(purpose, pods, revision), stemsOf(purpose, pods)];
    const [old = 0, now = 0] = [before, after].map(({ byStem }) => byStem.get(stemOf(selecting))?.length);
    // Without the old version, it is not known which other patches have applied.
    const isUnknown = selecting.versions !== undefined && versions.versionOf(revision) === undefined;
    return now >= (isUnknown ? 1 : Math.max(1, old)) || (before.count > 0 && after.count >= before.count);
  };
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

/** The selectors with this purpose that select the pods after the change, or with `oldRevision` before it. */
type StemsOf = (purpose: string, pods: ChangedPods, oldRevision?: string) => Stems;

/** Keeps its results, because one EnvoyFilter can have thousands of patches with the same purpose. */
function stemFinder(all: readonly Selecting[], applies: Applies): StemsOf {
  const known = new Map<ChangedPods, Map<string, Stems>>();
  let byPurpose: ReadonlyMap<string | undefined, readonly Selecting[]> | undefined;
  const find: StemsOf = (purpose, pods, oldRevision) => {
    byPurpose ??= Map.groupBy(all, purposeOf);
    const labels = oldRevision === undefined ? pods.after : { ...pods.before, [revisionKey]: oldRevision };
    const assumed = oldRevision === undefined ? pods : { ...pods, before: labels };
    const found = byPurpose.get(purpose)?.filter((each) => applies(each, assumed, labels)) ?? [];
    return { byStem: Map.groupBy(found, stemOf), count: found.length };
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
  // The pods' cluster and node are unknown here. So a copy counts only if it selects the same ones as the original.
  const place = istiodConditions(selecting.selector).join();
  return `${namespace} ${versions?.applyTo ?? kind} ${stemOf({ name: effect })} ${place}`;
}
