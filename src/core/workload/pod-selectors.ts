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
  return selectorsIn(object, ({ selector }) => keysOf(selector).includes(key));
}

/** Only the wanted ones are kept, because an object can have 500,000 selectors. */
export function selectorsIn(
  object: JsonObject,
  isWanted: (found: FoundSelector) => boolean = () => true,
): readonly PodSelector[] {
  const isCalico = textAt(object, 'apiVersion')?.includes('projectcalico.org/') === true;
  const isGlobal = isGlobalPolicy(object) || clusterKinds.test(textAt(object, 'kind') ?? '');
  const all: PodSelector[] = [];
  const add = (written: FoundSelector): void => {
    const found = { ...written, selector: renameKeys(written.selector, podKey) };
    if (isWanted(found))
      all.push({ ...found, path: [...search.path], crossesNamespaces: found.crossesNamespaces || isGlobal });
  };
  const search: Search = { isCalico, path: [], add };
  searchValue(search, object);
  return all;
}

interface Search {
  readonly isCalico: boolean;
  /** The keys to the present value. */
  readonly path: string[];
  readonly add: (found: FoundSelector) => void;
}

export type FoundSelector = Omit<PodSelector, 'path'>;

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

/** The time of a search must not grow with the depth of the values, because servers search each new version of an object. */
function searchValue(search: Search, value: unknown): void {
  if (Array.isArray(value)) return searchItems(search, value, searchValue);
  const { path, isCalico, add } = search;
  if (path.length > maxSelectorDepth || !isObject(value) || isMeshWebhook(value)) return;
  const keys = Object.keys(value);
  const crossesNamespaces = keys.some((key) => ofNamespaces.has(key));
  const namespaces = crossesNamespaces ? namedNamespaces(value) : undefined;
  for (const key of keys) {
    if (ofNamespaces.has(key)) continue;
    const inner = value[key];
    path.push(key);
    if (ofPeers.has(key)) searchPeers(search, inner);
    else if (isCalico && (key === 'selector' || key === 'notSelector') && typeof inner === 'string')
      add({ selector: (key === 'selector' ? calicoSelector : calicoNotSelector)(inner), crossesNamespaces });
    else if (!isObject(inner) || !isSelector(path)) searchValue(search, inner);
    else add({ selector: selectorOf(inner), crossesNamespaces, namespaces });
    path.pop();
  }
}

function searchItems(search: Search, items: readonly unknown[], searchItem: typeof searchValue): void {
  const { path } = search;
  for (let i = 0; i < items.length && path.length < maxSelectorDepth; i++) {
    if (typeof items[i] !== 'object') continue;
    path.push(String(i));
    searchItem(search, items[i]);
    path.pop();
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

function searchPeers(search: Search, value: unknown): void {
  if (Array.isArray(value)) searchItems(search, value, searchPeers);
  else search.add({ selector: workloadSelector(value), crossesNamespaces: true });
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
