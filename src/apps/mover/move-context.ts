// What the move of one pod needs, and how it can end.
import {
  type HandoverPolicy,
  hasApplicationFailed,
  isDeleted,
  type Pod,
  type Step,
} from '../../core/sidecar/handover/index.ts';
import type { Direction } from './downgrade.ts';
import type { Access, PodName } from './pod-client.ts';
import type { ProvenProxies } from './proven-proxies.ts';
import type { RestartGate } from './restart-gate.ts';
import type { StartLimit } from './start-limit.ts';

export interface PodMove extends PodName, Direction {
  /** The pod as the destination's injector would create it. */
  readonly injected: Pod;
  /** For the way back, a rollback or a hold. */
  readonly isRescue?: boolean;
  /** The mover continues an upgrade of an earlier leader. If that has failed, it is not repeated. */
  readonly continuesUpgrade?: boolean;
  /**
   * Why the move has failed before this call. The call then starts no bridge, and restarts the pod's own proxy if that is closed.
   * Its `destination` comes from annotations that a tenant can forge, so the failure must not affect other pods.
   */
  readonly failure?: string;
  /** On its way back, a gateway may lose ports and hosts (`--allow-config-loss`). */
  readonly mayLoseHosts?: boolean;
}

export interface MoveContext extends Access {
  readonly policy: HandoverPolicy;
  readonly gate: RestartGate;
  readonly proven: ProvenProxies;
  readonly starts: StartLimit;
  /** Called as soon as a comparison has found a defect. */
  readonly onDefect?: ((kind: DefectKind) => void) | undefined;
  readonly nowMs: () => number;
  readonly sleep: (ms: number) => Promise<void>;
}

export type Outcome =
  | Extract<Step, { readonly kind: 'stays' | 'failed' | 'stopped' }>
  | {
      readonly kind: 'done';
      /** Whether the pod has another proxy than it was created with. */
      readonly canGoBack: boolean;
    }
  /** The pod has completed, was deleted, or has failed before its move. */
  | { readonly kind: 'gone' }
  /** A later call moves the pod. */
  | { readonly kind: 'taken-over' };

/** For a pod that has ended or was deleted. If it has failed, the new proxy may be the reason, so other pods must not follow. */
export function outcomeOfEnd(pod: Pod | undefined): Outcome {
  const hasFailed =
    pod !== undefined && !isDeleted(pod) && (pod.status?.phase === 'Failed' || hasApplicationFailed(pod));
  return hasFailed
    ? { kind: 'stopped', because: 'the pod has failed during its move', isFinal: true }
    : { kind: 'gone' };
}

/** The proxy of a new pod would also have a defect of the kind `configuration`. */
export type DefectKind = 'configuration' | 'in-place';
