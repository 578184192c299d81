// Joins the outputs of several files to one stream that kubectl reads.
import {
  byteText,
  type Edit,
  editedText,
  type Piece,
  toByteString,
  transformStream,
} from '../../core/formats/manifest/index.ts';

/** kubectl reads a stream that starts with `{` as JSON, which has no separators. So such a stream gets `---` as its first line. */
export function joinOutputs(outputs: readonly (readonly Piece[])[]): readonly Piece[] {
  if (outputs.length === 1) return outputs.flat();
  return outputs.flatMap((pieces, index) => {
    const isJson = /^(?:\xef\xbb\xbf)?\s*\{/.test(textOf(pieces.slice(0, 1), 4096));
    const previous = outputs[index - 1];
    const gap = previous === undefined ? (isJson ? ['---\n'] : []) : [endsLine(previous) ? '---\n' : '\n---\n'];
    return [...gap, ...(isJson ? [separateValues(asYaml(textOf(pieces)))] : pieces)];
  });
}

function endsLine(pieces: readonly Piece[]): boolean {
  const last = pieces.findLast(({ length }) => length > 0)?.at(-1);
  return last === '\n' || last === 10;
}

function textOf(pieces: readonly Piece[], maxBytes?: number): string {
  return pieces
    .map((piece) => (typeof piece === 'string' ? piece : Buffer.from(piece.subarray(0, maxBytes)).toString('latin1')))
    .join('');
}

/** kubectl accepts a byte order mark, a tab around the value, an escaped slash and an escaped pair of surrogates only in a file of JSON. */
function asYaml(json: string): string {
  return json
    .replace(/^\xef\xbb\xbf/, '')
    .replace(/^\s+|(?<=\})\s+$/g, (blanks) => blanks.replaceAll('\t', ' '))
    .replace(/\\[\\/]|\\ud[89ab][\da-f]{2}\\ud[c-f][\da-f]{2}/gi, (escape) =>
      escape === '\\\\' ? escape : toByteString(JSON.parse(`"${escape.toLowerCase()}"`) as string),
    );
}

/** In a stream of YAML, kubectl ignores all but the first of several JSON values in a row. */
function separateValues(text: string): string {
  if (!/\}\s*\{/.test(text)) return text;
  const source = byteText(text);
  const edits: Edit[] = [];
  let previousEnd = -1;
  transformStream(source, ({ start, end }) => {
    if (start === previousEnd)
      edits.push({ at: start, remove: 0, insert: text[start - 1] === '\n' ? '---\n' : '\n---\n' });
    previousEnd = end;
    return [];
  });
  return editedText(source, edits);
}
