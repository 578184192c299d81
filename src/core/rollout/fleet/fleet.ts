// The settings of fairway.yml, with defaults. Durations are in milliseconds.

import type { Pattern } from '../../formats/pattern/index.ts';
import { dayMs } from '../../std/duration.ts';
import { defaultMover, type FleetMover } from './mover.ts';

export interface FleetRevision {
  readonly name: string;
  readonly proxyImage?: string;
  /** host:port of the revision's control plane, as PROXY_CONFIG names it. */
  readonly discoveryAddress?: string;
  /** When the revision was installed. */
  readonly sinceMs?: number;
  /** Injectors no longer serve it, so its label is always replaced. */
  readonly retired: boolean;
  /** Overrides the settings of the bucket and the fleet. */
  readonly remutateAfterMs?: number;
}

export interface FleetBucket {
  /** `exact`: the lock also remembers names, so that the shares of small buckets are exact. */
  readonly mode: 'slots' | 'exact';
  readonly remutateAfterMs?: number;
}

/** A custom kind with a pod template. */
export interface FleetKind {
  /** As in apiVersion: `argoproj.io/v1alpha1`, or the group alone for every version. */
  readonly apiVersion: string;
  readonly kind: string;
  /** JSON pointer (RFC 6901) to the pod template. */
  readonly template: string;
}

/** The differences of one cluster from the fleet. */
export interface FleetCluster {
  /** Path of its own rollouts.yml, relative to fairway.yml. */
  readonly rollouts?: string;
  readonly proxiesPerMinute?: number;
  readonly exclude: readonly Pattern[];
}

export interface UnlabelledRule {
  readonly pattern: Pattern;
  readonly action: 'label' | 'leave';
}

/** How proxies start and stop. The hooks are those of a container's `lifecycle`. */
export interface FleetLifecycle {
  readonly hold?: boolean;
  readonly postStart?: FleetHook;
  readonly preStop?: FleetHook;
  readonly lifecycleMode?: 'merge' | 'replace';
  readonly terminationDrainDurationMs?: number;
  /** How long a draining Envoy accepts new connections. */
  readonly drainDurationMs?: number;
  readonly exitOnZero?: 'off' | 'connections' | 'requests';
  readonly minimumDrainDurationMs?: number;
}

/** A lifecycle handler of Kubernetes: `exec`, `httpGet` or `sleep`. */
export type FleetHook = Readonly<Record<string, Readonly<Record<string, unknown>>>>;

/** The workloads whose application gets a preStop hook that waits until clients have removed its endpoint. */
export interface FleetShutdownGuard {
  /** Absent: every bucket. */
  readonly buckets?: readonly string[];
  readonly seconds: number | 'auto';
}

/** A place of fairway.yml that names a bucket of rollouts.yml. */
export interface BucketReference {
  readonly bucket: string;
  readonly file?: string;
  readonly line: number;
  readonly column: number;
}

export interface Fleet {
  /** Absent: any revision name is valid. */
  readonly revisions?: ReadonlyMap<string, FleetRevision>;
  readonly buckets: ReadonlyMap<string, FleetBucket>;
  readonly bucketReferences: readonly BucketReference[];
  /** Namespaces that are not in the mesh, in addition to those of Kubernetes and Istio. */
  readonly exclude: readonly Pattern[];
  readonly salt: string;
  readonly defaultBucket: string;
  /** Admission relabels pods whose workload was last deployed longer ago than this. */
  readonly remutateAfterMs: number;
  readonly maxNodeLifetimeMs?: number;
  /** Absent: any cluster name is valid, and all clusters have the same settings. */
  readonly clusters?: ReadonlyMap<string, FleetCluster>;
  readonly kinds: readonly FleetKind[];
  /** The label of a workload or namespace that contains its owner. */
  readonly ownerLabel?: string;
  /** What admission does with pods without the label. The longest pattern that matches wins; the default is `leave`. */
  readonly unlabelled: readonly UnlabelledRule[];
  readonly mover: FleetMover;
  readonly lifecycle?: FleetLifecycle;
  readonly shutdownGuard?: FleetShutdownGuard;
  /** The minor version of the oldest Kubernetes in the fleet. Absent: all features are available. */
  readonly kubernetesMinor?: number;
}

/** The settings of a fleet without fairway.yml, and the default of each setting. */
export const defaultFleet: Fleet = {
  buckets: new Map(),
  bucketReferences: [],
  exclude: [],
  salt: '',
  defaultBucket: 'production',
  remutateAfterMs: 14 * dayMs,
  kinds: [],
  unlabelled: [],
  mover: defaultMover,
};
