// The revision that the dry runs of `fairway doctor` try for a namespace.
import { injectorsOf, revisionBehind, type Snapshot } from '../../core/admission/injectors/index.ts';

/** The function returns the revision of rollouts.yml, never a tag. Undefined if that is not installed, which another finding reports. */
export function nextRevisionFinder({ configurations, rules }: Snapshot): (namespace: string) => string | undefined {
  const injectors = injectorsOf(configurations);
  return (namespace) => {
    const desired = rules?.revisionOf(namespace);
    const next = desired === undefined ? undefined : revisionBehind(injectors, desired);
    return injectors.some(({ revision }) => revision === next) ? next : undefined;
  };
}

/** If rollouts.yml names a revision tag, no edit announces the upgrade. So each installed revision can be the next one, unless it is known to be older. */
export function possibleTagMoves({ configurations, rules, namespaces }: Snapshot) {
  const injectors = injectorsOf(configurations);
  const installed = [...new Set(injectors.map(({ revision }) => revision))];
  return [...new Set(namespaces.flatMap(({ name }) => rules?.revisionOf(name) ?? []))].flatMap((desired) => {
    const from = revisionBehind(injectors, desired);
    const others = installed.filter((to) => to !== from && rules?.isLowerVersion?.(to, from) !== true);
    return from === desired ? [] : others.map((to) => ({ from, to }));
  });
}
