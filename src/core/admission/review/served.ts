// The revisions and revision tags that a cluster's injectors serve. A pod with another label gets no sidecar.
import { type Configuration, injectorsOf, isAlias, namedRevisions } from '../injectors/index.ts';

export interface Served {
  readonly revisions: ReadonlySet<string>;
  readonly tags: ReadonlySet<string>;
}

/** The revisions of one webhook configuration; none if it is not an injector or is switched off. */
export function servedBy(configuration: Configuration): Served {
  const names = new Set(namedRevisions(injectorsOf([configuration])));
  return isAlias(configuration) ? { revisions: none, tags: names } : { revisions: names, tags: none };
}

/** The union over a cluster's configurations. */
export function servedByAll(each: Iterable<Served>): Served {
  const [revisions, tags] = [new Set<string>(), new Set<string>()];
  for (const served of each) {
    for (const revision of served.revisions) revisions.add(revision);
    for (const tag of served.tags) tags.add(tag);
  }
  return { revisions, tags };
}

const none: ReadonlySet<string> = new Set();
