// Limits the memory of all answers that are being read. A tenant decides how long the lists of its namespace are, and a program
// can read hundreds of them at the same time.
import { TurnQueue } from './turn-queue.ts';

/** Above this sum, long answers are read one after the other. */
const sharedBytes = 32 * 2 ** 20;
/** An answer of this length never waits. */
const shortBytes = 128 * 2 ** 10;

export class ReadBudget {
  #bytes = 0;
  #isTurnTaken = false;
  readonly #waiting = new TurnQueue<{ readonly resume: () => void; readonly signal: AbortSignal }>();

  /** Passes the chunks on, and counts them until the last one. Namespaces take turns, so that one cannot delay the others for long. */
  async *limit(chunks: AsyncIterable<Buffer>, namespace: string, signal: AbortSignal): AsyncIterable<Buffer> {
    let [bytes, hasTurn] = [0, false];
    try {
      for await (const chunk of chunks) {
        bytes += chunk.length;
        this.#bytes += chunk.length;
        yield chunk;
        if (hasTurn || bytes <= shortBytes || this.#bytes <= sharedBytes) continue;
        await this.#takeTurn(namespace, signal);
        hasTurn = true;
      }
    } finally {
      this.#bytes -= bytes;
      if (hasTurn) this.#passTurn();
    }
  }

  #takeTurn(namespace: string, signal: AbortSignal): Promise<void> {
    return new Promise((resume, reject) => {
      signal.throwIfAborted();
      signal.addEventListener('abort', () => reject(signal.reason), { once: true });
      this.#waiting.push(namespace, { resume, signal });
      if (!this.#isTurnTaken) this.#passTurn();
    });
  }

  #passTurn(): void {
    let next = this.#waiting.shift();
    while (next?.signal.aborted === true) next = this.#waiting.shift();
    this.#isTurnTaken = next !== undefined;
    next?.resume();
  }
}
