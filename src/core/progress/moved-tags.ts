// Revision tags that stand for another revision, but that Helm deletes with this one.
import { revisionKey, revisionTagKey } from '../workload/index.ts';
import type { ClusterState } from './cluster-state.ts';

/** A tag from the value `revisionTags` of istiod's chart stays in that Helm release after `istioctl tag set` has moved it. */
export function movedTagUses(revision: string, { configurations = [], releaseTags = [] }: ClusterState) {
  const installed = configurations.flatMap(({ labels = {}, annotations = {} }) => {
    const [name, namespace] = [annotations['meta.helm.sh/release-name'], annotations['meta.helm.sh/release-namespace']];
    if (name === undefined) return [];
    return { name, release: `${namespace}/${name}`, tag: labels[revisionTagKey], target: labels[revisionKey] };
  });
  const installs = (release: string, wanted: string | undefined): boolean =>
    installed.some((each) => each.tag === undefined && each.release === release && each.target === wanted);
  // istioctl copies the annotations of the new revision's injector. So those of a tag name the old release only if that injector has none.
  const listed = releaseTags.flatMap(({ namespace, name, tag }) =>
    configurations
      .filter(({ labels }) => labels?.[revisionTagKey] === tag)
      .map(({ labels }) => ({ name, release: `${namespace}/${name}`, tag, target: labels?.[revisionKey] })),
  );
  const tags = new Map([...installed, ...listed].map((each) => [`${each.release} ${each.tag}`, each]));
  return [...tags.values()]
    .filter(
      ({ tag, release, target }) => tag !== undefined && installs(release, revision) && !installs(release, target),
    )
    .map(({ tag, name }) => ({
      by: `revision tag ${tag}`,
      how: `\`helm uninstall ${name}\` deletes it`,
      remedy: 'take it out of that release, as docs/how-to/retire-a-revision.md shows',
    }));
}
