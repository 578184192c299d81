// Labels that pods have but their template lacks. A selector may name them beside the revision.
import { objectOf } from '../std/json.ts';
import { type Labels, revisionKey } from './labels.ts';
import type { Selector } from './selector.ts';

/** An injector adds these, after Krispr has seen the pod. */
export const injectedKeys: readonly string[] = [
  'service.istio.io/canonical-name',
  'service.istio.io/canonical-revision',
  'security.istio.io/tlsMode',
  'topology.istio.io/network',
];

/** Controllers add these when they create a pod, and the API server those of the node's topology. */
const ofCluster =
  /^(?:(?:statefulset|apps|batch|topology)\.kubernetes\.io\/|(?:rollouts-)?pod-template-hash$|controller-revision-hash$|job-name$)/;

/** istiod adds these before it compares a selector of Istio's. The pod itself does not get them. */
const ofIstiod =
  /^(?:topology\.istio\.io\/(?:cluster|network|subzone)|topology\.kubernetes\.io\/(?:region|zone)|kubernetes\.io\/hostname)$/;

export function isAddedLabel(key: string): boolean {
  return injectedKeys.includes(key) || ofCluster.test(key) || ofIstiod.test(key);
}

/** The selector without conditions for such labels, unless the template has them. Their values are unknown, so they are assumed to match. */
export function forTemplate(selector: Selector, template: Labels): Selector {
  return onlyKnown(selector, (key) => Object.hasOwn(template, key) || !isAddedLabel(key));
}

/** As `forTemplate`, for a running pod. It lacks only the labels of istiod. */
export function forPod(selector: Selector, labels: Labels): Selector {
  return onlyKnown(selector, (key) => Object.hasOwn(labels, key) || !ofIstiod.test(key));
}

export function onlyKnown(
  { matchLabels = {}, matchExpressions = [] }: Selector,
  isKnown: (key: string) => boolean,
): Selector {
  return {
    matchLabels: objectOf(Object.entries(matchLabels).filter(([key]) => isKnown(key))),
    matchExpressions: matchExpressions.filter(({ key }) => isKnown(key)),
  };
}

/**
 * Compares a Service's selector, which contains the revision, with a new pod. Undefined if they do not match.
 * `possible`: they match only if the pod gets more labels at run time.
 * Reads only the selector's keys, because a pod can have thousands of labels.
 */
export function serviceMatch(selector: Labels, labels: Labels): 'certain' | 'possible' | undefined {
  const differing = Object.keys(selector).filter((key) => labels[key] !== selector[key]);
  if (differing.some((key) => key === revisionKey || Object.hasOwn(labels, key))) return undefined;
  if (differing.every((key) => injectedKeys.includes(key))) return 'certain';
  return namesOwnLabel(selector, labels) ? 'possible' : undefined;
}

/**
 * Whether a Service's selector names one of the pod's own labels. The pod may then get the selector's other labels at run time, as the primary
 * of a database does.
 */
function namesOwnLabel(selector: Labels, labels: Labels): boolean {
  return Object.keys(selector).some((key) => key !== revisionKey && Object.hasOwn(labels, key));
}

/** A Service's selector without the labels that the pod may get at run time. */
export function withoutLaterLabels(selector: Selector, labels: Labels): Selector {
  const { matchLabels = {} } = selector;
  if (!namesOwnLabel(matchLabels, labels)) return selector;
  const isKept = (key: string): boolean => key === revisionKey || Object.hasOwn(labels, key) || isAddedLabel(key);
  return { ...selector, matchLabels: objectOf(Object.entries(matchLabels).filter(([key]) => isKept(key))) };
}

/** Whether both are equal without the added labels and the revision. */
export function haveSameOwnLabels(a: Labels, b: Labels): boolean {
  const isIn = (some: Labels, other: Labels): boolean =>
    Object.keys(some).every((key) => some[key] === other[key] || key === revisionKey || isAddedLabel(key));
  return a === b || (isIn(a, b) && isIn(b, a));
}
