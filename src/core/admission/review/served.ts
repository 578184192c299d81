// The revisions and revision tags that a cluster's injectors serve. A pod with another label gets no sidecar.
import { type Configuration, injectedByFairway, injectorsOf, isAlias, namedRevisions } from '../injectors/index.ts';

export interface Served {
  readonly revisions: ReadonlySet<string>;
  readonly tags: ReadonlySet<string>;
  /** The revisions that Fairway's own injector serves. */
  readonly own?: readonly string[];
}

/** The revisions of one webhook configuration; none if it is not an injector or is switched off. */
export function servedBy(configuration: Configuration): Served {
  const injectors = injectorsOf([configuration]);
  const names = new Set(namedRevisions(injectors));
  if (isAlias(configuration)) return { revisions: none, tags: names };
  return { revisions: names, tags: none, own: injectedByFairway(injectors) };
}

/** The union over a cluster's configurations. */
export function servedByAll(each: Iterable<Served>): Served {
  const [revisions, tags, own] = [new Set<string>(), new Set<string>(), [] as string[]];
  for (const served of each) {
    for (const revision of served.revisions) revisions.add(revision);
    for (const tag of served.tags) tags.add(tag);
    own.push(...(served.own ?? []));
  }
  return { revisions, tags, own };
}

const none: ReadonlySet<string> = new Set();
