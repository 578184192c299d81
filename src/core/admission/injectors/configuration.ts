// The injectors of a cluster: the mutating webhooks of revisions that API servers call for new pods and whose selectors
// contain one of the mesh's labels.
import { compareCodePoints } from '../../std/order.ts';
import {
  keysOf,
  type Labels,
  revisionKey,
  revisionTagKey,
  type Selector,
  selectableLabels,
  selects,
} from '../../workload/index.ts';
import { isDeactivated, isSwitchedOff, meshLabels } from './switched-off.ts';

/** The fields of a MutatingWebhookConfiguration that are used here. */
export interface Configuration {
  readonly metadata: { readonly name: string; readonly labels?: Labels; readonly annotations?: Labels };
  readonly webhooks?: readonly Webhook[];
}

export interface Webhook {
  readonly name: string;
  readonly namespaceSelector?: Selector;
  readonly objectSelector?: Selector;
  readonly matchConditions?: readonly { readonly name: string }[];
  readonly failurePolicy?: string;
  readonly rules?: readonly {
    readonly operations?: readonly string[];
    readonly apiGroups?: readonly string[];
    readonly resources?: readonly string[];
  }[];
  readonly clientConfig?: {
    readonly caBundle?: string;
    readonly url?: string;
    readonly service?: {
      readonly namespace?: string;
      readonly name?: string;
      readonly path?: string;
      readonly port?: number;
    };
  };
}

export interface Injector {
  readonly configuration: string;
  readonly webhook: string;
  /** The revision of the proxy that it injects, from the configuration's labels. */
  readonly revision: string;
  /** The revision tag that it serves. */
  readonly tag: string | undefined;
  readonly namespaceSelector: Selector | undefined;
  readonly objectSelector: Selector | undefined;
  /** The namespace of the Service that it calls. */
  readonly server?: string | undefined;
}

const krisprName = 'krispr.fairway.dev';

/** The injectors, in the order in which API servers call them. */
export function injectorsOf(configurations: readonly Configuration[]): readonly Injector[] {
  const ordered = [...configurations].sort((a, b) => (a.metadata.name < b.metadata.name ? -1 : 1));
  return ordered.flatMap(({ metadata, webhooks = [] }) => {
    const revision = metadata.labels?.[revisionKey] ?? metadata.labels?.['fairway.dev/revision'];
    const own = webhooks.filter((webhook) => revision !== undefined || isOfRevision(webhook));
    return own.filter(isInjector).map(({ name, namespaceSelector, objectSelector, clientConfig }) => ({
      configuration: metadata.name,
      webhook: name,
      revision: revision ?? metadata.name,
      tag: metadata.labels?.[revisionTagKey],
      namespaceSelector,
      objectSelector,
      server: clientConfig?.service?.namespace,
    }));
  });
}

/**
 * Whether it serves another name for a revision. `istioctl install` serves the revision `default` by a tag of the same name, and
 * switches the revision's own injector off (istioctl/pkg/tag/generate.go).
 */
export function isAlias({ metadata: { labels = {} } }: Configuration): boolean {
  return labels[revisionTagKey] !== undefined && labels[revisionTagKey] !== labels[revisionKey];
}

/** Names of the configurations that contain Krispr's webhook. There should be one. */
export function krisprsOf(configurations: readonly Configuration[]): readonly string[] {
  return configurations
    .filter(({ webhooks = [] }) => webhooks.some(({ name }) => name === krisprName))
    .map(({ metadata }) => metadata.name);
}

/** The injectors whose selectors match a pod. */
export function matching(injectors: readonly Injector[], namespace: Labels, pod: Labels): readonly Injector[] {
  return injectors.filter(
    ({ namespaceSelector, objectSelector }) => selects(namespaceSelector, namespace) && selects(objectSelector, pod),
  );
}

/** The revision that Fairway's injector gives to pods that request a sidecar without naming one (`--default-revision`). */
export function ownDefaultRevision(configurations: readonly Configuration[]): string | undefined {
  return injectorsOf(configurations).find(({ webhook }) => webhook === 'namespace.inject.fairway.dev')?.revision;
}

/** The revision that a label `istio.io/rev` stands for: that of the tag's injector, or the label itself. */
export function revisionBehind(injectors: readonly Injector[], label: string): string {
  return injectors.find(({ tag }) => tag === label)?.revision ?? label;
}

/** All revisions and tags in the selectors, sorted. */
export function namedRevisions(injectors: readonly (Injector | Webhook)[]): readonly string[] {
  const selectors = injectors.flatMap(({ namespaceSelector, objectSelector }) => [namespaceSelector, objectSelector]);
  const named = selectors.flatMap((selector) => {
    const expressions = (selector?.matchExpressions ?? []).filter(
      ({ key, operator }) => key === revisionKey && operator === 'In',
    );
    const label = selector?.matchLabels?.[revisionKey];
    return [...expressions.flatMap(({ values = [] }) => values), ...(label === undefined ? [] : [label])];
  });
  return [...new Set(named)].sort(compareCodePoints);
}

/** For configurations without a revision label. Webhooks of other programs may select by the mesh's labels, too. */
function isOfRevision(webhook: Webhook): boolean {
  return namedRevisions([webhook]).length > 0 || isIstioWebhook(webhook.name);
}

export function isIstioWebhook(name: string): boolean {
  return name.endsWith('sidecar-injector.istio.io');
}

export function isInjector(webhook: Webhook): boolean {
  const { name, rules = [], namespaceSelector, objectSelector } = webhook;
  const forPods = rules.some(
    ({ operations = [], resources = [] }) =>
      operations.some((each) => each === 'CREATE' || each === '*') &&
      resources.some((each) => each === 'pods' || each === '*'),
  );
  const keys = [...keysOf(namespaceSelector), ...keysOf(objectSelector)];
  return (
    forPods &&
    name !== krisprName &&
    !isSwitchedOff(webhook) &&
    !isDeactivated(webhook) &&
    keys.some((key) => meshLabels.has(key))
  );
}

/**
 * The webhook configuration of Fairway's injector for a revision. Its name sorts directly before those of Istio's injectors,
 * so that other webhooks, such as Gatekeeper's, still run before the injection.
 */
export function injectConfigurationName(revision: string): string {
  return `istio-fairway-inject-${revision}`;
}

/** The revisions whose sidecars Fairway's own injector adds. istiod adds those of the others. */
export function injectedByFairway(injectors: readonly Injector[]): readonly string[] {
  const own = injectors.filter(({ configuration, revision }) => configuration === injectConfigurationName(revision));
  return [...new Set(own.map(({ revision }) => revision))];
}

/** The revision that istiod gives to pods if neither they nor their namespace have a label (`enableNamespacesByDefault`). */
export function automaticRevision(injectors: readonly Injector[]): string | undefined {
  const selecting = matching(injectors, selectableLabels({ name: 'any', labels: {} }), {});
  return selecting.find(({ configuration, revision }) => configuration !== injectConfigurationName(revision))?.revision;
}
