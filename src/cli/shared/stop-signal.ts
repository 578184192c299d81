// SIGINT and SIGTERM for commands that finish their work first.

const signals = ['SIGINT', 'SIGTERM'] as const;

/** A terminal signals `npx` and its command together, and `npx` then forwards the signal. */
export const echoMs = 1000;

/** Calls `stop` for the first signal. Another one ends the process, unless it comes at once. Returns a function that restores the default. */
export function onStopSignal(stop: () => void): () => void {
  let timer: NodeJS.Timeout | undefined;
  const handle = (): void => {
    if (timer !== undefined) return;
    timer = setTimeout(restore, echoMs).unref();
    stop();
  };
  function restore(): void {
    for (const signal of signals) process.off(signal, handle);
  }
  for (const signal of signals) process.on(signal, handle);
  return restore;
}
