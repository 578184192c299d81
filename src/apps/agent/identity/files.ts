// Certificates in files that other programs write. A file is watched from the first time that it is needed. A pair is
// used only when key and certificate belong together: while a writer has replaced only one of them, the previous pair
// is served.
//
// Files are polled instead of watched with inotify: this detects every way of replacing a file, including
// the kubelet's symbolic links and mounts, and uses none of the inotify watches that nodes run out of.
import { type KeyPairFiles, pemFile, type Secret } from '../../../core/sidecar/identity/index.ts';
import type { Host } from '../../../ports/host.ts';
import { readableCertificates } from '../grpc-tls.ts';
import type { Context } from '../part.ts';
import { timeShare } from './time-share.ts';

export interface FileSecrets {
  /** Undefined: a file is missing, cannot be used, or has not been read yet. `name` is set for files that the mesh's configuration names. */
  readonly pair: (files: KeyPairFiles, name?: string) => Secret | undefined;
  readonly roots: (path: string, name?: string) => Secret | undefined;
  /** Stops watching the files of a secret. */
  readonly forget: (name: string) => void;
  readonly stop: () => void;
}

export interface FileWatchOptions extends Context {
  /** Delay between a change and reading the file. */
  readonly debounceMs: number;
  readonly changed: () => void;
}

const pollEveryMs = 1000;
/** A poll blocks the agent, and a long path with many links takes a millisecond. Further secrets wait for a later poll. */
const namedPerPoll = 50;
/** Paths are untrusted, because any team's DestinationRule can name one. The limit is four times that of a Secret. */
const maxBytes = 4 * 2 ** 20;
/** Named files above this size share a limited time, because reading one can take 20 ms. Usual certificates are smaller, and are read at once. */
const smallBytes = 2 ** 14;

interface WatchedFiles {
  readonly paths: readonly string[];
  /** Undefined: it must wait for a later poll. */
  readonly read: () => Secret | string | undefined;
  /** Identifies the version of the files. Undefined: they are read again at the next poll. */
  stamp: string | undefined;
  lastResult: Secret | string;
  readAtMs: number;
  /** The last valid content. */
  secret: Secret | undefined;
}

/** Files with a name come from the mesh's configuration. The others are the workload's own. */
interface Watched {
  readonly own: Map<string, WatchedFiles>;
  readonly named: Map<string, WatchedFiles>;
}

export function watchFiles(options: FileWatchOptions): FileSecrets {
  const { host } = options;
  const watched: Watched = { own: new Map(), named: new Map() };
  const readRoots = rootsReader(host);
  const withinShare = timeShare(host.clock);
  const isLarge = (path: string) => host.files.read(path, smallBytes) === undefined && host.files.exists(path);
  let stop: (() => void) | undefined;
  const secretOf = (name: string | undefined, paths: readonly string[], read: WatchedFiles['read']) => {
    const [list, key] = name === undefined ? [watched.own, paths.join('~')] : [watched.named, name];
    const files = list.getOrInsertComputed(key, () =>
      firstLoad(options, paths, () => (name !== undefined && paths.some(isLarge) ? withinShare(read) : read())),
    );
    stop ??= poll(options, watched);
    return files.secret;
  };
  return {
    pair: (files, name) => secretOf(name, [files.chain, files.key], () => readPair(host, files)),
    roots: (path, name) => secretOf(name, [path], () => readRoots(path)),
    forget: (name) => void watched.named.delete(name),
    stop: () => stop?.(),
  };
}

function firstLoad(context: Context, paths: readonly string[], read: WatchedFiles['read']): WatchedFiles {
  const files: WatchedFiles = { paths, read, stamp: undefined, lastResult: '', readAtMs: -1, secret: undefined };
  load(context, files);
  return files;
}

function poll(options: FileWatchOptions, { own, named }: Watched): () => void {
  const { host, debounceMs, changed } = options;
  let cancel: () => void;
  let start = 0;
  const check = (): void => {
    start = start + namedPerPoll < named.size ? start + namedPerPoll : 0;
    const polled = [...own.values(), ...named.values().drop(start).take(namedPerPoll)];
    const stale = polled.filter((files) => files.stamp !== stampOf(host, files.paths));
    cancel = host.clock.after(stale.length === 0 ? pollEveryMs : debounceMs, () => {
      // The file that has waited longest goes first. Otherwise files that always change would use up the time.
      const results = stale.toSorted((a, b) => a.readAtMs - b.readAtMs).map((files) => load(options, files));
      if (results.includes(true)) changed();
      check();
    });
  };
  check();
  return () => cancel();
}

/**
 * New content is read once more at the next poll, because a second change within the file system's time resolution has
 * the same stamp. Returns whether there is a new secret.
 */
function load({ host, log }: Context, files: WatchedFiles): boolean {
  const stamp = stampOf(host, files.paths);
  const result = files.read();
  if (result === undefined) return false;
  files.readAtMs = host.clock.nowMs();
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
