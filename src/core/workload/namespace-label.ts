// The label of a namespace that decides about the sidecars of its pods, regardless of their own labels.
import { shellWord } from '../std/shell-flag.ts';
import { defaultRevision, injectionKey, type Labels, namespaceNameKey, revisionKey } from './labels.ts';

export interface OverridingLabel {
  readonly label: string;
  readonly value: string;
}

/** In the order in which injectors read them. */
export const overridingKeys: readonly string[] = [injectionKey, revisionKey];

/** The label because of which injectors ignore the revision labels of pods. */
export function overridingLabel(labels: Labels): OverridingLabel | undefined {
  const label = overridingKeys.find((key) => labels[key] !== undefined);
  return label === undefined ? undefined : { label, value: labels[label] ?? '' };
}

/** The revision or revision tag that the labels of a namespace request for all its pods. */
export function requestedByNamespace(labels: Labels): string | undefined {
  const { label, value } = overridingLabel(labels) ?? {};
  if (label === revisionKey) return value;
  return value === 'enabled' ? defaultRevision : undefined;
}

/** Injectors skip a namespace whose `istio-injection` has any other value than `enabled`. */
export function switchesInjectionOff(labels: Labels): boolean {
  return (labels[injectionKey] ?? 'enabled') !== 'enabled';
}

/** The labels that a namespaceSelector matches. The API server adds the name, which manifests may lack. */
export function selectableLabels({ name, labels }: { readonly name: string; readonly labels: Labels }): Labels {
  return { ...labels, [namespaceNameKey]: name };
}

export function withoutOverriding(labels: Labels): Labels {
  return Object.fromEntries(Object.entries(labels).filter(([key]) => !overridingKeys.includes(key)));
}

/** The labels after `relabelCommand`. */
export function withRevision(labels: Labels, revision: string): Labels {
  return { ...withoutOverriding(labels), [revisionKey]: revision };
}

export const adoptHint = '`fairway adopt` shows the next safe step';

/** How to get rid of an overriding label without an outage. */
export const overridingLabelHint = `${adoptHint}. Do not remove this label before: without any label, new pods have no sidecar`;

/**
 * Gives new pods of a namespace another revision; running pods stay as they are. `istio-injection` has to go, because injectors read it first.
 * `labels` are those of the namespace, or undefined if they are unknown: kubectl prints "not found" when it removes a missing label.
 */
export function relabelCommand(namespace: string, revision: string, labels: Labels | undefined): string {
  const removal = labels === undefined || injectionKey in labels ? ` ${injectionKey}-` : '';
  return `kubectl label namespace ${shellWord(namespace)}${removal} ${revisionKey}=${shellWord(revision)} --overwrite`;
}

/**
 * `relabelCommand` with what to check first, for programs whose user may not read the objects that depend on the label.
 * That part is a comment, because users paste the rest of the line into a shell.
 */
export function relabelHint(namespace: string, revision: string, labels: Labels | undefined): string {
  const condition = 'unless discoverySelectors, policies, Gateways or objects of Istio use the old revision';
  return `run: ${relabelCommand(namespace, revision, labels)} # ${condition}`;
}

/** `isAutomatic`: the mesh injects namespaces without labels. `istioctl tag set default` ends that unless it has the flag. */
export function setTagCommand(tag: string, isAutomatic: boolean): string {
  const flag = isAutomatic && tag === 'default' ? ' --auto-inject-namespaces' : '';
  return `istioctl tag set ${tag} --revision REVISION --overwrite${flag}`;
}

/** For a namespace whose Pod Security level, LimitRange or quota rejects the sidecar of a revision. */
export function admitHint(revision: string): string {
  return `first let the namespace accept the sidecar of ${revision}: check its injector, its image, its resources, its seccomp profile and the value pilot.cni.enabled`;
}
