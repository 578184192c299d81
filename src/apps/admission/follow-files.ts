// Calls back when files change. Reads them periodically, because kubelets replace mounted ConfigMaps and Secrets
// through symbolic links, which file watchers miss. For small files, or for contents that are in memory already.
import { startLoop } from './loop.ts';

export interface FollowedFiles {
  readonly stop: () => void;
}

interface Options<T> {
  readonly read: () => Promise<T>;
  /** The contents that the caller already uses. */
  readonly current: T;
  /** Called with each new content. Calls do not overlap. */
  readonly onChange: (content: T) => Promise<void> | void;
  readonly intervalMs: number;
  /** Registers a callback with a source that reports changes itself, so that they are read at once. */
  readonly subscribe?: ((changed: () => void) => void) | undefined;
  /** Receives errors of `read` and `onChange`. While reads fail with the same message, it gets only the first error. */
  readonly onError: (error: unknown) => void;
}

/**
 * Content that `onChange` rejects is not passed to it again. After a failed read it is, so that the caller learns that
 * the files are readable.
 */
export function followFiles<T>(options: Options<T>): FollowedFiles {
  const { read, current, onChange, intervalMs, subscribe, onError } = options;
  /** The last content as JSON, or the error of the last read. */
  let known = JSON.stringify(current);
  let stopped = false;
  const check = async (): Promise<void> => {
    const content = await read().catch((error: unknown) => {
      if (String(error) !== known) onError(error);
      known = String(error);
    });
    const text = JSON.stringify(content);
    if (stopped || content === undefined || text === known) return;
    known = text;
    await onChange(content);
  };
  const loop = startLoop(check, { intervalMs }, onError);
  subscribe?.(loop.trigger);
  return {
    stop: () => {
      stopped = true;
      void loop.stop();
    },
  };
}
