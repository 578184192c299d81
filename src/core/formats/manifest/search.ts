// Finds texts in a stream, and where they are in a document, without visiting all nodes.
import { type ByteString, type ByteText, hasTextAt } from './bytes.ts';
import { keyText } from './node.ts';
import { isMap, isSeq, nextOf, startOf, type Tape } from './tape.ts';

/** The offsets of a text in [from, to). Call it with ranges in the order of the stream: no byte is searched twice. */
export type Finder = (from: number, to: number) => readonly number[];

const none: readonly number[] = [];

export function newFinder(source: ByteText, text: ByteString): Finder {
  const indexOf = searchFor(source, text);
  let next = indexOf(0);
  return (from, to) => {
    if (next !== -1 && next < from) next = indexOf(from);
    if (next === -1 || next >= to) return none;
    const found: number[] = [];
    for (; next !== -1 && next < to; next = indexOf(next + text.length)) found.push(next);
    return found;
  };
}

/**
 * Searches only for six characters of the text, from its first capital, slash or backslash on, and then compares the rest. For so
 * short a text, engines scan for its first character. That is several times as fast if the character is rare.
 */
function searchFor({ bytes, indexOf }: ByteText, text: ByteString): (from: number) => number {
  const rare = text.search(/[A-Z/\\]/);
  if (rare === -1) return (from) => indexOf(text, from);
  const part = text.slice(rare, rare + 6);
  return (from) => {
    let at = indexOf(part, from + rare);
    while (at !== -1 && !hasTextAt(bytes, at - rare, text)) at = indexOf(part, at + 1);
    return at === -1 ? -1 : at - rare;
  };
}

/** The keys and indexes from the node `root` to the text at an offset. A key has the same path as its value. */
export function pathAt(tape: Tape, root: number, offset: number): readonly string[] {
  const path: string[] = [];
  for (let at = root; nextOf(tape, at) > at + 1;) {
    const map = isMap(tape, at);
    if (!map && !isSeq(tape, at)) return path;
    const last = nextOf(tape, at);
    let index = 0;
    let child = at + 1;
    for (let next = after(tape, child, map); next < last && startOf(tape, next) <= offset;) {
      child = next;
      index++;
      next = after(tape, child, map);
    }
    path.push(map ? keyText(tape, child) : String(index));
    at = map ? nextOf(tape, child) : child;
    if (startOf(tape, at) > offset) return path;
  }
  return path;
}

/** The next key of a mapping, or the next item of a sequence. */
function after(tape: Tape, child: number, map: boolean): number {
  return nextOf(tape, map ? nextOf(tape, child) : child);
}
