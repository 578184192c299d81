// How a replacement has ended.
import type { Refusal } from '../../sidecar/handover/index.ts';
import { replacedKey } from '../../workload/index.ts';
import type { Replacement } from './record.ts';

export type Outcome =
  | { readonly kind: 'gone' }
  /** `uncheckedBecause`: why the new proxy was not compared with the old one. */
  | { readonly kind: 'done'; readonly uncheckedBecause?: string }
  /** `pauseMs`: no pod of the workload should be tried for this time. */
  | ({ readonly kind: 'failed' | 'refused'; readonly pauseMs?: number } & Refusal);

const notReleased: Outcome = {
  kind: 'refused',
  because: 'its ReplicaSet did not release the pod, for example because a policy forbids pods without an owner',
  hint: `let the policy accept pods with the annotation ${replacedKey}, or restart the workload`,
  // Each attempt stops the ReplicaSet for half a minute.
  pauseMs: 3_600_000,
};

/** The outcome of a replacement that was undone. */
export function outcomeOf({ undone, deployment, to, defect }: Replacement): Outcome {
  if (undone === 'defect') return { kind: 'failed', because: `in a new pod with ${to}, ${defect}` };
  if (undone === 'not-ready')
    return {
      kind: 'failed',
      because: `a new pod of Deployment ${deployment} with ${to} was not ready within progressDeadlineSeconds`,
    };
  // This says nothing about the new revision, so it must not stop the moves of other workloads.
  if (undone === 'never-ready') return refused(`neither the pod nor a new one with ${to} is ready`);
  if (undone === 'no-proxy')
    return wrongProxy(
      `a new pod of Deployment ${deployment} got no proxy`,
      'delete that pod if it still exists; `fairway doctor` checks Krispr and the injectors',
    );
  if (undone === 'other-proxy')
    return wrongProxy(
      `a new pod of Deployment ${deployment} did not get ${to}`,
      "see the Deployment's Events; `fairway doctor` checks Krispr",
    );
  if (undone === 'others') return refused(`another old pod of Deployment ${deployment} is not ready`);
  if (undone === 'not-released') return notReleased;
  if (undone === 'not-evicted') return refused('a PodDisruptionBudget or a policy denied the eviction of the pod');
  return refused(`Deployment ${deployment} changed or got no new pod, so the replacement was undone`);
}

function wrongProxy(what: string, hint: string): Outcome {
  return { kind: 'refused', because: `${what}, so the replacement was undone`, hint };
}

export function refused(because: string): Outcome {
  return { kind: 'refused', because };
}
