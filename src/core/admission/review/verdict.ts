// The inputs and the result of Krispr's decision about one pod.
import type { Assignment } from '../../rollout/spec/index.ts';
import type { SelectedPod } from './selection.ts';

/** The parts of rollouts.yml and fairway.yml that admission needs. */
export interface Rules {
  readonly assignmentOf: (namespace: string) => Assignment;
  /** The age limit for a namespace's bucket and a pod's revision, in milliseconds. With 0 every pod gets the current revision. */
  readonly remutateAfterMs: (bucket: string, revision: string) => number;
  readonly isRetired: (revision: string) => boolean;
  readonly unlabelled: (namespace: string) => 'leave' | 'label';
  /** Whether the first revision is newer than the second. */
  readonly isNewer: (revision: string, than: string) => boolean;
  /** Whether the first revision is known to be older. Unlike `isNewer`, it does not order names such as `canary` and `stable`. */
  readonly isOlder?: (revision: string, than: string) => boolean;
  /** The version of Istio. Default: the one in the name. */
  readonly versionOf?: (revision: string) => string | undefined;
}

/** What the decision depends on. */
export interface NewPod extends SelectedPod {
  /** The pod is not in the mesh. */
  readonly isOutside: boolean;
  /** What a label of its namespace requests: a revision, or a tag and its revision. The proxy then does not depend on the pod's label. */
  readonly requested?: readonly string[] | undefined;
  /** Why its agent would not start with this revision; undefined if it would start. */
  readonly breaksWith?: (revision: string) => string | undefined;
  /** Whether an injector selects it with its own labels, or with this revision. */
  readonly isInjected?: (revision?: string) => boolean;
  readonly harmOf?: (revision: string) => Harm | undefined;
}

export interface Harm {
  readonly because: 'rejected' | 'gateway-revision' | 'proxy-failing';
  readonly why: string;
  /** The pod's own label has the same harm, or is not known to work, so keeping it does not help. */
  readonly harmsOwnLabel?: boolean;
  /** A revision without this harm, if one is known. */
  readonly instead?: string | undefined;
}

export type Verdict =
  | { readonly kind: 'leave'; readonly because: LeaveReason; readonly note?: string }
  | {
      readonly kind: 'label';
      readonly because: LabelReason;
      readonly revision: string;
      readonly from: string | undefined;
      readonly movesBack: boolean;
      readonly note?: string;
    };

export type LeaveReason =
  | 'outside'
  | 'unlabelled'
  | 'current'
  | 'unresolved'
  | 'wanted-unserved'
  | 'tag'
  | 'namespace-label'
  | 'selector'
  | 'owner-unknown'
  | 'pinned-image'
  | Harm['because']
  | 'young';
export type LabelReason = 'held' | 'unlabelled' | 'retired' | 'unserved' | 'forced' | 'age' | Harm['because'];
