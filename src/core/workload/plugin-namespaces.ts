// The selectors of namespaces in the policies of Cilium and Calico, and in the cluster-wide policies of Kubernetes.
import { isObject, type JsonObject, type JsonValue } from '../std/json.ts';
import { calicoAlternatives } from './calico-selector.ts';
import { namespaceNameKey } from './labels.ts';
import { keysOf, maxSelectorDepth, renameKeys, type Selector, workloadSelector } from './selector.ts';

/** Selectors that can replace each other. */
type Alternatives = readonly Selector[];

interface Peer {
  readonly namespaces: Alternatives;
  /** What else it selects by, such as the labels of pods. */
  readonly rest: unknown;
}

export function pluginNamespaceSelectors({ spec = {}, specs = [] }: JsonObject): readonly Alternatives[] {
  return [spec, specs].flatMap((each) => selectorsBelow(each, 0));
}

/** The items of a list can replace each other if they differ only in their namespaces. */
function selectorsBelow(value: JsonValue, depth: number): readonly Alternatives[] {
  if (depth > maxSelectorDepth) return [];
  const items = (Array.isArray(value) ? value : [value]).filter(isObject);
  const peers = items.flatMap((item) => peerOf(item) ?? []);
  const groups = Map.groupBy(peers, ({ rest }) => JSON.stringify(rest));
  const inner = items.flatMap((item) => (isPodPeer(item) ? [] : Object.values(item)));
  return [
    ...Array.from(groups.values(), (some) => some.flatMap(({ namespaces }) => namespaces)),
    ...inner.flatMap((each) => selectorsBelow(each, depth + 1)),
  ];
}

function peerOf(item: JsonObject): Peer | undefined {
  const { namespaces, namespaceSelector = namespaces, podSelector } = isPodPeer(item) ? item.pods : item;
  if (typeof namespaceSelector === 'string') return { namespaces: calicoAlternatives(namespaceSelector), rest: {} };
  if (!isObject(namespaceSelector))
    return 'matchLabels' in item || 'matchExpressions' in item ? ciliumPeer(item) : undefined;
  return { namespaces: [workloadSelector(namespaceSelector)], rest: workloadSelector(podSelector) };
}

function isPodPeer(item: JsonObject): item is JsonObject & { readonly pods: JsonObject } {
  return isObject(item['pods']);
}

/** Cilium gives each pod the labels of its namespace, with this prefix. */
const ciliumPrefix = /^(?:k8s:|any:)?io\.cilium\.k8s\.namespace\.labels\./;

function ciliumPeer(item: JsonObject): Peer | undefined {
  const selector = workloadSelector(item);
  const namespace = renameKeys(selector, ciliumNamespaceKey);
  if (keysOf(namespace).length === 0) return undefined;
  return { namespaces: [namespace], rest: renameKeys(selector, (key) => (ciliumNamespaceKey(key) ? undefined : key)) };
}

function ciliumNamespaceKey(key: string): string | undefined {
  if (/^(?:k8s:|any:)?io\.kubernetes\.pod\.namespace$/.test(key)) return namespaceNameKey;
  return ciliumPrefix.test(key) ? key.replace(ciliumPrefix, '') : undefined;
}
