// The versions of the proxies of each revision, for EnvoyFilters that apply only to some versions.
import { containsMatch } from '../../formats/pattern/index.ts';
import { type ProxyVersions, versionOfImage, versionOfRevision } from '../../workload/index.ts';
import type { Fleet } from './fleet.ts';

/** For each namespace, because its owner can write any number of patterns, and each takes about 1 ms to compile. */
const maxPatterns = 100;
const maxTagLength = 128;

/**
 * The version of a revision comes from the image of its control plane, from its image in fairway.yml, or else from its name.
 * @param fleet undefined without fairway.yml
 * @param images of the cluster's control planes, by revision
 */
export function proxyVersions(
  fleet: Pick<Fleet, 'revisions'> | undefined,
  images: ReadonlyMap<string, string> = new Map(),
): ProxyVersions {
  // Each image is parsed once, because it can be very long. `versionOf` has no cache, because the labels of pods could fill it.
  const ofImages = new Map(Array.from(images, ([revision, image]) => [revision, versionOfImage(image)]));
  return {
    versionOf: (revision) =>
      ofImages.get(revision) ??
      versionOfImage(fleet?.revisions?.get(revision)?.proxyImage ?? '') ??
      versionOfRevision(revision),
    matches: limitedMatcher(),
  };
}

function limitedMatcher(): ProxyVersions['matches'] {
  const known = new Map<string, boolean | undefined>();
  const byNamespace = new Map<string | undefined, Set<string>>();
  return (pattern, version, namespace) => {
    const patterns = byNamespace.get(namespace) ?? new Set();
    if (version.length > maxTagLength || (patterns.size >= maxPatterns && !patterns.has(pattern))) return undefined;
    byNamespace.set(namespace, patterns.add(pattern));
    const key = `${version} ${pattern}`;
    const found = known.get(key) ?? containsMatch(pattern, version);
    known.set(key, found);
    return found;
  };
}

/** The version of Kubernetes of all clusters. Undefined if there are several, because `kubernetes` names only the oldest. */
export function commonKubernetesMinor({ kubernetesMinor, clusters }: Fleet): number | undefined {
  return (clusters?.size ?? 0) > 1 ? undefined : kubernetesMinor;
}
