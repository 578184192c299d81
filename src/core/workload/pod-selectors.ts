// Where objects of any kind select pods by their labels: Services, budgets, policies, affinity, Istio's resources,
// monitors.
import { asList, asObject, isObject, type JsonObject, textAt } from '../std/json.ts';
import { boundSelectors } from './bound-config.ts';
import { calicoSelector } from './calico-selector.ts';
import { labelText, namespaceNameKey, revisionKey } from './labels.ts';
import { keysOf, type PodSelector, type Selector, workloadSelector } from './selector.ts';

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

/** Every selector in an object that depends on the revision of pods. */
export function selectorsByRevision(object: JsonObject): readonly PodSelector[] {
  const all = [...boundSelectors(object), ...selectorsByLabel(object, revisionKey)];
  const exportTo = asList(asObject(object['spec'])['exportTo']).map(labelText);
  if (exportTo.length === 0 || exportTo.includes('*')) return all;
  // Istio's configuration applies only to clients in the namespaces that it is exported to.
  return all.map((each) => (each.crossesNamespaces ? { ...each, namespaces: ['.', ...exportTo] } : each));
}

export function selectorsByLabel(object: JsonObject, key: string): readonly PodSelector[] {
  const isCalico = textAt(object, 'apiVersion')?.includes('projectcalico.org/') === true;
  const isGlobal = globalKinds.has(textAt(object, 'kind'));
  return selectorsBelow(object, [], isCalico)
    .map(({ selector, crossesNamespaces, ...rest }) => ({
      ...rest,
      selector: withPodKeys(selector),
      crossesNamespaces: crossesNamespaces || isGlobal,
    }))
    .filter(({ selector }) => keysOf(selector).includes(key));
}

const globalKinds: ReadonlySet<string | undefined> = new Set(['CiliumClusterwideNetworkPolicy', 'GlobalNetworkPolicy']);

/** Cilium's keys can start with the source of the label. */
const source = /^(?:k8s|any):/;
/** Cilium and Calico derive these labels from a pod's namespace and account. The pod does not have them, so they are assumed to match. */
const derived = /^(?:io\.kubernetes\.pod\.namespace$|io\.cilium\.k8s\.|projectcalico\.org\/)/;

function withPodKeys({ matchLabels = {}, matchExpressions = [] }: Selector): Selector {
  const labels = Object.entries(matchLabels).map(([key, value]) => [key.replace(source, ''), value] as const);
  const expressions = matchExpressions.map((each) => ({ ...each, key: each.key.replace(source, '') }));
  return {
    matchLabels: Object.fromEntries(labels.filter(([key]) => !derived.test(key))),
    matchExpressions: expressions.filter(({ key }) => !derived.test(key)),
  };
}

/** API servers accept thousands of levels in custom resources, which would overflow the stack. */
const maxDepth = 50;

function selectorsBelow(value: unknown, path: readonly string[], isCalico: boolean): readonly PodSelector[] {
  if (path.length > maxDepth) return [];
  if (Array.isArray(value))
    return value.flatMap((item, index) => selectorsBelow(item, [...path, String(index)], isCalico));
  if (!isObject(value)) return [];
  const keys = Object.keys(value);
  const crossesNamespaces = keys.some((key) => ofNamespaces.has(key));
  return keys.flatMap((key) => {
    const inner = value[key];
    const at = [...path, key];
    if (ofNamespaces.has(key)) return [];
    if (ofPeers.has(key)) return peerSelectors(inner, at);
    if (isCalico && key === 'selector' && typeof inner === 'string')
      return [{ path: at, selector: calicoSelector(inner), crossesNamespaces }];
    if (!isObject(inner) || !isSelector(at)) return selectorsBelow(inner, at, isCalico);
    return [{ path: at, selector: selectorOf(inner), crossesNamespaces, namespaces: namedNamespaces(value) }];
  });
}

/** Other labels of namespaces are not known here, so they are assumed to match. */
function namedNamespaces({ namespaceSelector, namespaces }: JsonObject): readonly string[] | undefined {
  const name = workloadSelector(namespaceSelector).matchLabels?.[namespaceNameKey];
  return name === undefined ? undefined : [name, ...asList(namespaces).map(labelText)];
}

function peerSelectors(value: unknown, path: readonly string[]): readonly PodSelector[] {
  if (path.length > maxDepth) return [];
  if (Array.isArray(value)) return value.flatMap((item, index) => peerSelectors(item, [...path, String(index)]));
  return [{ path, selector: workloadSelector(value), crossesNamespaces: true }];
}

/** A subset of a DestinationRule selects by a plain map of labels. */
function isSelector(path: readonly string[]): boolean {
  const key = path.at(-1) ?? '';
  return selecting.has(key) || (key === 'labels' && path.at(-3) === 'subsets');
}

/** Istio's `workloadSelector` has its labels one level deeper. */
function selectorOf(value: JsonObject): Selector {
  return workloadSelector(isObject(value['labels']) ? value['labels'] : value);
}
