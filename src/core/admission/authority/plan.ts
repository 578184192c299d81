// The next step of a server's own certificate authority: it creates a root, issues leaves, and replaces the root before
// it expires.
//
//   make-root ──▶ issue-leaf ──▶ make-next ──▶ promote-next ──▶ issue-leaf ──▶ drop-previous
//                                    ▲                                               │
//                                    └───────────────────────────────────────────────┘
//
// - issue-leaf: there is no leaf of the current root, or two thirds of its lifetime are over. A leaf of `previous`
//   stays until all configurations contain `root`, but at most for `settleMs`, because its key may have leaked
// - make-next: two thirds of the root's lifetime are over
// - promote-next: all configurations contain `next`, for `settleMs`, or `root` is about to expire: then at least some
//   contain it. It becomes `root`, and `root` becomes `previous`
// - drop-previous: the leaf of the new root is `settleMs` old
//
// Clients trust `previous`, `root` and `next`, so that they accept the served leaf at any time.

import { clockSkewMs, dayMs } from '../../std/duration.ts';
/**
 * Milliseconds since 1970. `fromMs` is the time of creation; `notBefore` in the certificate is earlier, for clocks that
 * are behind.
 */
export interface Validity {
  readonly fromMs: number;
  readonly untilMs: number;
}

export interface Authority {
  readonly root?: Validity;
  /** The next root. It does not sign leaves yet. */
  readonly next?: Validity;
  /** The former root. It no longer signs leaves. */
  readonly previous?: Validity;
  readonly leaf?: Validity & { readonly signedBy: 'root' | 'previous' | 'unknown'; readonly hasAllNames: boolean };
  /** Whether all webhook configurations contain `root` and `next`. */
  readonly areRootsTrusted: boolean;
}

export interface Policy {
  readonly rootLifeMs: number;
  readonly leafLifeMs: number;
  /** How long clients and replicas may take to use a new root or a new leaf. */
  readonly settleMs: number;
}

export type Step = 'make-root' | 'make-next' | 'promote-next' | 'issue-leaf' | 'drop-previous';

export const defaultPolicy: Policy = { rootLifeMs: 365 * dayMs, leafLifeMs: 14 * dayMs, settleMs: 600_000 };

/** The next step; undefined if there is nothing to do. */
export function nextStep(authority: Authority, policy: Policy, nowMs: number): Step | undefined {
  const { root, next, previous, leaf, areRootsTrusted } = authority;
  if (!isValid(root, nowMs)) return isValid(next, nowMs) ? 'promote-next' : 'make-root';
  const isUsable = leaf !== undefined && leaf.signedBy !== 'unknown' && leaf.hasAllNames && !isFuture(leaf, nowMs);
  if (!isUsable || isDue(leaf, nowMs)) return 'issue-leaf';
  if (leaf.signedBy === 'previous')
    return areRootsTrusted || nowMs - root.fromMs >= policy.settleMs ? 'issue-leaf' : undefined;
  if (next !== undefined && isFuture(next, nowMs)) return 'make-next';
  if (next === undefined) {
    if (isDue(root, nowMs)) return 'make-next';
  } else if ((areRootsTrusted || nowMs >= root.untilMs - policy.settleMs) && nowMs - next.fromMs >= policy.settleMs)
    return 'promote-next';
  if (previous !== undefined && nowMs - leaf.fromMs >= policy.settleMs) return 'drop-previous';
  return undefined;
}

function isValid(certificate: Validity | undefined, nowMs: number): certificate is Validity {
  return certificate !== undefined && nowMs < certificate.untilMs && !isFuture(certificate, nowMs);
}

/** Whether the clock was ahead when the certificate was created. Clients accept it only when their time has reached its start. */
function isFuture({ fromMs }: Validity, nowMs: number): boolean {
  return fromMs - clockSkewMs > nowMs;
}

/** Certificates are replaced after two thirds of their lifetime, which leaves a third for retries. */
function isDue({ fromMs, untilMs }: Validity, nowMs: number): boolean {
  return nowMs >= fromMs + ((untilMs - fromMs) * 2) / 3;
}
