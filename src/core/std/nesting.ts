// Checks how deeply a JSON text is nested before it is parsed, because recursive functions would overflow the stack.

const quote = 0x22;
const backslash = 0x5c;
const comma = 0x2c;

/** V8 needs up to 370 bytes for an object with a number as its key, and 64 for another one. */
const numberKeyCount = 5;

/**
 * Whether `{` and `[` outside of strings are nested deeper than the limit, or whether there are more than `maxCount` of them and of
 * commas together, which is at least the number of values. In compact JSON, as API servers write it, a key that may be a number counts more.
 * Takes linear time.
 */
export function nestsBeyond(text: string, limit: number, maxCount = Number.POSITIVE_INFINITY): boolean {
  let [depth, count] = [0, 0];
  for (let i = 0; i < text.length; i++) {
    const code = text.charCodeAt(i);
    if (code === quote) {
      const first = text.charCodeAt(i + 1);
      i = endOfString(text, i);
      const mayBeNumber = (first >= 0x30 && first <= 0x39) || first === backslash;
      if (mayBeNumber && text[i + 1] === ':') count += numberKeyCount;
    } else if (code === 0x7b || code === 0x5b) {
      depth++;
      if (depth > limit || ++count > maxCount) return true;
    } else if (code === comma) {
      if (++count > maxCount) return true;
    } else if (code === 0x7d || code === 0x5d) depth--;
  }
  return false;
}

function endOfString(text: string, start: number): number {
  let i = text.indexOf('"', start + 1);
  while (i !== -1 && isEscaped(text, i)) i = text.indexOf('"', i + 1);
  return i === -1 ? text.length : i;
}

function isEscaped(text: string, at: number): boolean {
  let backslashes = 0;
  while (text.charCodeAt(at - 1 - backslashes) === backslash) backslashes++;
  return backslashes % 2 === 1;
}
