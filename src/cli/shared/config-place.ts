// The places that `--config` can name: a folder, a bundle on a web server, or a folder of a Git repository. Git addresses have the forms of
// Terraform's module sources and of Kustomize's remote targets.
import { hasUnclearHost } from '../../core/std/basic-login.ts';
import { UsageError } from '../../core/std/errors.ts';
import { withoutCredentials } from '../../core/std/without-credentials.ts';

export interface BundlePlace {
  readonly kind: 'bundle';
  readonly url: URL;
  /** The SHA-256 that the bundle must have. */
  readonly digest: string | undefined;
  /** The address for messages, without passwords and tokens. */
  readonly shown: string;
}

export interface GitPlace {
  readonly kind: 'git';
  readonly repository: string;
  /** Relative to the repository's top; '' is the top. */
  readonly folder: string;
  /** A branch, a tag or a whole commit id. */
  readonly ref: string;
  readonly shown: string;
}

export type RemotePlace = BundlePlace | GitPlace;
export type ConfigPlace = { readonly kind: 'folder'; readonly path: string } | RemotePlace;

const gitStart = /^(?:git::|ssh:\/\/|file:\/\/|[\w.-]+@[\w.-]+:)/;
const webStart = /^https?:\/\//;

/** @throws UsageError if an address is not valid or not safe */
export function parseConfigPlace(text: string): ConfigPlace {
  requireClearHost(text, '--config');
  if (gitStart.test(text)) return gitPlace(text);
  if (!webStart.test(text)) return { kind: 'folder', path: text };
  const [address = ''] = text.split(/[?#]/);
  return /\.git$|[^:]\/\//.test(address) ? gitPlace(text) : bundlePlace(text);
}

/** The error shows no part of the address. */
export function requireClearHost(text: string, flag: string): void {
  if (!hasUnclearHost(text)) return;
  throw new UsageError(`the address in ${flag} has an @ after the host`, {
    hint: 'in a password, write / as %2F, ? as %3F, # as %23 and \\ as %5C; after the host, write @ as %40',
  });
}

function bundlePlace(text: string): BundlePlace {
  const shown = withoutCredentials(text).replace(/[?#].*/, '');
  if (!URL.canParse(text)) throw new UsageError(`${shown} is not a valid address`, { hint: 'write https://HOST/PATH' });
  const url = new URL(text);
  requireSafe(url);
  const digest = /^#sha256=([0-9a-f]{64})$/.exec(url.hash)?.[1];
  if (url.hash !== '' && digest === undefined)
    throw new UsageError(`${url.hash} is not the digest of a bundle`, {
      hint: 'write #sha256= and the 64 digits that `fairway bundle` prints',
    });
  url.hash = '';
  return { kind: 'bundle', url, digest, shown };
}

/** Without TLS, a server on the way could choose the revisions. */
export function requireSafe({ protocol, hostname, origin }: URL): void {
  const isLocal = ['localhost', '127.0.0.1', '[::1]'].includes(hostname);
  if (protocol === 'https:' || (protocol === 'http:' && isLocal)) return;
  throw new UsageError(`${origin === 'null' ? protocol : origin} does not use TLS`, {
    hint: 'use an https:// address',
  });
}

function gitPlace(text: string): GitPlace {
  const [address = '', query = ''] = text.replace(/^git::/, '').split(/\?(.*)/s);
  const start = address.indexOf('://');
  const end = address.indexOf('//', start < 0 ? 0 : start + 3);
  const repository = end < 0 ? address : address.slice(0, end);
  const folder = end < 0 ? '' : address.slice(end).replace(/^\/+|\/+$/g, '');
  const { ref = 'HEAD', ...unknown } = Object.fromEntries(new URLSearchParams(query.replaceAll('+', '%2B')));
  const shown = withoutCredentials(address).replace(/\/+$/, '');
  requireGitAddress(repository, shown);
  const [other] = Object.keys(unknown);
  if (other !== undefined)
    throw new UsageError(`${shown}: unknown parameter ${other}`, {
      hint: 'write ?ref= and a branch, a tag or a commit',
    });
  if (!/^(?![-+])[^\s:~^?*[\\#]+$/.test(ref))
    throw new UsageError(`${shown}: ${JSON.stringify(ref)} is not a branch, a tag or a commit`, {
      hint: 'a whole commit id (?ref=COMMIT) also pins the content',
    });
  return { kind: 'git', repository: encodeCredentials(repository), folder, ref, shown };
}

/** Git ends the credentials at the first @. URL encodes all but the last. */
function encodeCredentials(repository: string): string {
  return webStart.test(repository) ? new URL(repository).href : repository;
}

/** Git has addresses that start programs (`ext::`). */
function requireGitAddress(repository: string, shown: string): void {
  if (/^(?:ssh|file):\/\/[^-]|^[\w.][\w.-]*@[\w.][\w.-]*:[^-]/.test(repository)) return;
  if (webStart.test(repository) && URL.canParse(repository)) return requireSafe(new URL(repository));
  throw new UsageError(`${shown} is not the address of a Git repository`, {
    hint: 'write https://HOST/REPOSITORY.git//FOLDER?ref=TAG, or git@HOST:REPOSITORY.git//FOLDER?ref=TAG',
  });
}
