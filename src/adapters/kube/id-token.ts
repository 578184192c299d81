// The ID token of a user with `auth-provider: oidc`. kubectl renews it, because a refresh token may be valid only once: the next one
// must be saved in the kubeconfig, under kubectl's lock. The library's renewal fails, and would not save it.
import { execFile } from 'node:child_process';
import { delimiter } from 'node:path';
import { parseObject } from '../../core/std/json.ts';
import type { Environment } from '../node/proxy-for.ts';

export interface TokenSource {
  /** The files of the kubeconfig, in the order of KUBECONFIG. */
  readonly files: readonly string[];
  readonly context: string;
  readonly env: Environment;
  /** Reads the token from the files again. */
  readonly read: () => string;
}

/** As in client-go. With a larger margin, kubectl would not renew the token yet. */
const marginMs = 10_000;
const timeoutMs = 30_000;

/** Renewals do not overlap, because several contexts can share a refresh token. */
let lastRenewal: Promise<unknown> = Promise.resolve();

/** Returns `token`, or a new one if it is empty or has expired. */
export function currentIdToken(token: string, source: TokenSource): Promise<string> {
  if (isCurrent(token)) return Promise.resolve(token);
  const renewal = lastRenewal.then(() => renew(source));
  lastRenewal = renewal.catch(() => undefined);
  return renewal;
}

function isCurrent(token: string): boolean {
  const claims = parseObject(Buffer.from(token.split('.')[1] ?? '', 'base64url').toString());
  return Number(claims?.['exp']) * 1000 > Date.now() + marginMs;
}

async function renew(source: TokenSource): Promise<string> {
  const saved = source.read();
  if (isCurrent(saved)) return saved;
  const problem = await requestWithKubectl(source);
  const token = source.read();
  // The request can fail after the renewal.
  if (token !== saved) return token;
  throw new Error(`the ID token of the kubeconfig has expired, and kubectl did not renew it: ${problem}`);
}

/** kubectl renews the token before any request. Returns the reason to report if it did not. */
function requestWithKubectl({ files, context, env }: TokenSource): Promise<string> {
  const options = { env: { ...env, KUBECONFIG: files.join(delimiter) }, timeout: timeoutMs };
  return new Promise((resolve) => {
    execFile('kubectl', ['get', '--raw=/version', `--context=${context}`], options, (error, _stdout, stderr) => {
      if (error?.code === 'ENOENT') resolve('kubectl is not in PATH');
      else if (error?.killed === true) resolve(`no answer within ${timeoutMs / 1000} s`);
      else resolve(stderr.trim() || 'it saved no new token');
    }).stdin?.end();
  });
}
