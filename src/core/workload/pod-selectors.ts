// Where objects of any kind select pods by their labels: Services, budgets, policies, affinity, Istio's resources,
// monitors.
import { asList, isObject, type JsonObject, textAt } from '../std/json.ts';
import { calicoNotSelector, calicoSelector } from './calico-selector.ts';
import { labelText, namespaceNameKey } from './labels.ts';
import { keysOf, maxSelectorDepth, type PodSelector, renameKeys, type Selector, workloadSelector } from './selector.ts';

const selecting: ReadonlySet<string> = new Set([
  'selector',
  'podSelector',
  'labelSelector',
  'workloadSelector',
  // Cilium
  'endpointSelector',
]);

/** These select peers in any namespace: the clients of an Istio route, and the lists in Cilium's rules. */
const ofPeers: ReadonlySet<string> = new Set(['sourceLabels', 'fromEndpoints', 'toEndpoints']);

/** The keys of parts that select namespaces. */
const ofNamespaces: ReadonlySet<string> = new Set(['namespaceSelector', 'namespaces']);

export function selectorsByLabel(object: JsonObject, key: string): readonly PodSelector[] {
  const all: PodSelector[] = [];
  // One at a time, because an object can have 500,000 selectors without the key.
  for (const found of selectorsIn(object)) if (keysOf(found.selector).includes(key)) all.push(found);
  return all;
}

export function* selectorsIn(object: JsonObject): Iterable<PodSelector> {
  const isCalico = textAt(object, 'apiVersion')?.includes('projectcalico.org/') === true;
  const isGlobal = isGlobalPolicy(object) || clusterKinds.test(textAt(object, 'kind') ?? '');
  for (const found of selectorsBelow(object, [], isCalico))
    yield {
      ...found,
      selector: renameKeys(found.selector, podKey),
      crossesNamespaces: found.crossesNamespaces || isGlobal,
    };
}

const clusterKinds = /^Cluster[A-Z]|WebhookConfiguration$/;

export function isGlobalPolicy(object: JsonObject): boolean {
  return /^(?:CiliumClusterwide|Global|Cluster|Admin|BaselineAdmin)NetworkPolicy$/.test(textAt(object, 'kind') ?? '');
}

/** Cilium's keys can start with the source of the label. */
const source = /^(?:k8s|any):/;
/** Cilium and Calico derive these labels from a pod's namespace and account. The pod does not have them, so they are assumed to match. */
const derived = /^(?:io\.kubernetes\.pod\.namespace$|io\.cilium\.k8s\.|projectcalico\.org\/)/;

function podKey(key: string): string | undefined {
  const plain = key.replace(source, '');
  return derived.test(plain) ? undefined : plain;
}

function* selectorsBelow(value: unknown, path: readonly string[], isCalico: boolean): Iterable<PodSelector> {
  if (path.length > maxSelectorDepth) return;
  if (Array.isArray(value))
    for (const [index, item] of value.entries()) yield* selectorsBelow(item, [...path, String(index)], isCalico);
  if (!isObject(value) || isMeshWebhook(value)) return;
  const keys = Object.keys(value);
  const crossesNamespaces = keys.some((key) => ofNamespaces.has(key));
  for (const key of keys.filter((each) => !ofNamespaces.has(each))) {
    const inner = value[key];
    const at = [...path, key];
    if (ofPeers.has(key)) yield* peerSelectors(inner, at);
    else if (isCalico && (key === 'selector' || key === 'notSelector') && typeof inner === 'string')
      yield { path: at, selector: (key === 'selector' ? calicoSelector : calicoNotSelector)(inner), crossesNamespaces };
    else if (!isObject(inner) || !isSelector(at)) yield* selectorsBelow(inner, at, isCalico);
    else yield { path: at, selector: selectorOf(inner), crossesNamespaces, namespaces: namedNamespaces(value) };
  }
}

/** Each revision has its own webhooks. */
function isMeshWebhook(value: JsonObject): boolean {
  return 'objectSelector' in value && /(?:istio\.io|fairway\.dev)$/.test(textAt(value, 'name') ?? '');
}

/** Other labels of namespaces are not known here, so they are assumed to match. */
function namedNamespaces({ namespaceSelector, namespaces }: JsonObject): readonly string[] | undefined {
  const name = workloadSelector(namespaceSelector).matchLabels?.[namespaceNameKey];
  return name === undefined ? undefined : [name, ...asList(namespaces).map(labelText)];
}

function* peerSelectors(value: unknown, path: readonly string[]): Iterable<PodSelector> {
  if (path.length > maxSelectorDepth) return;
  if (!Array.isArray(value)) yield { path, selector: workloadSelector(value), crossesNamespaces: true };
  else for (const [index, item] of value.entries()) yield* peerSelectors(item, [...path, String(index)]);
}

/** A subset of a DestinationRule selects by a plain map of labels. */
function isSelector(path: readonly string[]): boolean {
  const key = path.at(-1) ?? '';
  return (
    selecting.has(key) ||
    (key === 'labels' && path.at(-3) === 'subsets') ||
    (key === 'objectSelector' && path[0] === 'webhooks')
  );
}

/** Istio's `workloadSelector` has its labels one level deeper. */
function selectorOf(value: JsonObject): Selector {
  return workloadSelector(isObject(value['labels']) ? value['labels'] : value);
}
