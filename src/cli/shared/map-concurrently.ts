// Limits the requests that run at the same time, and so the memory of their answers.

const atOnce = 10;

/** The results are in the order of the items. A slow item does not delay the others. After a failure, no further item begins. */
export async function mapConcurrently<T, R>(items: readonly T[], work: (item: T) => Promise<R>): Promise<readonly R[]> {
  const results: R[] = [];
  // The first failure closes this generator for all workers.
  const queue = (function* () {
    yield* items.entries();
  })();
  const worker = async (): Promise<void> => {
    for (const [i, item] of queue) results[i] = await work(item);
  };
  await Promise.all(Array.from({ length: atOnce }, worker));
  return results;
}
