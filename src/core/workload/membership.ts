// Whether a workload is in the mesh: whether its pods get a sidecar once they carry the label of a revision.
// The checks and their order are those of Istio's injector (istio/istio pkg/kube/inject/inject.go, injectRequired) and of the selectors that
// call it (chart istio-discovery, templates/mutatingwebhook.yaml).

import {
  controlPlaneNamespace,
  dataplaneModeKey,
  injectKey,
  type Labels,
  revisionKey,
  uninjectedNamespaces,
} from './labels.ts';
import { requestedByNamespace, switchesInjectionOff } from './namespace-label.ts';
import type { PodFacts } from './pod-facts.ts';
import { keysOf, type Selector, selects } from './selector.ts';

export interface NamespaceFacts {
  readonly name?: string | undefined;
  /** Undefined: unknown. */
  readonly labels?: Labels | undefined;
}

/** The part of an injector's configuration that chooses pods. */
export interface InjectionPolicy {
  /** `enabled` or `disabled`. With any other text, which is a configuration error, the injector adds no sidecars. */
  readonly policy: string;
  readonly neverInject: readonly Selector[];
  readonly alwaysInject: readonly Selector[];
}

export interface MembershipFacts {
  /** The known facts. */
  readonly pod?: Partial<PodFacts> | undefined;
  readonly namespace?: NamespaceFacts;
  /** Set if the injector was called for this pod. Then its webhook's selectors already match the pod's namespace. */
  readonly injector?: InjectionPolicy | undefined;
}

export type OutReason =
  | 'host-network'
  | 'system-namespace'
  | 'injection-off'
  | 'ambient'
  | 'label'
  | 'annotation'
  | 'never-selector'
  | 'policy'
  | 'illegal-policy'
  | 'windows';
export type InReason = 'label' | 'annotation' | 'always-selector' | 'policy' | 'default';

export type Membership =
  | { readonly kind: 'in'; readonly because: InReason }
  | { readonly kind: 'out'; readonly because: OutReason }
  /** Nothing keeps the workload out, but the labels of its namespace are not known. */
  | { readonly kind: 'unknown'; readonly because: 'namespace' };

export function membershipOf({ pod = {}, namespace = {}, injector }: MembershipFacts): Membership {
  if (pod.hostNetwork === true) return out('host-network');
  if (namespace.name !== undefined && uninjectedNamespaces.includes(namespace.name)) return out('system-namespace');
  const unselected = injector === undefined ? unselectedBecause(pod, namespace) : undefined;
  if (unselected !== undefined) return out(unselected);
  const chosen = injector === undefined ? explicitChoice(pod) : choiceOf(pod, injector);
  if (chosen?.kind === 'out') return chosen;
  // No proxy runs on Windows.
  if (pod.isWindows === true) return out('windows');
  if (injector === undefined && namespace.labels === undefined) return { kind: 'unknown', because: 'namespace' };
  return chosen ?? { kind: 'in', because: 'default' };
}

/** Whether pods of the namespace may have a sidecar. Injectors follow the label of an ambient namespace too. */
export function mayHaveSidecars(namespace: NamespaceFacts): boolean {
  const { kind, because } = membershipOf({ namespace });
  return kind !== 'out' || (because === 'ambient' && requestedByNamespace(namespace.labels ?? {}) !== undefined);
}

function out(because: OutReason): Membership {
  return { kind: 'out', because };
}

/** Why no webhook calls an injector for a pod with a revision label. Ambient pods count too, because a sidecar would remove them from the ambient mesh. */
function unselectedBecause({ labels }: Partial<PodFacts>, namespace: NamespaceFacts): OutReason | undefined {
  // Gateways of the control plane's namespace request a proxy by a label. No other pod there may get a revision label, because that would inject it.
  const isPlain = labels !== undefined && !requestsProxy(labels);
  if (namespace.name === controlPlaneNamespace && isPlain) return 'system-namespace';
  if (switchesInjectionOff(namespace.labels ?? {})) return 'injection-off';
  const isAmbient = [namespace.labels?.[dataplaneModeKey], labels?.[dataplaneModeKey]].includes('ambient');
  return isAmbient ? 'ambient' : undefined;
}

/** Whether an injector is called for the pod although its namespace has no label (`rev.object` and `object` in Istio's chart). */
function requestsProxy(labels: Labels): boolean {
  return (labels[revisionKey] ?? '') !== '' || labels[injectKey] === 'true';
}

/** The choice in the pod's label, or else in its annotation. Undefined for texts other than "true" and "false". */
function explicitChoice({ labels = {}, annotations = {} }: Partial<PodFacts>): Membership | undefined {
  const label = labels[injectKey];
  const value = label ?? annotations[injectKey];
  const because = label === undefined ? 'annotation' : 'label';
  if (value === 'true') return { kind: 'in', because };
  return value === 'false' ? { kind: 'out', because } : undefined;
}

function choiceOf(pod: Partial<PodFacts>, { policy, neverInject, alwaysInject }: InjectionPolicy): Membership {
  if (policy !== 'enabled' && policy !== 'disabled') return out('illegal-policy');
  const explicit = explicitChoice(pod);
  if (explicit !== undefined) return explicit;
  const matches = (selector: Selector): boolean => isSelector(selector) && selects(selector, pod.labels ?? {});
  if (neverInject.some(matches)) return out('never-selector');
  if (alwaysInject.some(matches)) return { kind: 'in', because: 'always-selector' };
  return { kind: policy === 'enabled' ? 'in' : 'out', because: 'policy' };
}

/** An empty selector of an injector matches nothing, unlike an empty selector of a webhook. */
function isSelector(selector: Selector): boolean {
  return keysOf(selector).length > 0;
}
