// Computes the slot of a namespace: the first four bytes of SHA-256(salt, 0x00, name), big-endian, modulo 10,000. Other languages must get the same
// result, so there are published vectors (test/vectors/assignment.json).
import { sha256Prefix } from '../../std/sha256.ts';
import { encodeUtf8 } from '../../std/utf8.ts';

/** Slots of a bucket. One percent has 100 slots. */
export const slotCount = 10_000;

/** The slot of a namespace, 0 to 9,999. */
export type SlotOf = (namespace: string) => number;

/** A client of the admission server can send any number of names. */
const mostRemembered = 100_000;

/** The function remembers its results, so create one per run. */
export function slots(salt: string): SlotOf {
  const known = new Map<string, number>();
  const head = encodeUtf8(salt);
  return (namespace) => {
    const before = known.get(namespace);
    if (before !== undefined) return before;
    const slot = hash(head, encodeUtf8(namespace)) % slotCount;
    if (known.size >= mostRemembered) known.clear();
    known.set(namespace, slot);
    return slot;
  };
}

function hash(salt: Uint8Array, name: Uint8Array): number {
  const message = new Uint8Array(salt.length + 1 + name.length);
  message.set(salt);
  message.set(name, salt.length + 1);
  return sha256Prefix(message);
}
