// Finds the headers of a connection's first HTTP request, with limits for hostile clients. An HTTP server parses all that it gets, so that a
// few clients could block it for seconds with tiny chunks, empty lines or further requests.

/** Node's limit for headers. */
const maxBytes = 16_384;
/** Each piece costs a search. Clients send their headers in a few packets. */
const maxPieces = 32;

/**
 * Returns a reader. Call it with each piece of a connection, as Latin-1. It returns the request line and the headers once, when they are complete.
 * For other pieces it returns '', or undefined if the client has sent too much. It accepts LF as Go's server does, and returns CRLF.
 */
export function headReader(): (piece: string) => string | undefined {
  let [bytes, pieces] = [0, 0];
  /** Undefined after the end of the headers. */
  let text: string | undefined = '';
  return (piece) => {
    bytes += piece.length;
    if (bytes > maxBytes || ++pieces > maxPieces) return undefined;
    if (text === undefined) return '';
    text += piece;
    const end = /\n\r?\n/.exec(text);
    if (end === null) return '';
    const head = text.slice(0, end.index + end[0].length);
    text = undefined;
    return head.replaceAll(/\r?\n/g, '\r\n');
  };
}
