// Network policies that allow egress only to the istiod of some revisions. A proxy of another revision never gets ready.
import { type JsonObject, objectAt, objectsAt, textAt } from '../std/json.ts';
import { calicoSelector } from './calico-selector.ts';
import { controlPlaneNamespace, defaultRevision, namespaceNameKey, revisionKey } from './labels.ts';
import { type FoundSelector, isGlobalPolicy, selectorsIn } from './pod-selectors.ts';
import { keysOf, type PodSelector, type Selector, workloadSelector } from './selector.ts';

/** Each limit as a selector of the policy's pods with the allowed revisions. Cilium's policies can have a list of specs. */
export function istiodLimits(policy: JsonObject): readonly PodSelector[] {
  if (!isNetworkPolicy(textAt(policy, 'kind'))) return [];
  const listed = objectsAt(policy, 'specs').map((spec, i) => limitOf({ ...policy, spec }, ['specs', String(i)]));
  return [limitOf(policy, ['spec']), ...listed].flat();
}

/** Also those of Cilium and Calico, and AdminNetworkPolicies. */
export function isNetworkPolicy(kind = ''): boolean {
  return kind.endsWith('NetworkPolicy');
}

/** The warning for a selector with `limitsIstiod`. `pods` names the pods that it loses. */
export function istiodLimitText(pods: string): Readonly<Record<'code' | 'message' | 'hint', string>> {
  return {
    code: 'selector-loses-pods',
    message: `it allows egress only to the istiod of other revisions, so istiod is unreachable for ${pods}`,
    hint: 'in this rule, select istiod only by `app: istiod`, and apply that first',
  };
}

function limitOf(policy: JsonObject, path: readonly string[]): readonly PodSelector[] {
  const spec = objectAt(policy, 'spec');
  const selectorsOf = (part: JsonObject, isWanted?: typeof selectsIstiod) =>
    selectorsIn({ apiVersion: policy['apiVersion'] ?? '', spec: part }, isWanted);
  const rules = objectsAt(spec, 'egress').filter((rule) =>
    ['Allow', 'Accept'].includes(textAt(rule, 'action') ?? 'Allow'),
  );
  const lists = rules.flatMap((rule) => [...selectorsOf(rule, selectsIstiod).map(revisionsOf), ...byService(rule)]);
  if (lists.length === 0 || lists.some(({ length }) => length === 0) || rules.some(allowsControlPlanes)) return [];
  // A policy without a selector applies to all pods.
  const subject = Object.fromEntries(Object.entries(spec).filter(([key]) => !/^(?:in|e)gress/.test(key)));
  const [own = {}] = selectorsOf(subject).map(({ selector }) => selector);
  const allowed = { key: revisionKey, operator: 'In', values: lists.flat() };
  const selector = { ...own, matchExpressions: [...(own.matchExpressions ?? []), allowed] };
  const crossesNamespaces = isGlobalPolicy(policy);
  const namespaces = crossesNamespaces ? namespacesOf(spec) : ['.'];
  return [{ path: [...path, 'egress'], selector, crossesNamespaces, namespaces, limitsIstiod: true }];
}

/** Whether a rule of a NetworkPolicy allows all pods of the control plane's namespace, on the port of istiod. */
function allowsControlPlanes(rule: JsonObject): boolean {
  const ports = objectsAt(rule, 'ports');
  const isWhole = ({ namespaceSelector, podSelector }: JsonObject): boolean =>
    keysOf(workloadSelector(podSelector)).length === 0 &&
    namedValues(workloadSelector(namespaceSelector), namespaceNameKey).includes(controlPlaneNamespace);
  return (ports.length === 0 || ports.some(({ port }) => port === xdsPort)) && objectsAt(rule, 'to').some(isWhole);
}

const xdsPort = 15_012;

/** Those that a global policy names. Other labels of namespaces are not known here, so they are assumed to match. */
function namespacesOf(spec: JsonObject): readonly string[] | undefined {
  const subject = objectAt(spec, 'subject');
  const ofCalico = textAt(spec, 'namespaceSelector');
  const selector =
    ofCalico === undefined
      ? workloadSelector(subject['namespaces'] ?? objectAt(subject, 'pods')['namespaceSelector'])
      : calicoSelector(ofCalico);
  const names = [namespaceNameKey, 'projectcalico.org/name'].flatMap((key) => namedValues(selector, key));
  return names.length === 0 ? undefined : names;
}

/** Calico and Cilium can name a Service. That of a revision is called `istiod-REVISION`; Istio's charts create two others. */
function byService(rule: JsonObject): readonly (readonly string[])[] {
  const names = [
    textAt(objectAt(objectAt(rule, 'destination'), 'services'), 'name'),
    ...objectsAt(rule, 'toServices').map((each) => textAt(objectAt(each, 'k8sService'), 'serviceName')),
  ];
  return names.flatMap((name) => {
    const found = /^istiod(?:-(?!remote|revision-tag-)(.+))?$/.exec(name ?? '');
    return found === null ? [] : [[found[1] ?? defaultRevision]];
  });
}

function selectsIstiod({ selector, namespaces }: FoundSelector): boolean {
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
