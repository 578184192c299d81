// Changes text that kubectl accepts and js-yaml rejects, so that js-yaml finds its structure.
import type { ByteString } from './bytes.ts';

/**
 * Replaces what libyaml, and so kubectl, accepts but YAML 1.2 forbids: too little indentation in brackets and quotes,
 * `\'`, `[-]`, and a comment without a space before it. Offsets do not change, and values are read from the original.
 */
export function repaired(text: ByteString, reason: string, at: number): ByteString | undefined {
  // js-yaml takes a tab before or in brackets for indentation.
  const spaced = text.includes('\t') ? text.replace(/[^\s?-].*/g, (rest) => rest.replaceAll('\t', ' ')) : text;
  if (spaced !== text) return spaced;
  const put = (part: string) => text.slice(0, at) + part + text.slice(at + part.length);
  if (reason === 'deficient indentation') {
    const before = text.lastIndexOf('\n', at - 1);
    return before === -1 ? undefined : joinLine(text, before);
  }
  if (reason === 'unknown escape sequence') return text.charAt(at) === "'" ? put('t') : undefined;
  if (/^-[,\]}]/.test(text.slice(at, at + 2))) return put('x');
  return text.charAt(at) === '#' && startsComment(text, at) ? put(' '.repeat(lineEnd(text, at) - at)) : undefined;
}

/** Whether a `#` between two tokens starts a comment. */
export function startsComment(text: ByteString, at: number): boolean {
  return ' \t\n\r,"\'[]{}'.includes(text.charAt(at - 1));
}

/** Joins a line with the next one by spaces. Offsets do not change, and the line break is not significant there. */
function joinLine(text: ByteString, end: number): ByteString {
  const line = text.slice(text.lastIndexOf('\n', end - 1) + 1, end);
  const content = /^(?:"[^"\\]*(?:\\.[^"\\]*)*"|'[^']*'|(?<=\S)#|[^"'#]+)*/.exec(line)?.[0] ?? line;
  const comment = line.charAt(content.length) === '#';
  const kept = comment ? content.trimEnd().length : line.replace(/\r$/, '').length;
  const from = end - line.length + kept;
  return text.slice(0, from) + ' '.repeat(end + 1 - from) + text.slice(end + 1);
}

export function lineEnd(text: ByteString, at: number): number {
  const end = text.indexOf('\n', at);
  return end === -1 ? text.length : end;
}
