// `scripts/test.ts` runs the unit tests, which need neither root nor external files; `scripts/test.ts SUITE` runs the tests of
// test/SUITE. Each group of unit tests shares one process, and the files of `istiod` share one control plane; in other suites each file has its own
// process. Property tests use a fixed seed, so that each run checks the same examples; FAIRWAY_SEED=random (or a number) changes it.
import { spawnSync } from 'node:child_process';
import { globSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

const suite = process.argv[2] ?? 'unit';
const unit = suite === 'unit';
const files = globSync(
  unit ? ['src/**/*.test.ts', 'test/unit/**/*.test.ts', 'scripts/**/*.test.ts'] : [`test/${suite}/**/*.test.ts`],
).sort();
/** A process with all unit tests is so large that starting a program and collecting garbage take several times as long. */
const groupOf = (file: string): string => (unit ? (/^src\/(?:cli\/plan|cli|apps|core)\//.exec(file)?.[0] ?? '') : '');
if (files.length === 0) {
  process.stderr.write(`no tests in suite "${suite}"\n`);
  process.exit(2);
}
/** Most suites use something that exists once per machine. The files of netns and vm have their own network namespaces. */
const filesAtOnce = suite === 'netns' || suite === 'vm' ? 2 : 1;
// With its own process, the time limit of a test would apply to the whole file of `mover`.
const isolation =
  unit || suite === 'istiod' || suite === 'mover' ? ['--test-isolation=none'] : [`--test-concurrency=${filesAtOnce}`];
/** The limit for a test, and for a file in its own process. On a slow machine, roll-outs and moves on a node take ten minutes. */
const minutes = ['mesh', 'move', 'mover'].includes(suite) ? 18 : 10;
// A failed test can leave servers or timers behind, which must not keep the run alive.
const ends = ['--import', './scripts/ends.ts', `--test-timeout=${minutes * 60 * 1000}`];
// Many suites spend most CPU time on starting programs from sources, so Node keeps the compiled code.
const compiled = { NODE_COMPILE_CACHE: fileURLToPath(new URL('../node_modules/.cache/compiled', import.meta.url)) };
const reporter = process.stdout.isTTY
  ? []
  : ['--test-reporter=./scripts/reporter.mjs', '--test-reporter-destination=stdout'];
for (const group of Map.groupBy(files, groupOf).values()) {
  const done = spawnSync(
    process.execPath,
    ['--import', './scripts/seed.ts', '--test', ...isolation, ...ends, ...reporter, ...group],
    { stdio: 'inherit', env: { ...process.env, ...compiled } },
  );
  if (done.signal !== null) process.stderr.write(`signal ${done.signal} ended the tests\n`);
  if (done.status !== 0) process.exitCode = done.status ?? 70;
}
