// Reads and writes domain names in DNS messages (RFC 1035, 3.1 and 4.1.4). As a string, each label is followed by a dot
// ("a.b."), and the root is ".". A dot or backslash inside a label is escaped with a backslash; every other byte is the
// character with that number.

const maxLabelBytes = 63;
/** Including the length byte of each label and of the root. */
const maxNameBytes = 255;
/**
 * A name has at most 127 labels, so more pointers are useless. The limit prevents long chains of pointers in a hostile
 * message.
 */
const maxPointers = 126;
/** A compression pointer has 14 bits. */
const pointerLimit = 1 << 14;

export interface ReadName {
  readonly name: string;
  /** The offset after the name. */
  readonly end: number;
}

/**
 * Reads the name at an offset. A pointer must point to an offset before the name that contains it, which prevents
 * loops.
 */
export function readName(bytes: Uint8Array, offset: number): ReadName | undefined {
  let name = '';
  let length = 1;
  let end: number | undefined;
  let before = offset;
  let pointers = 0;
  for (let at = offset; ;) {
    const head = bytes[at];
    if (head === undefined) return undefined;
    if (head === 0) return { name: name === '' ? '.' : name, end: end ?? at + 1 };
    if (head >= 0xc0) {
      const target = ((head & 0x3f) << 8) | (bytes[at + 1] ?? pointerLimit);
      if (target >= before || ++pointers > maxPointers) return undefined;
      end ??= at + 2;
      at = before = target;
      continue;
    }
    const next = at + 1 + head;
    length += 1 + head;
    if (head > maxLabelBytes || next > bytes.length || length > maxNameBytes) return undefined;
    name += `${labelText(bytes.subarray(at + 1, next))}.`;
    at = next;
  }
}

function labelText(label: Uint8Array): string {
  return String.fromCharCode(...label).replace(/[.\\]/g, '\\$&');
}

/** Nearly all names match this, which is much faster to check. */
const usualName = /^(?:[\w*-]{1,63}\.)+$/;

/** Whether a name can be written in a DNS message. */
export function isName(name: string): boolean {
  if (name === '.' || (name.length < maxNameBytes && usualName.test(name))) return true;
  const labels = rawLabels(name);
  const isComplete = labels.join('.').length + 1 === name.length;
  const sizes = labels.map((label) => plainLabel(label).length);
  const length = sizes.reduce((sum, size) => sum + size + 1, 1);
  return (
    isComplete && length <= maxNameBytes && sizes.every((size) => size <= maxLabelBytes) && !/[^\0-\xff]/.test(name)
  );
}

/** The labels with their escapes. */
export function rawLabels(name: string): readonly string[] {
  return name.match(/(?:\\[\s\S]|[^\\.])+(?=\.)/g) ?? [];
}

function plainLabel(label: string): string {
  return label.replace(/\\([\s\S])/g, '$1');
}

/** The offsets of names that the message already contains, by their text from each label on. */
export type Pointers = Map<string, number>;

/** Appends a name for which `isName` is true. If the message already contains its end, a pointer replaces that end. */
export function writeName(out: number[], name: string, pointers: Pointers): void {
  let tail = name;
  for (const label of pointers.has(name) ? [] : rawLabels(name)) {
    if (pointers.has(tail)) break;
    if (out.length < pointerLimit) pointers.set(tail, out.length);
    const plain = plainLabel(label);
    out.push(plain.length);
    for (let j = 0; j < plain.length; j++) out.push(plain.charCodeAt(j));
    tail = tail.slice(label.length + 1);
  }
  const known = pointers.get(tail);
  if (known === undefined) out.push(0);
  else out.push(0xc0 | (known >> 8), known & 0xff);
}

/** Lowers only ASCII letters, because DNS compares only these without case. */
export function lowerName(name: string): string {
  return name.replace(/[A-Z]+/g, (letters) => letters.toLowerCase());
}
