// Files of the working tree and of Git revisions (`REV:path`), which `fairway plan` compares.
import { existsSync, realpathSync } from 'node:fs';
import { basename, dirname, relative, resolve, sep } from 'node:path';
import type { TextFile } from '../../core/rollout/index.ts';
import { UsageError } from '../../core/std/errors.ts';
import { type Git, gitIn, readBlob } from '../shared/fetch-git.ts';
import { gitTop } from '../shared/git-top.ts';
import type { Io } from '../shared/io.ts';
import { readText } from '../shared/read-text.ts';

/** A path in the working tree or in a revision. In a revision, as in Git, `./` is the current folder; other paths start at the repository's top. */
export interface Place {
  /** Absent: the working tree. */
  readonly revision?: string;
  readonly path: string;
}

/** Parses `--from` and `--to`: a path, `REV:path`, or a revision alone, in which `usualPath` is meant. */
export async function parsePlace(text: string, usualPath: string, io: Io): Promise<Place> {
  const colon = text.indexOf(':');
  const isFile = text === '-' || existsSync(resolve(io.cwd, text));
  const isYaml = /^-$|\.ya?ml$/.test(text);
  if (isFile && colon === -1 && isYaml) return { path: text };
  const place =
    colon > 0 ? { revision: text.slice(0, colon), path: text.slice(colon + 1) } : { revision: text, path: usualPath };
  // A revision wins over a file with its name: a pull request could add such a file as its own old version.
  return (!isFile && (colon > 0 || !isYaml)) || (await isRevision(place, io)) ? place : { path: text };
}

async function isRevision(place: Required<Place>, io: Io): Promise<boolean> {
  if (place.revision.startsWith('-')) return false;
  const args = ['rev-parse', '--verify', '--quiet', `${place.revision}^{commit}`];
  const git = gitAt(gitPlace(place, io).cwd, io);
  return git(args).then(
    () => true,
    () => false,
  );
}

/** The previous version of a file: at HEAD for the working tree, at the parent for a revision. */
export function placeBefore({ revision, path }: Place, io: Io): Place {
  if (revision !== undefined) return { revision: `${revision}^`, path };
  return { revision: 'HEAD', path: relativePath(io.cwd, resolve(io.cwd, path)) };
}

/** Formats a place for messages. */
export function showPlace({ revision, path }: Place): string {
  return revision === undefined ? path : `${revision}:${path}`;
}

/** Returns the file's text, or undefined if it does not exist. */
export async function readPlace(place: Place, io: Io): Promise<TextFile | undefined> {
  const { revision } = place;
  if (revision === undefined) return readText(place.path, io);
  const written = fromTop(io.cwd, place.path);
  const { cwd, path } = (await hasFolder(revision, written, io)) ? written : gitPlace(place, io);
  const git = gitAt(cwd, io);
  await git(['rev-parse', '--verify', '--quiet', `${revision}^{commit}`]).catch(explain(revision, cwd, io));
  const isOutsideRepository = path.startsWith('./../');
  if (isOutsideRepository) return undefined;
  const text = await readBlob(git, `${revision}:${path}`).catch((cause: unknown) => failToRead(place, cause));
  if (text !== undefined) return { name: showPlace(place), text };
  // Git can also report a file as missing if a partial clone lacks its content. The mode of a regular file starts with 100.
  const entry = await git(['ls-tree', revision, '--', path]).catch((cause: unknown) => failToRead(place, cause));
  return entry.startsWith('100') ? failToRead(place) : undefined;
}

function failToRead(place: Place, cause?: unknown): never {
  if (cause instanceof UsageError) throw cause;
  const hint = 'check the path. In a partial clone, give Git credentials for the remote, or clone without a filter';
  throw new UsageError(`Git cannot read ${showPlace(place)}`, { cause, hint });
}

/** Whether the revision has the file's folder. If so, links in the working tree are ignored, because a pull request can change them. */
async function hasFolder(revision: string, { cwd, path }: GitPlace, io: Io): Promise<boolean> {
  const object = `${revision}:./${dirname(path)}/\n`;
  const git = gitAt(cwd, io);
  const answer = await git(['cat-file', '--batch-check', '--follow-symlinks'], object).catch(() => '');
  return /^\w+ tree /.test(answer);
}

/** Whether both files are in the same Git repository. */
export function haveSameRepository(a: Place, b: Place, io: Io): boolean {
  return gitPlace(a, io).cwd === gitPlace(b, io).cwd;
}

/** The folder in which Git runs, and the path for it. */
interface GitPlace {
  readonly cwd: string;
  readonly path: string;
}

/** In the repository of the file's own folder, because the current folder may be outside of it. */
function gitPlace({ path }: Place, { cwd }: Io): GitPlace {
  const folder = resolve(cwd, dirname(path));
  return isRelative(path) && existsSync(folder) ? fromTop(folder, `./${basename(path)}`) : fromTop(cwd, path);
}

function fromTop(folder: string, path: string): GitPlace {
  const cwd = gitTop(folder);
  return { cwd, path: isRelative(path) ? relativePath(cwd, resolve(realpathSync(folder), path)) : path };
}

function isRelative(path: string): boolean {
  return /^\.\.?\//.test(path);
}

function relativePath(folder: string, path: string): string {
  return `./${relative(folder, path).replaceAll(sep, '/')}`;
}

/** The time of a revision's commit in milliseconds; for the working tree, the current time. */
export async function timeOf(place: Place, io: Io): Promise<number> {
  const { revision } = place;
  if (revision === undefined) return io.nowMs();
  const { cwd } = gitPlace(place, io);
  const git = gitAt(cwd, io);
  const stdout = await git(['show', '--no-patch', '--format=%ct', revision]).catch(explain(revision, cwd, io));
  return Number(stdout.trim().split('\n').at(-1)) * 1000;
}

/** The variables of Git may have paths that start at the current folder. */
function gitAt(cwd: string, io: Io): Git {
  const paths = ['GIT_DIR', 'GIT_WORK_TREE'].map(
    (name) => [name, io.env[name] && resolve(io.cwd, io.env[name])] as const,
  );
  return gitIn({ cwd, env: { ...io.env, ...Object.fromEntries(paths) } });
}

/** Turns the reason for which Git has not found a revision into a UsageError. */
function explain(revision: string, cwd: string, io: Io): (cause: unknown) => Promise<never> {
  return async (cause) => {
    const { code, stderr = '' } = cause as { code?: unknown; stderr?: string };
    const hint =
      'compare two files instead: `fairway plan --from OLD.yml --to NEW.yml`; `--from none` compares with nothing';
    if (code === 'ENOENT') throw new UsageError('git is not installed', { cause, hint });
    if (stderr.includes('cannot use bare repository'))
      throw new UsageError(`${cwd} is not in a working tree`, { cause, hint: 'for a bare repository, set GIT_DIR' });
    if (stderr.includes('not a git repository'))
      throw new UsageError(`${cwd} is not inside a Git repository`, { cause, hint });
    if (stderr.includes('dubious ownership'))
      throw new UsageError(`Git does not read ${cwd}, because it belongs to another user`, {
        cause,
        hint: `if you trust it, run \`git config --global --add safe.directory ${cwd}\``,
      });
    const isShallow =
      (await gitAt(cwd, io)(['rev-parse', '--is-shallow-repository']).catch(() => '')).trim() === 'true';
    const message = `there is no Git revision ${JSON.stringify(revision)}`;
    throw new UsageError(message, { cause, hint: isShallow ? `${shallow}; or ${hint}` : hint });
  };
}

const shallow = 'this clone is shallow: fetch its history (git fetch --unshallow; in actions/checkout fetch-depth: 0)';
