// Reports the end of a streamed body. The `finally` of a generator would not run if the body is never read.

/** Calls back when the body was read or given up. */
export function withEnd(body: AsyncIterable<Uint8Array>, ended: () => unknown): AsyncIterable<Uint8Array> {
  const iterator = body[Symbol.asyncIterator]();
  const next = async (): Promise<IteratorResult<Uint8Array>> => {
    const result = await iterator.next();
    if (result.done === true) await ended();
    return result;
  };
  const stop = async (): Promise<IteratorResult<Uint8Array>> => {
    try {
      await iterator.return?.();
    } finally {
      await ended();
    }
    return { done: true, value: undefined };
  };
  return { [Symbol.asyncIterator]: () => ({ next, return: stop }) };
}
