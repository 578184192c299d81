// The mutating webhook configurations: that of Krispr, and one for each revision that Fairway injects. An injector's
// webhooks select the same pods as the five webhooks of Istio's own configuration (chart istio-discovery,
// templates/mutatingwebhook.yaml).
import {
  aksLabel,
  injectionKey,
  injectKey,
  movedProxyKey,
  namespaceNameKey,
  revisionKey,
  systemNamespaces,
  uninjectedNamespaces,
} from '../../workload/index.ts';
import { injectConfigurationName } from '../injectors/index.ts';
import { appName, type InjectedRevision, type InstallOptions, type KubeObject, ownLabels } from './options.ts';

/** API servers call configurations in the order of their names, so this one must come before all injectors. */
export const krisprConfigurationName = 'fairway-1-krispr';

export { injectConfigurationName };

export function krisprConfiguration(options: InstallOptions): KubeObject {
  const { selectors, conditions } = krisprSelectors(options);
  const webhook = {
    name: 'krispr.fairway.dev',
    clientConfig: clientConfig(options, '/krispr'),
    ...createPods,
    ...selectors,
    matchConditions: conditions,
    // If the server is down, pods keep the label from CI, which is valid. The short time-out limits the delay of new
    // pods.
    failurePolicy: 'Ignore',
    timeoutSeconds: 2,
    sideEffects: 'NoneOnDryRun',
    reinvocationPolicy: 'Never',
  };
  return configuration(krisprConfigurationName, { 'app.kubernetes.io/component': 'krispr' }, [webhook]);
}

/** The pods that Krispr reviews, for both the webhook and the policy. */
export function krisprSelectors({ namespace }: InstallOptions) {
  return {
    selectors: {
      namespaceSelector: { matchExpressions: [notNamed([...uninjectedNamespaces, namespace]), notOfAks] },
      objectSelector: { matchExpressions: [notIn(injectKey, ['false'])] },
    },
    conditions: [onPodNetwork, noMirrorPod, noMovedPod],
  } as const;
}

export function injectConfiguration(options: InstallOptions, revision: InjectedRevision): KubeObject {
  const webhooks = selections(revision).map(({ name, namespaces, pods }) => ({
    name: `${name}.inject.fairway.dev`,
    clientConfig: clientConfig(options, `/inject/${revision.name}`),
    ...createPods,
    namespaceSelector: {
      matchExpressions: [...namespaces, notNamed([...excludedNamespaces(name), options.namespace])],
    },
    objectSelector: { matchExpressions: pods },
    matchConditions: [onPodNetwork],
    // A pod without its sidecar would send traffic unencrypted, so it must not start.
    failurePolicy: 'Fail',
    timeoutSeconds: 10,
    sideEffects: 'None',
    // If a later webhook adds containers, their probes must be rewritten too.
    reinvocationPolicy: 'IfNeeded',
  }));
  const labels = { 'app.kubernetes.io/component': 'injector', 'fairway.dev/revision': revision.name };
  return configuration(injectConfigurationName(revision.name), labels, webhooks);
}

interface Selection {
  readonly name: string;
  readonly namespaces: readonly KubeObject[];
  readonly pods: readonly KubeObject[];
}

/** At most one of them selects a pod, also across revisions if only one revision is the default. */
function selections({ name, isDefault, everyNamespace }: InjectedRevision): readonly Selection[] {
  const neither = [absent(revisionKey), absent(injectionKey)];
  const named: readonly Selection[] = [
    {
      name: 'rev.namespace',
      namespaces: [isIn(revisionKey, [name]), absent(injectionKey)],
      pods: [notIn(injectKey, ['false'])],
    },
    { name: 'rev.object', namespaces: neither, pods: [notIn(injectKey, ['false']), isIn(revisionKey, [name])] },
  ];
  if (!isDefault) return named;
  const byDefault: readonly Selection[] = [
    { name: 'namespace', namespaces: [isIn(injectionKey, ['enabled'])], pods: [notIn(injectKey, ['false'])] },
    { name: 'object', namespaces: neither, pods: [isIn(injectKey, ['true']), absent(revisionKey)] },
  ];
  const auto: Selection = {
    name: 'auto',
    namespaces: [...neither, notOfAks],
    pods: [absent(injectKey), absent(revisionKey)],
  };
  return [...named, ...byDefault, ...(everyNamespace ? [auto] : [])];
}

/** `auto` selects pods that do not request a sidecar. Those of the control plane must not get one. */
function excludedNamespaces(selection: string): Iterable<string> {
  return selection === 'auto' ? systemNamespaces : uninjectedNamespaces;
}

export const createPods = {
  admissionReviewVersions: ['v1'],
  rules: [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['pods'], scope: 'Namespaced' }],
  matchPolicy: 'Equivalent',
} as const;

const onPodNetwork = {
  name: 'on-pod-network',
  expression: '!has(object.spec.hostNetwork) || !object.spec.hostNetwork',
} as const;

const noMirrorPod = {
  name: 'no-mirror-pod',
  expression: "!has(object.metadata.annotations) || !('kubernetes.io/config.mirror' in object.metadata.annotations)",
} as const;

/** `fairway move --to` creates such pods, as dry runs only, to ask for the proxy of a revision. Other pods can have the annotation from their template. */
const noMovedPod = {
  name: 'no-moved-pod',
  expression: `!request.dryRun || !has(object.metadata.annotations) || !('${movedProxyKey}' in object.metadata.annotations)`,
} as const;

/** AKS would edit the selectors, and each later server-side apply would fail with a conflict. `notOfAks` excludes its namespaces instead. */
const withoutAksEnforcer = { 'admissions.enforcer/disabled': 'true' };
const notOfAks = notIn(aksLabel.key, [aksLabel.value]);

function configuration(
  name: string,
  labels: Readonly<Record<string, string>>,
  webhooks: readonly KubeObject[],
): KubeObject {
  return {
    apiVersion: 'admissionregistration.k8s.io/v1',
    kind: 'MutatingWebhookConfiguration',
    metadata: { name, labels: { ...ownLabels, ...labels }, annotations: withoutAksEnforcer },
    webhooks,
  };
}

function clientConfig({ namespace, caBundle }: InstallOptions, path: string): KubeObject {
  return { service: { namespace, name: appName, path, port: 443 }, ...(caBundle === '' ? {} : { caBundle }) };
}

function notNamed(namespaces: readonly string[]): KubeObject {
  return notIn(namespaceNameKey, namespaces);
}

function isIn(key: string, values: readonly string[]): KubeObject {
  return { key, operator: 'In', values };
}

function notIn(key: string, values: readonly string[]): KubeObject {
  return { key, operator: 'NotIn', values };
}

function absent(key: string): KubeObject {
  return { key, operator: 'DoesNotExist' };
}
