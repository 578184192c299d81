// Keeps `--watch` from printing the same messages at each poll.
import type { Output } from '../shared/output.ts';

/** Each call of the result returns the output for the next poll. That output skips the messages of the poll before. */
export function withoutRepeats(output: Output): () => Output {
  let current = new Set<string | Uint8Array>();
  return () => {
    const previous = current;
    current = new Set();
    return {
      write: (data, done) => {
        current.add(data);
        return previous.has(data) ? done?.() : output.write(data, done);
      },
    };
  };
}
