// The loop of `--watch`.
import { TransientError } from '../../core/std/errors.ts';

interface Watcher {
  /** Prints the progress, and returns whether this is the last poll. */
  readonly poll: () => Promise<boolean>;
  /** Waits for the next poll. Returns false if the output has lost its reader. */
  readonly pause: () => Promise<boolean>;
  readonly onFailure: (error: TransientError) => void;
}

/** A cluster that answered the first poll may be away for a while, for example during an update of its API server. */
export async function watch({ poll, pause, onFailure }: Watcher): Promise<void> {
  let isFinished = await poll();
  while (!isFinished && (await pause())) {
    try {
      isFinished = await poll();
    } catch (error) {
      if (!(error instanceof TransientError)) throw error;
      onFailure(error);
    }
  }
}
