// Network policies that allow egress only to the istiod of some revisions. A proxy of another revision never gets ready.
import { asObject, type JsonObject, objectAt, objectsAt, textAt } from '../std/json.ts';
import { controlPlaneNamespace, defaultRevision, namespaceNameKey, revisionKey } from './labels.ts';
import { isGlobalPolicy, selectorsIn } from './pod-selectors.ts';
import { keysOf, type PodSelector, type Selector } from './selector.ts';

/** Each limit as a selector of the policy's pods with the allowed revisions. Cilium's policies can have a list of specs. */
export function istiodLimits(policy: JsonObject): readonly PodSelector[] {
  if (textAt(policy, 'kind')?.endsWith('NetworkPolicy') !== true) return [];
  const listed = objectsAt(policy, 'specs').map((spec, i) => limitOf({ ...policy, spec }, ['specs', String(i)]));
  return [limitOf(policy, ['spec']), ...listed].flat();
}

/** The warning for a selector with `limitsIstiod`. `pods` names the pods that it loses. */
export function istiodLimitText(pods: string): Readonly<Record<'code' | 'message' | 'hint', string>> {
  return {
    code: 'selector-loses-pods',
    message: `it allows egress only to the istiod of other revisions, so it blocks the way to istiod for ${pods}`,
    hint: 'allow egress to all pods with `app: istiod`, and apply that first',
  };
}

function limitOf(policy: JsonObject, path: readonly string[]): readonly PodSelector[] {
  const { egress: _rules, ingress: _others, ...subject } = objectAt(policy, 'spec');
  const selectorsOf = (spec: JsonObject) => selectorsIn({ apiVersion: policy['apiVersion'] ?? '', spec });
  const lists = objectsAt(objectAt(policy, 'spec'), 'egress')
    .filter((rule) => (textAt(rule, 'action') ?? 'Allow') === 'Allow')
    .flatMap((rule) => [
      ...Iterator.from(selectorsOf(rule)).filter(selectsIstiod).map(revisionsOf),
      ...byService(rule),
    ]);
  if (lists.length === 0 || lists.some(({ length }) => length === 0)) return [];
  // A policy without a selector applies to all pods.
  const [own = {}] = Array.from(selectorsOf(subject), ({ selector }) => selector);
  const allowed = { key: revisionKey, operator: 'In', values: lists.flat() };
  const selector = { ...own, matchExpressions: [...(own.matchExpressions ?? []), allowed] };
  return [{ path: [...path, 'egress'], selector, ...scopeOf(policy), limitsIstiod: true }];
}

/** An AdminNetworkPolicy has a `subject`. Other labels of its namespaces than their name are assumed to match. */
function scopeOf(policy: JsonObject): Pick<PodSelector, 'crossesNamespaces' | 'namespaces'> {
  if (!isGlobalPolicy(policy)) return { crossesNamespaces: false, namespaces: ['.'] };
  const subject = objectAt(objectAt(policy, 'spec'), 'subject');
  const selector = asObject(subject['namespaces'] ?? objectAt(subject, 'pods')['namespaceSelector']);
  const name = textAt(objectAt(selector, 'matchLabels'), namespaceNameKey);
  return { crossesNamespaces: true, namespaces: name === undefined ? undefined : [name] };
}

/** Calico and Cilium can name a Service. That of a revision is called `istiod-REVISION`. */
function byService(rule: JsonObject): readonly (readonly string[])[] {
  const names = [
    textAt(objectAt(objectAt(rule, 'destination'), 'services'), 'name'),
    ...objectsAt(rule, 'toServices').map((each) => textAt(objectAt(each, 'k8sService'), 'serviceName')),
  ];
  return names.flatMap((name) => {
    const found = /^istiod(?:-(.+))?$/.exec(name ?? '');
    return found === null ? [] : [[found[1] ?? defaultRevision]];
  });
}

function selectsIstiod({ selector, namespaces }: PodSelector): boolean {
  const names = ['app', 'istio', 'app.kubernetes.io/name'].flatMap((key) => namedValues(selector, key));
  const isOfNamespace =
    namespaces?.includes(controlPlaneNamespace) === true && keysOf(selector).every((key) => key === revisionKey);
  return isOfNamespace || names.includes('istiod') || names.includes('pilot');
}

/** Empty: all. In Istio's chart, only the istiod without a revision has the label `istio: pilot`. */
function revisionsOf({ selector }: PodSelector): readonly string[] {
  const named = namedValues(selector, revisionKey);
  return named.length === 0 && namedValues(selector, 'istio').join() === 'pilot' ? [defaultRevision] : named;
}

function namedValues({ matchLabels = {}, matchExpressions = [] }: Selector, key: string): readonly string[] {
  const listed = matchExpressions.filter((each) => each.key === key && each.operator === 'In');
  return [matchLabels[key] ?? [], ...listed.map(({ values = [] }) => values)].flat();
}
