// Certificates in files that other programs write. A file is watched from the first time that it is needed. A pair is
// used only when key and certificate belong together: while a writer has replaced only one of them, the previous pair
// is served.
//
// Files are polled every second instead of watched with inotify: this detects every way of replacing a file, including
// the kubelet's symbolic links and mounts, and uses none of the inotify watches that nodes run out of.
import { type KeyPairFiles, pemFile, type Secret } from '../../../core/sidecar/identity/index.ts';
import type { Host } from '../../../ports/host.ts';
import { readableCertificates } from '../grpc-tls.ts';
import type { Context } from '../part.ts';

export interface FileSecrets {
  /** Undefined: a file is missing or cannot be used. */
  readonly pair: (files: KeyPairFiles) => Secret | undefined;
  readonly roots: (path: string) => Secret | undefined;
  readonly stop: () => void;
}

export interface FileWatchOptions extends Context {
  /** Delay between a change and reading the file. */
  readonly debounceMs: number;
  /** Must ask again for all secrets that are in use. */
  readonly changed: () => void;
}

const pollEveryMs = 1000;
/** More files than this are polled in turn, and forgotten when they are unused. A long path with many links takes a millisecond. */
const fewFiles = 25;
const forgetEveryRounds = 30;
/** Paths are untrusted, because any team's DestinationRule can name one. The limit is four times that of a Secret. */
const maxBytes = 4 * 2 ** 20;

interface WatchedFiles {
  readonly paths: readonly string[];
  readonly read: () => Secret | string;
  /** Identifies the version of the files. Undefined: they are read again at the next poll. */
  stamp: string | undefined;
  lastResult: Secret | string;
  /** The last valid content. */
  secret: Secret | undefined;
  /** Whether it was requested since the last search for unused files. */
  isUsed: boolean;
}

export function watchFiles(options: FileWatchOptions): FileSecrets {
  const { host } = options;
  const watched = new Map<string, WatchedFiles>();
  const readRoots = rootsReader(host);
  let stop: (() => void) | undefined;
  const secretOf = (paths: readonly string[], read: WatchedFiles['read']): Secret | undefined => {
    const key = paths.join('~');
    let files = watched.get(key);
    if (files === undefined) {
      files = { paths, read, stamp: undefined, lastResult: '', secret: undefined, isUsed: true };
      load(options, files);
      watched.set(key, files);
    }
    files.isUsed = true;
    stop ??= poll(options, watched);
    return files.secret;
  };
  return {
    pair: (files) => secretOf([files.chain, files.key], () => readPair(host, files)),
    roots: (path) => secretOf([path], () => readRoots(path)),
    stop: () => stop?.(),
  };
}

function poll(options: FileWatchOptions, watched: Map<string, WatchedFiles>): () => void {
  const { host, debounceMs } = options;
  let cancel: () => void;
  let round = 0;
  const check = (): void => {
    const changed = dueIn(round++, [...watched.values()]).filter((files) => files.stamp !== stampOf(host, files.paths));
    cancel = host.clock.after(changed.length === 0 ? pollEveryMs : debounceMs, () => {
      if (changed.filter((files) => load(options, files)).length > 0) options.changed();
      if (watched.size > fewFiles && round % forgetEveryRounds === 0) forgetUnused(options, watched);
      check();
    });
  };
  check();
  return () => cancel();
}

/** The first files, which include the workload's own, and some of the others in turn. A poll blocks the agent, so it must be short. */
function dueIn(round: number, all: readonly WatchedFiles[]): readonly WatchedFiles[] {
  const otherPages = Math.max(1, Math.ceil(all.length / fewFiles) - 1);
  const start = fewFiles * (1 + (round % otherPages));
  return [...all.slice(0, fewFiles), ...all.slice(start, start + fewFiles)];
}

/** Otherwise a tenant could fill the memory of all agents, by repeatedly naming other paths. */
function forgetUnused({ changed }: FileWatchOptions, watched: Map<string, WatchedFiles>): void {
  for (const files of watched.values()) files.isUsed = false;
  changed();
  for (const [key, { isUsed }] of watched) if (!isUsed) watched.delete(key);
}

/**
 * New content is read once more at the next poll, because a second change within the file system's time resolution has
 * the same stamp. Returns whether there is a new secret.
 */
function load({ host, log }: Context, files: WatchedFiles): boolean {
  const stamp = stampOf(host, files.paths);
  const result = files.read();
  const isNew = result !== files.lastResult && JSON.stringify(result) !== JSON.stringify(files.lastResult);
  files.lastResult = result;
  files.stamp = isNew ? undefined : stamp;
  if (!isNew) return false;
  if (typeof result === 'string') {
    log('warn', 'certificate files cannot be used', { files: files.paths, problem: result });
    return false;
  }
  log('info', 'read certificate files', { files: files.paths });
  files.secret = result;
  return true;
}

/** Never undefined, so that it differs from the stamp of files that must be read again. */
function stampOf({ files }: Host, paths: readonly string[]): string {
  return paths.map((path) => files.stamp(path) ?? 'none').join(', ');
}

function readPair({ files, keys }: Host, { chain: chainFile, key: keyFile }: KeyPairFiles): Secret | string {
  const chain = files.read(chainFile, maxBytes);
  const key = files.read(keyFile, maxBytes);
  if (chain === undefined || key === undefined) return missing(files, chain === undefined ? chainFile : keyFile);
  return keys.pairProblem(chain, key) ?? { kind: 'pair', chain, key };
}

const mostKnownTexts = 16;

/** Parses equal texts once. Parsing the system's CA bundle takes 30 ms, and a tenant can spell their path in thousands of ways. */
function rootsReader({ files, keys }: Host): (path: string) => Secret | string {
  const known = new Map<string, Secret | string>();
  return (path) => {
    const text = files.read(path, maxBytes);
    if (text === undefined) return missing(files, path);
    const roots = known.get(text) ?? parseRoots(text, keys);
    if (known.size >= mostKnownTexts) known.clear();
    known.set(text, roots);
    return roots;
  };
}

/** Leaves out certificates that cannot be read, because Envoy would reject the whole file for one of them. */
function parseRoots(text: string, keys: Host['keys']): Secret | string {
  const certificates = readableCertificates(text, keys);
  return certificates.length === 0
    ? 'the file has no readable certificate'
    : { kind: 'roots', pem: pemFile(certificates), crlFile: undefined };
}

function missing(files: Host['files'], path: string): string {
  return files.exists(path) ? `not a readable file of at most ${maxBytes / 2 ** 20} MiB: ${path}` : `missing: ${path}`;
}
