// Lets many callers share a read of the whole cluster, which is too long to repeat for each pod.

const lifeMs = 10_000;

/** The function returns the result of `read` for ten seconds. A failure is not kept. */
export function sharedRead<T>(read: () => Promise<T>, nowMs: () => number): () => Promise<T> {
  let last: Promise<T> | undefined;
  let untilMs = 0;
  return () => {
    if (last !== undefined && nowMs() < untilMs) return last;
    // The time counts from the end of a read, so that slow reads do not overlap.
    [last, untilMs] = [read(), Number.POSITIVE_INFINITY];
    last.then(
      () => (untilMs = nowMs() + lifeMs),
      () => (untilMs = nowMs()),
    );
    return last;
  };
}
