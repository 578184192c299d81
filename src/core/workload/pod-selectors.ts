// Where objects of any kind select pods by their labels: Services, budgets, policies, affinity, Istio's resources,
// monitors.
import { asList, asObject, isObject, type JsonObject, textAt } from '../std/json.ts';
import { boundSelectors } from './bound-config.ts';
import { calicoNotSelector, calicoSelector } from './calico-selector.ts';
import { controlPlaneNamespace, defaultRevision, labelText, namespaceNameKey, revisionKey } from './labels.ts';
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
  const all = [...boundSelectors(object), ...selectorsByLabel(object, revisionKey), ...istiodLimit(object)];
  const exportTo = asList(asObject(object['spec'])['exportTo']).map(labelText);
  if (exportTo.length === 0 || exportTo.includes('*')) return all;
  // Istio's configuration applies only to clients in the namespaces that it is exported to.
  const namespaces = ['.', ...exportTo];
  return all.map((each) => (each.crossesNamespaces ? { ...each, namespaces } : each));
}

/** A policy that allows egress only to the istiod of some revisions, as a selector of its pods with these revisions. */
function istiodLimit(object: JsonObject): readonly PodSelector[] {
  const spec = asObject(object['spec']);
  if (spec['egress'] === undefined) return [];
  const allows = ({ path }: PodSelector): boolean =>
    (textAt(asObject(asList(spec['egress'])[Number(path[2])]), 'action') ?? 'Allow') === 'Allow';
  const found = Array.from(selectorsBelow(object, [], isOfCalico(object)), (each) => ({
    ...each,
    selector: withPodKeys(each.selector),
  }));
  const own = found.find(({ path }) => path.length === 2)?.selector;
  const peers = found.filter((each) => isEgress(each) && allows(each) && selectsIstiod(each));
  const lists = peers.map(({ selector }) => istiodRevisions(selector));
  if (own === undefined || peers[0] === undefined || lists.some(({ length }) => length === 0)) return [];
  const matchExpressions = [
    ...(own.matchExpressions ?? []),
    { key: revisionKey, operator: 'In', values: lists.flat() },
  ];
  const isGlobal = globalKinds.has(textAt(object, 'kind'));
  const scope = { crossesNamespaces: isGlobal, namespaces: isGlobal ? undefined : ['.'] };
  return [{ path: peers[0].path, selector: { ...own, matchExpressions }, ...scope, limitsIstiod: true }];
}

/** The warning for a selector with `limitsIstiod`. `pods` names the pods that it loses. */
export function istiodLimitText(pods: string): Readonly<Record<'code' | 'message' | 'hint', string>> {
  return {
    code: 'selector-loses-pods',
    message: `it allows egress only to the istiod of other revisions, so it blocks the way to istiod for ${pods}`,
    hint: 'select istiod only by `app: istiod`, and apply that first',
  };
}

/** Empty: all. In Istio's chart, only the istiod without a revision has the label `istio: pilot`. */
function istiodRevisions(selector: Selector): readonly string[] {
  const named = namedValues(selector, revisionKey);
  return named.length === 0 && namedValues(selector, 'istio').join() === 'pilot' ? [defaultRevision] : named;
}

function isEgress({ path }: PodSelector): boolean {
  return path[1] === 'egress';
}

function selectsIstiod({ selector, namespaces }: PodSelector): boolean {
  const names = ['app', 'istio', 'app.kubernetes.io/name'].flatMap((key) => namedValues(selector, key));
  const isOfNamespace =
    namespaces?.includes(controlPlaneNamespace) === true && keysOf(selector).every((key) => key === revisionKey);
  return isOfNamespace || names.includes('istiod') || names.includes('pilot');
}

function isOfCalico(object: JsonObject): boolean {
  return textAt(object, 'apiVersion')?.includes('projectcalico.org/') === true;
}

function namedValues({ matchLabels = {}, matchExpressions = [] }: Selector, key: string): readonly string[] {
  const listed = matchExpressions.filter((each) => each.key === key && each.operator === 'In');
  return [matchLabels[key] ?? [], ...listed.map(({ values = [] }) => values)].flat();
}

export function selectorsByLabel(object: JsonObject, key: string): readonly PodSelector[] {
  const isCalico = isOfCalico(object);
  const isGlobal = globalKinds.has(textAt(object, 'kind'));
  const all: PodSelector[] = [];
  // One at a time, because an object can have 500,000 selectors without the key.
  for (const found of selectorsBelow(object, [], isCalico)) {
    const selector = withPodKeys(found.selector);
    if (keysOf(selector).includes(key))
      all.push({ ...found, selector, crossesNamespaces: found.crossesNamespaces || isGlobal });
  }
  return all;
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

function* selectorsBelow(value: unknown, path: readonly string[], isCalico: boolean): Iterable<PodSelector> {
  if (path.length > maxDepth) return;
  if (Array.isArray(value))
    for (const [index, item] of value.entries()) yield* selectorsBelow(item, [...path, String(index)], isCalico);
  if (!isObject(value)) return;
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

/** Other labels of namespaces are not known here, so they are assumed to match. */
function namedNamespaces({ namespaceSelector, namespaces }: JsonObject): readonly string[] | undefined {
  const name = workloadSelector(namespaceSelector).matchLabels?.[namespaceNameKey];
  return name === undefined ? undefined : [name, ...asList(namespaces).map(labelText)];
}

function* peerSelectors(value: unknown, path: readonly string[]): Iterable<PodSelector> {
  if (path.length > maxDepth) return;
  if (!Array.isArray(value)) yield { path, selector: workloadSelector(value), crossesNamespaces: true };
  else for (const [index, item] of value.entries()) yield* peerSelectors(item, [...path, String(index)]);
}

/** A subset of a DestinationRule selects by a plain map of labels. */
function isSelector(path: readonly string[]): boolean {
  const key = path.at(-1) ?? '';
  return selecting.has(key) || (key === 'labels' && path.at(-3) === 'subsets');
}

/** Istio's `workloadSelector` has its labels one level deeper. */
function selectorOf(value: JsonObject): Selector {
  const selector = withoutNulls(isObject(value['labels']) ? value['labels'] : value);
  const { matchLabels } = selector;
  return workloadSelector(isObject(matchLabels) ? { ...selector, matchLabels: withoutNulls(matchLabels) } : selector);
}

/** Helm renders an unset value as null, and `kubectl apply` drops its key. */
function withoutNulls(map: JsonObject): JsonObject {
  return Object.fromEntries(Object.entries(map).filter(([, value]) => value !== null));
}
