// The inputs of lost-selection.ts: objects that depend on the revision, and pods whose revision changes.
import type { Labels } from './labels.ts';
import type { PodSelector } from './selector.ts';

/** A selector that depends on the revision, and its object. */
export interface Selecting extends PodSelector {
  readonly kind: string;
  readonly namespace: string | undefined;
  readonly name: string;
  /** Whether its namespace is Istio's root namespace. This is assumed for istio-system. */
  readonly isInRoot?: boolean | undefined;
  /** It stands for selectors that are too large to keep, and is assumed to lose all pods that they could select. */
  readonly isTooLarge?: true;
}

/** The kind of a `Selecting` from discovery.ts. Its name is that of the ConfigMaps. */
export const discoveryKind = 'discoverySelectors';
/** Ends that name if the revisions ignore their root namespace. That does not stop a rollback, whose cause may be a policy there. */
export const rootSuffix = ':root';

/** Pods whose revision label changes. */
export interface ChangedPods {
  readonly namespace: string | undefined;
  readonly before: Labels;
  readonly after: Labels;
  /** The labels are those of a running pod, and not of a template. */
  readonly areComplete?: true;
  /** Whether they may have a further label that `before` lacks. Conditions for it are assumed to match. */
  readonly mayHave?: (key: string) => boolean;
}

/** The versions of the proxies of each revision. */
export interface ProxyVersions {
  /** Undefined: unknown. */
  readonly versionOf: (revision: string) => string | undefined;
  /** Undefined if the pattern is too large, or the namespace of its object has too many. */
  readonly matches: (pattern: string, version: string, namespace: string | undefined) => boolean | undefined;
}
