// Closes connections on which a client sends a request before it has the answer to the last one. Kubelets, API servers and Prometheus never do
// that. Node would work on all of these requests at once, so a few kilobytes could block a server for seconds.

interface Request {
  readonly socket: { readonly destroyed: boolean; readonly destroy: () => unknown };
}

interface Response {
  readonly writableEnded: boolean;
  readonly once: (event: 'close', listener: () => void) => unknown;
}

/** With TLS, a client can have read an answer and sent the next request before Node reports the end of that answer. */
export function limitPipelining<Q extends Request, R extends Response>(
  answer: (request: Q, response: R) => void,
  onCut: () => void = () => {},
): (request: Q, response: R) => void {
  const unclosed = new WeakMap<Request['socket'], R[]>();
  return (request, response) => {
    const { socket } = request;
    const earlier = unclosed.get(socket) ?? [];
    if (earlier.length > 1 || earlier[0]?.writableEnded === false) {
      if (!socket.destroyed) onCut();
      return void socket.destroy();
    }
    earlier.push(response);
    unclosed.set(socket, earlier);
    response.once('close', () => void earlier.shift());
    answer(request, response);
  };
}
