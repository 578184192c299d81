// Limits the work of V8's optimizing compilers for an input of some megabytes. Without limits they use two fifths of the processor time, partly for code
// that is ready only when the run ends. These are not flags of the executable, because servers run long enough for V8's defaults.

/** Only flags that decide when V8 optimizes or collects, and how much. Other flags are not safe to change in a running process. */
const limits = [
  '--invocation-count-for-feedback-allocation=1',
  '--minimum-invocations-after-ic-update=100',
  '--invocation-count-for-maglev=200',
  '--no-turbofan',
  '--maglev-loop-peeling-max-size=60',
  // Without it, V8 starts a major collection that frees almost nothing.
  '--external-memory-accounted-in-global-limit',
];

/** That of Node 26. Another version may lack a flag, and would print an error. */
const measuredV8 = '14.6.';

/** Smaller runs optimize little, so they do not load node:v8. */
const minBytes = 2_000_000;
/** Longer runs gain more from fully optimized code: with the limits, 50 MB take 14 % longer on the main thread. */
const maxBytes = 15_000_000;

/** Call it after loading modules: V8 rejects stored bytecode once a flag has changed. */
export function limitCompilers(inputBytes: number): void {
  const flags = compilerLimits(inputBytes, process.versions.v8);
  if (flags.length > 0) process.getBuiltinModule('node:v8').setFlagsFromString(flags.join(' '));
}

export function compilerLimits(inputBytes: number, v8Version: string): readonly string[] {
  return inputBytes >= minBytes && inputBytes <= maxBytes && v8Version.startsWith(measuredV8) ? limits : [];
}
