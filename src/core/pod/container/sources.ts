// Looks up values from outside of a container's spec: ConfigMaps, Secrets, fields of the pod, and resources of the node. Messages about missing
// values equal the kubelet's.
import { parseQuantity } from '../../std/quantity.ts';
import { formatLabels } from './downward.ts';
import type { ResourceFieldRef } from './setup.ts';

/** The value of a key: text, or bytes if it is not valid UTF-8. */
export type Content = string | Uint8Array;

/** A ConfigMap or Secret with decoded values. */
export interface KeyedFiles {
  readonly kind: 'ConfigMap' | 'Secret';
  readonly namespace: string;
  readonly name: string;
  readonly data: Readonly<Record<string, Content>>;
}

/** The fields of the pod and its node that a container can refer to. */
export interface PodFields {
  readonly name: string;
  readonly namespace: string;
  readonly uid: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly annotations: Readonly<Record<string, string>>;
  readonly nodeName: string;
  readonly serviceAccountName: string;
  readonly hostIP: string;
  /** undefined before the sandbox exists; volumes are prepared before. */
  readonly podIP: string | undefined;
  /** The node's cores and bytes of memory, which are the values of unset limits. */
  readonly nodeCpus: number;
  readonly nodeMemoryBytes: number;
  /** The resources of the whole pod. A container without a limit has the pod's limit, or else the node's values. */
  readonly resources?: Resources | undefined;
}

export interface Sources {
  /** Absent: root. */
  readonly imageUser?: ImageUser | undefined;
  readonly facts: PodFields;
  readonly objects: readonly KeyedFiles[];
}

/** A value, or the reason why it is missing. */
export type Lookup<T> =
  { readonly found: true; readonly value: T } | { readonly found: false; readonly message: string };

export function findObject(sources: Sources, kind: KeyedFiles['kind'], name: string): Lookup<KeyedFiles> {
  const { namespace } = sources.facts;
  const object = sources.objects.find((one) => one.kind === kind && one.name === name && one.namespace === namespace);
  if (object !== undefined) return { found: true, value: object };
  return { found: false, message: `${kind.toLowerCase()} "${name}" not found` };
}

/** The value of a `fieldRef`. The API server allows all labels or annotations only in volumes; that is not checked here. */
export function fieldValue(facts: PodFields, path: string): Lookup<string> {
  const keyed = /^metadata\.(labels|annotations)\['(.+)'\]$/.exec(path);
  if (keyed !== null) return { found: true, value: facts[keyed[1] as 'labels' | 'annotations'][keyed[2] ?? ''] ?? '' };
  const value = plainFields[path]?.(facts);
  if (value === undefined) return { found: false, message: `unsupported fieldPath: ${path}` };
  return { found: true, value };
}

const plainFields: Readonly<Record<string, (facts: PodFields) => string>> = {
  'metadata.name': (facts) => facts.name,
  'metadata.namespace': (facts) => facts.namespace,
  'metadata.uid': (facts) => facts.uid,
  'metadata.labels': (facts) => formatLabels(facts.labels),
  'metadata.annotations': (facts) => formatLabels(facts.annotations),
  'spec.nodeName': (facts) => facts.nodeName,
  'spec.serviceAccountName': (facts) => facts.serviceAccountName,
  'status.hostIP': (facts) => facts.hostIP,
  'status.hostIPs': (facts) => facts.hostIP,
  'status.podIP': (facts) => facts.podIP ?? '',
  'status.podIPs': (facts) => facts.podIP ?? '',
};

/** The resources of a container, as `resourceFieldRef` reads them. */
export interface Resources {
  readonly requests?: Readonly<Record<string, string | number>> | undefined;
  readonly limits?: Readonly<Record<string, string | number>> | undefined;
}

/** A limit or request in units of the divisor, rounded up. The default of a limit is the node's total. */
export function resourceValue(facts: PodFields, resources: Resources, ref: ResourceFieldRef): Lookup<string> {
  const [list = '', name = ''] = ref.resource.split(/\.(.*)/);
  if ((list !== 'limits' && list !== 'requests') || name === '') {
    return { found: false, message: `unsupported resource: ${ref.resource}` };
  }
  const written = resources[list]?.[name] ?? (list === 'requests' ? resources.limits?.[name] : undefined);
  const nodeAmount = facts.resources?.limits?.[name] ?? { cpu: facts.nodeCpus, memory: facts.nodeMemoryBytes }[name];
  const amount = quantityIn(written ?? (list === 'limits' ? nodeAmount : undefined) ?? 0, ref.divisor ?? 1);
  if (amount === undefined) return { found: false, message: `not a quantity: ${written} in ${ref.divisor ?? 1}` };
  return { found: true, value: String(amount) };
}

/** `amount` in units of `divisor`, rounded up. The API server writes a missing divisor as 0. */
function quantityIn(amount: string | number, divisor: string | number): bigint | undefined {
  const above = parseQuantity(String(amount));
  const below = parseQuantity(String(divisor).replace(/^0$/, '1'));
  if (above === undefined || below === undefined || below <= 0n) return undefined;
  return (above + below - 1n) / below;
}

/** The USER of an image: an id or a name. */
export type ImageUser = number | string;
