// The keys and namespaces by which Kubernetes and Istio decide about a workload's sidecar.
import { asObject, type JsonObject, objectOf } from '../std/json.ts';

export type Labels = Readonly<Record<string, string>>;

/** Labels or annotations from a manifest, which may hold numbers and truth values where the API has texts. */
export function textMap(map: unknown): Labels {
  const values = asObject(map);
  for (const key in values) if (typeof values[key] !== 'string') return converted(values);
  return values as Labels;
}

function converted(map: JsonObject): Labels {
  return objectOf(Object.entries(map).map(([key, value]) => [key, labelText(value)]));
}

/** A label's value as text. */
export function labelText(value: unknown): string {
  if (typeof value === 'string') return value;
  return typeof value === 'number' || typeof value === 'boolean' ? String(value) : '';
}

/** Label of a pod or a namespace: the revision, or a revision tag, whose injector adds the proxy. */
export const revisionKey = 'istio.io/rev';

/** The name of a control plane that was installed without one, and of the revision tag that can take its place. */
export const defaultRevision = 'default';

/** A revision that no injector serves. Dry runs use it to test Krispr, which must replace it. */
export const unserved = 'fairway-doctor';

/** Label of a webhook configuration: the revision tag that it serves. */
export const revisionTagKey = 'istio.io/tag';

/** Label of a namespace: `enabled` gives every pod the default revision, any other value switches injection off. */
export const injectionKey = 'istio-injection';

/** Label or annotation of a pod: `"true"` or `"false"`. The label wins. */
export const injectKey = 'sidecar.istio.io/inject';

/** Annotation of an injected pod: the injector's report as JSON. */
export const injectionStatusKey = 'sidecar.istio.io/status';

/** Label of a namespace or a pod: `ambient` means that ztunnel replaces the sidecar. */
export const dataplaneModeKey = 'istio.io/dataplane-mode';

/** Label that the API server puts on every namespace: its name. */
export const namespaceNameKey = 'kubernetes.io/metadata.name';

export const controlPlaneNamespace = 'istio-system';

/** Istio's injector adds no proxy here, regardless of a pod's labels (istio/istio pkg/kube/inject/initializer.go, IgnoredNamespaces). */
export const uninjectedNamespaces: readonly string[] = [
  'kube-system',
  'kube-public',
  'kube-node-lease',
  'local-path-storage',
];

/** The namespaces of Kubernetes and Istio. rollouts.yml assigns no revision to them, except to istio-system by its exact name. */
export const systemNamespaces: ReadonlySet<string> = new Set([...uninjectedNamespaces, controlPlaneNamespace]);

/** Annotation of a pod: the names of its injection templates, separated by commas. */
export const templatesKey = 'inject.istio.io/templates';

/** The label of the namespaces that AKS manages. Krispr leaves them out. */
export const aksLabel = { key: 'kubernetes.azure.com/managedby', value: 'aks' } as const;

/** Since version 1.35, Kubernetes copies these labels from a node to its pods. */
export const topologyKeys: readonly string[] = ['topology.kubernetes.io/region', 'topology.kubernetes.io/zone'];
