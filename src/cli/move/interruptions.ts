// Ctrl-C during a move.

export interface Interruptions {
  readonly signal: AbortSignal;
  readonly onInterrupt: (handle: () => void) => void;
  readonly done: () => void;
}

/** The first Ctrl-C lets the pods finish that have begun; the second one ends the process. */
export function interruptions(): Interruptions {
  const controller = new AbortController();
  let handle = (): void => {};
  const stop = (): void => {
    controller.abort();
    handle();
  };
  for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, stop);
  return {
    signal: controller.signal,
    onInterrupt: (next) => {
      handle = next;
    },
    done: () => {
      for (const signal of ['SIGINT', 'SIGTERM']) process.off(signal, stop);
    },
  };
}
