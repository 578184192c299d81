// Finds the headers of a connection's first HTTP request, with limits for hostile clients. An HTTP server parses all that it gets, so that a
// few clients could block it for seconds with tiny chunks, empty lines or further requests.

/** Node's limit for headers. */
const maxBytes = 16_384;
/** Each piece costs a call of the parser. Clients send their headers in a few packets. */
const maxPieces = 32;
export const endOfHead = '\r\n\r\n';

/**
 * Returns a function for each piece of a connection, as Latin-1. That returns the part of the piece that belongs to the request line and the
 * headers, or undefined if the client has sent too much.
 */
export function headReader(): (piece: string) => string | undefined {
  let [bytes, pieces] = [0, 0];
  /** The last characters of the headers so far; undefined after their end. */
  let last: string | undefined = '';
  return (piece) => {
    bytes += piece.length;
    if (bytes > maxBytes || ++pieces > maxPieces) return undefined;
    if (last === undefined) return '';
    const [text, start] = [last + piece, last.length];
    const end: number = text.indexOf(endOfHead);
    last = end === -1 ? text.slice(1 - endOfHead.length) : undefined;
    return end === -1 ? piece : text.slice(start, end + endOfHead.length);
  };
}
