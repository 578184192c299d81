// The objects of a small cluster with Istio, as `kubectl get … -o json` prints them, for commands with --manifests.

const forPods = { rules: [{ operations: ['CREATE'], resources: ['pods'] }] };
const clientConfig = { service: { name: 'istiod-1-25-2', namespace: 'istio-system', path: '/inject' } };
const key = (name: string, operator: string, ...values: readonly string[]): object => ({ key: name, operator, values });
const unlabelled = { matchExpressions: [key('istio.io/rev', 'DoesNotExist'), key('istio-injection', 'DoesNotExist')] };
const enabled = { matchExpressions: [key('istio-injection', 'In', 'enabled')] };

/** The webhooks of istiod's chart for the revision 1-25-2, and those of the default tag. */
export const injectors: readonly object[] = [
  webhooks('istio-sidecar-injector-1-25-2', {}, [
    { namespaceSelector: { matchExpressions: [key('istio.io/rev', 'In', '1-25-2')] } },
    {
      namespaceSelector: unlabelled,
      objectSelector: { matchExpressions: [key('istio.io/rev', 'In', '1-25-2')] },
    },
  ]),
  webhooks('istio-revision-tag-default', { 'istio.io/tag': 'default' }, [{ namespaceSelector: enabled }]),
];

/** The webhook of `enableNamespacesByDefault`. */
export const automaticInjector = webhooks('auto', {}, [{ namespaceSelector: unlabelled }]);

/** The first of `injectors`, for another revision. */
export function injectorOf(revision: string): object {
  return JSON.parse(JSON.stringify(injectors[0]).replaceAll('1-25-2', revision)) as object;
}

function webhooks(name: string, labels: object, selectors: readonly object[]): object {
  return {
    apiVersion: 'admissionregistration.k8s.io/v1',
    kind: 'MutatingWebhookConfiguration',
    metadata: { name, labels: { 'istio.io/rev': '1-25-2', ...labels } },
    webhooks: selectors.map((each, index) => ({ name: `injector-${index}`, ...forPods, clientConfig, ...each })),
  };
}

export function namespace(name: string, labels: object = {}): object {
  return { apiVersion: 'v1', kind: 'Namespace', metadata: { name, labels } };
}

/** `place` is namespace/name. */
export function deployment(place: string, labels: object = {}): object {
  const [of, name] = place.split('/');
  const template = { metadata: { labels }, spec: { containers: [] } };
  return {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name, namespace: of },
    spec: { replicas: 2, template },
  };
}

/** A running pod of a StatefulSet or another owner, with the proxy of a revision. */
export function pod(place: string, owner: string, revision: string): object {
  const [of, name] = place.split('/');
  const [kind, ownerName] = owner.split('/');
  const annotations = { 'sidecar.istio.io/status': JSON.stringify({ revision }) };
  const ownerReferences = [{ apiVersion: 'apps/v1', kind, name: ownerName, uid: owner, controller: true }];
  const metadata = { name, namespace: of, labels: { 'istio.io/rev': revision }, annotations, ownerReferences };
  return { apiVersion: 'v1', kind: 'Pod', metadata, spec: { containers: [] }, status: { phase: 'Running' } };
}

export function listText(...objects: readonly object[]): string {
  return JSON.stringify({ apiVersion: 'v1', kind: 'List', items: objects });
}
