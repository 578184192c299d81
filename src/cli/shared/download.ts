// Downloads a small text. Time, size and redirects are limited, because the server is not trusted.

import { type IncomingMessage, request as plainRequest } from 'node:http';
import { type Agent, request as secureRequest } from 'node:https';
import { readText } from '../../adapters/kube/read-text.ts';
import { failOnUpgrade } from '../../adapters/node/fail-on-upgrade.ts';
import { httpsAgent } from '../../adapters/node/https-agent.ts';
import { trustMachineRoots } from '../../adapters/node/machine-roots.ts';
import { TransientError, UsageError } from '../../core/std/errors.ts';
import { requireSafe } from './config-place.ts';
import type { Io } from './io.ts';

const maxBytes = 16 * 2 ** 20;
const maxRedirects = 5;

/** @throws TransientError; UsageError if a redirect leads to an address without TLS */
export async function download(address: URL, { env }: Pick<Io, 'env'>, timeoutMs = 30_000): Promise<string> {
  const signal = AbortSignal.timeout(timeoutMs);
  trustMachineRoots();
  const agent = httpsAgent(env, { signal });
  try {
    let url = address;
    for (let redirects = 0; redirects <= maxRedirects; redirects++) {
      const response = await get(url, agent, signal);
      const { statusCode = 0, headers } = response;
      if (statusCode === 200) return await readText(response, maxBytes);
      response.destroy();
      if (statusCode < 300 || statusCode > 399 || headers.location === undefined)
        throw new TransientError(`HTTP ${statusCode}`);
      url = redirectedTo(headers.location, url);
    }
    throw new TransientError(`more than ${maxRedirects} redirects`);
  } catch (cause) {
    if (cause instanceof TransientError || cause instanceof UsageError) throw cause;
    const reason = signal.aborted ? `no complete answer within ${timeoutMs / 1000} s` : (cause as Error).message;
    throw new TransientError(reason, { cause });
  } finally {
    agent.destroy();
  }
}

/** Node sends the name and the password of the address as basic authentication. */
async function get(url: URL, agent: Agent, signal: AbortSignal): Promise<IncomingMessage> {
  const { promise, resolve, reject } = Promise.withResolvers<IncomingMessage>();
  const options = { signal, headers: { 'user-agent': 'fairway' } };
  const sent = url.protocol === 'http:' ? plainRequest(url, options) : secureRequest(url, { ...options, agent });
  failOnUpgrade(sent).on('response', resolve).on('error', reject).end();
  return await promise;
}

/** Only the same server gets the credentials again. */
function redirectedTo(location: string, from: URL): URL {
  if (!URL.canParse(location, from.href)) throw new TransientError('a redirect to an invalid address');
  const url = new URL(location, from);
  requireSafe(url);
  if (url.origin === from.origin) Object.assign(url, { username: from.username, password: from.password });
  return url;
}
