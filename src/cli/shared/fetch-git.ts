// Fetches one commit of a Git repository with the user's `git`, so that its credentials and proxies work, and reads files from it.
import { type ChildProcess, execFile } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, posix } from 'node:path';
import { promisify } from 'node:util';
import { childrenOf } from '../../adapters/process-runtime/children.ts';
import { TransientError, UsageError } from '../../core/std/errors.ts';
import { withoutCredentials } from '../../core/std/without-credentials.ts';
import type { GitPlace } from './config-place.ts';
import { safeFlags } from './git-top.ts';
import type { Io } from './io.ts';
import type { ReadFile } from './read-rollouts.ts';

const run = promisify(execFile);
const timeoutMs = 60_000;
const maxBytes = 64 * 2 ** 20;

/** Calls `use` with a reader of the files in the folder. @throws TransientError if the commit cannot be fetched, UsageError without git */
export async function withGitFiles<T>(place: GitPlace, io: Io, use: (read: ReadFile) => Promise<T>): Promise<T> {
  const copy = mkdtempSync(join(tmpdir(), 'fairway-git-'));
  const git = gitIn({ ...io, env: { ...io.env, GIT_WORK_TREE: undefined } }, `--git-dir=${copy}`);
  try {
    await git(['init', '--quiet', '--bare']);
    await git(['fetch', '--quiet', '--depth=1', '--no-tags', '--', place.repository, place.ref]);
    return await use(async (name) => {
      const object = `FETCH_HEAD:${posix.join(place.folder, name)}`;
      const text = await readBlob(git, object);
      return text === undefined ? undefined : { name: `${place.shown}/${name}`, text };
    });
  } catch (cause) {
    throw gitFailure(cause);
  } finally {
    rmSync(copy, { recursive: true, force: true });
  }
}

export type Git = (args: readonly string[], input?: string) => Promise<string>;

/** Runs Git with a time limit and without questions. */
export function gitIn({ env, cwd }: Pick<Io, 'env' | 'cwd'>, ...flags: readonly string[]): Git {
  // Without a terminal, a question for a password would wait forever.
  const quiet = { ...env, GIT_TERMINAL_PROMPT: '0' };
  const options = { cwd, env: quiet, maxBuffer: maxBytes, encoding: 'utf8' } as const;
  return async (args, input) => {
    const running = run('git', [...safeFlags, ...flags, ...args], options);
    // If Git ends before it reads, its exit code is the error.
    running.child.stdin?.on('error', () => {}).end(input);
    const timer = setTimeout(() => killWithHelpers(running.child), timeoutMs);
    return (await running.finally(() => clearTimeout(timer))).stdout;
  };
}

/** Git's helpers for HTTP and SSH would stay as long as a silent server keeps the connection. They cannot have their own process group: SSH needs the terminal. */
function killWithHelpers(git: ChildProcess): void {
  const below = (pid: number): readonly number[] => childrenOf(pid).flatMap((child) => [child, ...below(child)]);
  const helpers = git.pid === undefined || process.platform !== 'linux' ? [] : below(git.pid);
  git.kill();
  for (const pid of helpers)
    try {
      process.kill(pid, 'SIGKILL');
    } catch {
      // It has ended, or belongs to another user.
    }
  for (const output of [git.stdout, git.stderr]) output?.destroy();
}

/** Reads `REVISION:PATH`, and follows links. Undefined if there is no such file. */
export async function readBlob(git: Git, object: string): Promise<string | undefined> {
  const answer = await git(['cat-file', '--batch', '--follow-symlinks'], `${object}\n`);
  const isBroken = /^(?:dangling|notdir) /.test(answer) && (await hasEntry(git, object));
  if (isBroken || /^(?:symlink|loop) /.test(answer))
    throw new UsageError(`${object} is a link to no file of the repository`, { hint: 'commit the file itself' });
  if (/^\w+ tree /.test(answer)) throw new UsageError(`${object} is a folder`, { hint: 'commit a file in its place' });
  return /^\w+ blob \d+\n(.*)\n$/s.exec(answer)?.[1];
}

/** Whether the last part of the path exists. Git's answer `dangling` does not show that: it is the same for a missing file in a linked folder. */
async function hasEntry(git: Git, object: string): Promise<boolean> {
  const [, folder = '', name = ''] = /^(.*[:/])([^/]*)$/s.exec(object) ?? [];
  const [, tree] =
    /^(\w+) tree /.exec(await git(['cat-file', '--batch-check', '--follow-symlinks'], `${folder}\n`)) ?? [];
  return tree !== undefined && /^\w+ blob /.test(await git(['cat-file', '--batch-check'], `${tree}:${name}\n`));
}

/** The reason ends with Git's first fatal error. General advice follows it. */
function gitFailure(cause: unknown): unknown {
  const { code, killed, stderr } = cause as { code?: unknown; killed?: boolean; stderr?: string };
  if (code === 'ENOENT')
    return new UsageError('git is not installed', { cause, hint: 'use a bundle: `fairway bundle`' });
  if (stderr === undefined) return cause;
  const lines = stderr
    .replace(/^(fatal: .*)[^]*/m, '$1')
    .trim()
    .split(/[\r\n]+/);
  const reason = killed === true ? `no answer within ${timeoutMs / 1000} s` : lines.slice(-2).join(' ');
  return new TransientError(withoutCredentials(`git: ${reason}`), { cause });
}
