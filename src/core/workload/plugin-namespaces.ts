// The selectors of namespaces in the policies of Cilium and Calico, and in the cluster-wide policies of Kubernetes.
import { asObject, isObject, type JsonObject, objectAt, objectsAt, textAt } from '../std/json.ts';
import { calicoTest } from './calico-selector.ts';
import { namespaceNameKey } from './labels.ts';
import { overridingKeys } from './namespace-label.ts';
import { keysOf, type LabelTest, labelTest, negated, renameKeys, type Selector, workloadSelector } from './selector.ts';

interface Peer {
  readonly selects: LabelTest;
  /** A text that contains the keys that it tests. */
  readonly keys: string;
  /** What else it selects by, such as the labels of pods. */
  readonly rest: Selector;
}

/** Limits the time for a hostile policy. */
const mostTests = 100;

/** Each test must stay true for a namespace whose labels change. */
export function pluginNamespaceTests(policy: JsonObject): readonly LabelTest[] {
  const specs = [objectAt(policy, 'spec'), ...objectsAt(policy, 'specs')];
  const own = textAt(objectAt(policy, 'metadata'), 'namespace');
  return specs.flatMap((spec) => [...subjectTests(spec, own), ...ruleTests(spec)]).slice(0, mostTests);
}

/** A policy can allow and deny, so it must neither lose nor gain a namespace. */
function subjectTests({ subject, endpointSelector, namespaceSelector = null }: JsonObject, own: string | undefined) {
  const tests = peerTests([asObject(subject ?? endpointSelector ?? { namespaceSelector })]);
  const isInScope = labelTest(own === undefined ? {} : { matchLabels: { [namespaceNameKey]: own } });
  return [...tests, ...tests.map(negated)].map(
    (test): LabelTest =>
      (labels) =>
        isInScope(labels) && test(labels),
  );
}

/** A rule that denies or passes must not gain a namespace either. */
function ruleTests(spec: JsonObject): readonly LabelTest[] {
  return ['ingress', 'egress', 'ingressDeny', 'egressDeny'].flatMap((list) =>
    objectsAt(spec, list).flatMap((rule) => {
      const tests = Object.values(rule).flatMap((peers) =>
        peerTests((Array.isArray(peers) ? peers : [peers]).filter(isObject)),
      );
      return list.endsWith('Deny') || /Deny|Pass/.test(textAt(rule, 'action') ?? '')
        ? [...tests, ...tests.map(negated)]
        : tests;
    }),
  );
}

/** Peers can replace each other if they differ only in their namespaces. */
function peerTests(items: readonly JsonObject[]): readonly LabelTest[] {
  const peers = items.slice(0, mostTests).flatMap((item) => peerOf(item) ?? []);
  const groups = Map.groupBy(peers, ({ rest }) => JSON.stringify(rest));
  const used = [...groups.values()].filter((some) =>
    some.some(({ keys }) => overridingKeys.some((key) => keys.includes(key))),
  );
  return used.map((some) => (labels) => some.some(({ selects }) => selects(labels)));
}

function peerOf(item: JsonObject): Peer | undefined {
  const { namespaces, namespaceSelector: value = namespaces, podSelector } = asObject(item['pods'] ?? item);
  if (typeof value === 'string')
    return { selects: calicoTest(value.replaceAll('projectcalico.org/name', namespaceNameKey)), keys: value, rest: {} };
  if (isObject(value)) return peerWith(workloadSelector(value), workloadSelector(podSelector));
  const selector = workloadSelector(item);
  const namespace = renameKeys(selector, ciliumNamespaceKey);
  const rest = renameKeys(selector, (key) => (ciliumNamespaceKey(key) ? undefined : key));
  return keysOf(namespace).length === 0 ? undefined : peerWith(namespace, rest);
}

function peerWith(namespace: Selector, rest: Selector): Peer {
  return { selects: labelTest(namespace), keys: keysOf(namespace).join(), rest };
}

/** Cilium gives each pod the labels of its namespace, with this prefix. */
const ciliumPrefix = /^(?:k8s:|any:)?io\.cilium\.k8s\.namespace\.labels\./;

function ciliumNamespaceKey(key: string): string | undefined {
  if (/^(?:k8s:|any:)?io\.kubernetes\.pod\.namespace$/.test(key)) return namespaceNameKey;
  return ciliumPrefix.test(key) ? key.replace(ciliumPrefix, '') : undefined;
}
