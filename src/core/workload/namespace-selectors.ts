// Objects that select namespaces by their labels. Traffic can fail if they lose a namespace because its label changes.
import { type JsonObject, nameOf, objectAt, objectsAt, textAt } from '../std/json.ts';
import { listNames } from '../std/list-names.ts';
import { discoverySelectorsOf } from './discovery.ts';
import type { Labels } from './labels.ts';
import { pluginNamespaceTests } from './plugin-namespaces.ts';
import type { ObjectType } from './selecting-objects.ts';
import { type LabelTest, labelTest, workloadSelector } from './selector.ts';

export interface NamespaceSelection {
  /** namespace/Kind/name */
  readonly by: string;
  /** Traffic can fail if this stops being true for a namespace. */
  readonly test: LabelTest;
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
  return objects.flatMap((object) =>
    readers[kind](object).map((some) => {
      const tests = some.map(workloadSelector).map(labelTest);
      return { by: keyOf(kind, object), test: (labels: Labels) => tests.some((test) => test(labels)) };
    }),
  );
}

/** For `pluginPolicyTypes` and `globalPolicyTypes`. */
export function pluginSelections([apiVersion, kind]: ObjectType, policy: JsonObject): readonly NamespaceSelection[] {
  const by = keyOf(kind === 'NetworkPolicy' ? `${kind}.${apiVersion.split('/')[0]}` : kind, policy);
  return pluginNamespaceTests(policy).map((test) => ({ by, test }));
}

function keyOf(kind: string, object: JsonObject): string {
  const metadata = objectAt(object, 'metadata');
  return [textAt(metadata, 'namespace'), kind, nameOf(metadata)].filter(Boolean).join('/');
}

/** The objects that select a namespace only before its labels change. */
export function losingNamespace(
  selections: readonly NamespaceSelection[],
  { before, after }: { readonly before: Labels; readonly after: Labels },
): readonly string[] {
  const losing = selections.filter(({ test }) => test(before) && !test(after));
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
