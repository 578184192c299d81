// Runs Node's garbage collector on request, and limits the memory that garbage takes.

type Collect = (options?: { readonly type: 'minor' }) => void;

let known: Collect | undefined;

/** Collects all garbage. The program pauses for about 100 ms per 100 MB. */
export function collectGarbage(): void {
  collector()();
}

const muchGarbageBytes = 32 * 2 ** 20;
let keptBytes = 0;

/** Collects all garbage if the heap has grown by 32 MiB since this function's last collection. Reading many small clusters then causes few pauses. */
export function collectMuchGarbage(): void {
  if (process.memoryUsage().heapUsed - keptBytes < muchGarbageBytes) return;
  collectGarbage();
  keptBytes = process.memoryUsage().heapUsed;
}

/**
 * For a server that keeps nothing of a request. If some objects survive a collection by chance, V8 puts all later ones from the same place in the
 * code into the old generation. After one start in four, that caused a pause of 25 ms every 1,000 injections.
 */
export function allocateYoung(): void {
  process.getBuiltinModule('node:v8').setFlagsFromString('--no-allocation-site-pretenuring');
}

const collectEveryBytes = 4 * 2 ** 20;
/** Bun frees buffers early itself. */
const isNode = process.versions['bun'] === undefined;
let passedBytes = 0;

/**
 * Counts bytes that passed through short-lived buffers, and collects young garbage every 4 MiB, which takes half a millisecond. V8 alone
 * would collect only after 50 MB, and would not return that memory to the machine.
 */
export function countPassedBytes(bytes: number): void {
  passedBytes += bytes;
  if (passedBytes < collectEveryBytes) return;
  passedBytes = 0;
  if (!isNode) return;
  collector()({ type: 'minor' });
  limitYoungGeneration();
}

const enoughYoungBytes = 24 * 2 ** 20;

/**
 * While a program reads long lists, V8 doubles its young generation up to 128 MiB. This stops it at 32 MiB. `--max-semi-space-size` works
 * only at the start, but V8 reads the factor each time. An idle program's young generation shrinks, and may then grow again.
 */
function limitYoungGeneration(): void {
  const v8 = process.getBuiltinModule('node:v8');
  const bytes = v8.getHeapSpaceStatistics().find((space) => space.space_name === 'new_space')?.space_size ?? 0;
  v8.setFlagsFromString(`--semi-space-growth-factor=${bytes < enoughYoungBytes ? 2 : 1}`);
}

function collector(): Collect {
  known ??= exposed();
  return known;
}

/** Evaluated on first use, because few programs collect garbage. */
function exposed(): Collect {
  process.getBuiltinModule('node:v8').setFlagsFromString('--expose-gc');
  return process.getBuiltinModule('node:vm').runInNewContext('gc') as Collect;
}
