// Limits the memory of all unfinished requests together: bodies that are not complete yet, and answers that the client
// has not read. API servers finish a request within milliseconds, so beyond the limit the oldest request ends first.

export interface MemoryBudget {
  /** Starts to count. `cut` ends the request and is called at most once. */
  readonly open: (cut: () => void) => Share;
  /** Adds bytes that the request keeps until its `release`. */
  readonly add: (share: Share, bytes: number) => void;
  readonly release: (share: Share) => void;
}

export interface Share {
  bytes: number;
  cut: (() => void) | undefined;
}

/**
 * A finished share must not refer to its request. V8 keeps the replaced tables of a long-lived Map or Set, with their entries, until
 * the next major garbage collection. Bodies would then fill the old generation, and cause such a collection every few seconds.
 */
export function memoryBudget(limitBytes: number, onCut: () => void = () => {}): MemoryBudget {
  /** Oldest first. */
  const shares = new Set<Share>();
  let total = 0;
  const release = (share: Share): void => {
    if (shares.delete(share)) total -= share.bytes;
    share.cut = undefined;
  };
  const add = (share: Share, bytes: number): void => {
    if (!shares.has(share)) return;
    share.bytes += bytes;
    total += bytes;
    for (const oldest of shares) {
      if (total <= limitBytes) return;
      oldest.cut?.();
      release(oldest);
      onCut();
    }
  };
  return { open: (cut) => addShare(shares, { bytes: 0, cut }), add, release };
}

function addShare(shares: Set<Share>, share: Share): Share {
  shares.add(share);
  return share;
}
