// Runs `fairway mutate`: reads and mutates everything, and writes the output only if there is no problem.
import { applyEdits, type Piece, toByteString } from '../../core/formats/manifest/index.ts';
import { findingOf, type MutateResult } from '../../core/rollout/mutate/index.ts';
import { formatProblem, ManifestError, type Problem, UsageError } from '../../core/std/errors.ts';
import { pluralize } from '../../core/std/pluralize.ts';
import { pushAll } from '../../core/std/push-all.ts';
import type { Io } from '../shared/io.ts';
import { writeLine } from '../shared/print.ts';
import { type Mutated, type MutateFlags, mutateAll } from './all.ts';
import { limitCompilers } from './compiler-limits.ts';
import { unifiedDiff } from './diff.ts';
import { interruptible } from './interruption.ts';
import { joinOutputs } from './join-outputs.ts';
import { quotedName } from './quoted-name.ts';
import { loadRevisions } from './revisions.ts';
import { findFiles, readSource, type Source } from './sources.ts';
import { cleanFolders, print, writeAll } from './write.ts';

/** @throws UsageError, SpecError, ManifestError: then nothing was written */
export async function run(paths: readonly string[], givenFlags: MutateFlags, io: Io): Promise<void> {
  const flags = withHelmNamespace(givenFlags, io);
  checkFlags(paths, flags);
  if (flags.krm === true) {
    const { runFunction } = await import('./krm.ts');
    return runFunction(flags, io);
  }
  const sources = await readSources(paths, flags, io);
  const revisions = await loadRevisions(flags, io);
  limitCompilers(sources.reduce((sum, { bytes }) => sum + bytes.length, 0));
  const mutated = await mutateAll(sources, { revisions, flags, io });
  const warnings = printRemarks(mutated, io);
  const isRefused = flags.strict === true && (warnings > 0 || revisions.hasWarnings);
  if (isRefused) io.exitCode = 1;
  else await writeOutput(mutated, flags, io);
  const isDryRun = isRefused || flags.check === true || (flags.diff === true && flags.write !== true);
  printSummary(mutated, isDryRun ? 'would change' : 'changed', io);
  return undefined;
}

/** Helm does not pass its namespace to post-renderers, but users can set this variable for both. */
function withHelmNamespace(flags: MutateFlags, { env }: Io): MutateFlags {
  const namespace = flags.postRenderer === true ? env['HELM_NAMESPACE'] : undefined;
  return namespace === undefined || namespace === '' ? flags : { namespace, ...flags };
}

function checkFlags(paths: readonly string[], flags: MutateFlags): void {
  const stdinFlag = flags.krm === true ? '--krm' : flags.postRenderer === true ? '--post-renderer' : undefined;
  if (stdinFlag !== undefined && paths.some((path) => path !== '-')) {
    throw new UsageError(`${stdinFlag} reads standard input; it takes no paths`);
  }
  const mode = (['write', 'check', 'diff'] as const).find((name) => flags[name] === true);
  if (stdinFlag !== undefined && mode !== undefined)
    throw new UsageError(`${stdinFlag} and --${mode} exclude each other`);
  if (flags.write === true && flags.check === true) {
    throw new UsageError('--write and --check exclude each other', {
      hint: 'run it with --check first, then with --write',
    });
  }
  if (flags.write === true && (paths.length === 0 || paths.includes('-'))) {
    throw new UsageError('--write needs files or folders', { hint: 'name them: fairway mutate --write deploy/' });
  }
}

async function readSources(paths: readonly string[], flags: MutateFlags, io: Io): Promise<readonly Source[]> {
  if (paths.length === 0 && io.stdin.isTTY === true) {
    throw new UsageError('nothing to read', { hint: 'name files or folders, or pipe manifests in' });
  }
  const sources: Source[] = [];
  const problems: Problem[] = [];
  for (const file of await findFiles(paths.length === 0 ? ['-'] : paths, io)) {
    try {
      sources.push(await readSource(file, io, flags.maxBytes));
    } catch (error) {
      if (!(error instanceof ManifestError)) throw error;
      pushAll(problems, error.problems);
    }
  }
  if (problems.length > 0) throw new ManifestError(problems);
  if (flags.check === true && sources.some(isEmptyStdin))
    throw new UsageError('standard input is empty', { hint: 'check the command that writes the manifests' });
  return sources;
}

/** White space counts as empty. */
function isEmptyStdin({ path, bytes }: Source): boolean {
  return path === undefined && bytes.every((byte) => byte <= 0x20);
}

/** Prints remarks to stderr. Returns the number of warnings. */
function printRemarks(mutated: readonly Mutated[], io: Io): number {
  let warnings = 0;
  for (const { source, result } of mutated)
    for (const remark of result.remarks) {
      if (remark.severity === 'warning') warnings++;
      io.stderr.write(`${formatProblem(findingOf(remark, source))}\n`);
    }
  return warnings;
}

/** Prints the summary after the output, so that it is missing if writing failed. */
function printSummary(mutated: readonly Mutated[], what: 'changed' | 'would change', io: Io): void {
  const sum = (of: (result: MutateResult) => number) => mutated.reduce((total, { result }) => total + of(result), 0);
  const changed = sum(({ changed: names }) => names.length);
  const workloads = sum(({ counts }) => counts.workloads);
  const unknown = sum(({ counts }) => counts.unknown);
  const passed = unknown === 0 ? '' : `, ${pluralize(unknown, 'object')} without apiVersion or kind passed through`;
  writeLine(io.stderr, `fairway mutate: ${changed} of ${workloads} workloads ${what}${passed}`);
}

async function writeOutput(mutated: readonly Mutated[], flags: MutateFlags, io: Io): Promise<void> {
  const changed = mutated.filter(({ result }) => result.edits.length > 0);
  if (flags.diff === true) {
    for (const { source, result } of changed) {
      await print([unifiedDiff(source.name, source.text, result.edits)], io.stdout);
    }
  }
  if (flags.check === true) {
    if (flags.diff !== true)
      await print(
        changed.map(({ source }) => toByteString(`${quotedName(source.name)}\n`)),
        io.stdout,
      );
    io.exitCode = changed.length > 0 ? 1 : 0;
  } else if (flags.write === true) {
    const rewrites = changed.map((one) => ({
      path: one.source.path ?? '',
      before: one.source.bytes,
      pieces: piecesOf(one),
    }));
    cleanFolders(mutated.flatMap(({ source }) => source.path ?? []));
    await interruptible((checkSignal) => writeAll(rewrites, checkSignal));
  } else if (flags.diff !== true) await print(joinOutputs(mutated.map(piecesOf)), io.stdout);
}

function piecesOf({ source, result }: Mutated): readonly Piece[] {
  return applyEdits(source.bytes, result.edits);
}
