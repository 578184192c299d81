// Objects that select namespaces by their labels. Traffic can fail if they lose a namespace because its label changes.
import { type JsonObject, nameOf, objectAt, objectsAt, textAt } from '../std/json.ts';
import { listNames } from '../std/list-names.ts';
import { discoverySelectorsOf } from './discovery.ts';
import type { Labels } from './labels.ts';
import { type Selector, selects, workloadSelector } from './selector.ts';

export interface NamespaceSelection {
  /** namespace/Kind/name */
  readonly by: string;
  /** One of them has to match. */
  readonly selectors: readonly Selector[];
}

const readers = {
  ConfigMap: (configMap: JsonObject) => [discoverySelectorsOf(configMap)],
  NetworkPolicy: peerSelectors,
  Gateway: routeSelectors,
};

export function namespaceSelections(
  kind: keyof typeof readers,
  objects: readonly JsonObject[],
): readonly NamespaceSelection[] {
  return objects.flatMap((object) => {
    const metadata = objectAt(object, 'metadata');
    const by = `${textAt(metadata, 'namespace')}/${kind}/${nameOf(metadata)}`;
    return readers[kind](object).map((some) => ({ by, selectors: some.map(workloadSelector) }));
  });
}

/** The objects that select a namespace only before its labels change. */
export function losingNamespace(
  selections: readonly NamespaceSelection[],
  { before, after }: { readonly before: Labels; readonly after: Labels },
): readonly string[] {
  const losing = selections.filter(
    ({ selectors }) =>
      selectors.some((each) => selects(each, before)) && !selectors.some((each) => selects(each, after)),
  );
  return [...new Set(losing.map(({ by }) => by))];
}

export function reselectHint(objects: readonly string[]): string {
  return `first select the namespace by another label in ${listNames(objects)}`;
}

/** Peers of one rule can replace each other if they select the same pods. */
function peerSelectors(policy: JsonObject): JsonObject[][] {
  const spec = objectAt(policy, 'spec');
  return [...objectsAt(spec, 'ingress'), ...objectsAt(spec, 'egress')].flatMap((rule) => {
    const peers = [...objectsAt(rule, 'from'), ...objectsAt(rule, 'to')].filter((peer) => 'namespaceSelector' in peer);
    const groups = Map.groupBy(peers, (peer) => JSON.stringify(objectAt(peer, 'podSelector')));
    return Array.from(groups.values(), (some) => some.map((peer) => objectAt(peer, 'namespaceSelector')));
  });
}

function routeSelectors(gateway: JsonObject): JsonObject[][] {
  return objectsAt(objectAt(gateway, 'spec'), 'listeners')
    .map((listener) => objectAt(objectAt(listener, 'allowedRoutes'), 'namespaces'))
    .filter(({ from }) => from === 'Selector')
    .map((namespaces) => [objectAt(namespaces, 'selector')]);
}
