// Answers the challenge of an OCI registry with a pull secret. Source: the token protocol of the Docker registry, with its OAuth variant.
import {
  type Challenge,
  type Credential,
  findCredential,
  isPublicHost,
  parseChallenge,
} from '../../../core/sidecar/wasm/index.ts';
import { parseObject, textAt } from '../../../core/std/json.ts';
import { type Downloaded, type Downloads, download, type Failed, failed } from './download.ts';

interface Login {
  readonly registry: string;
  readonly repository: string;
  readonly pullSecret: string | undefined;
  readonly untilMs: number;
}

type Authorized = { readonly kind: 'authorized'; readonly header: string } | Failed;

/** As in Docker, registries on this machine use HTTP. An insecure registry still uses TLS, but its certificate is not verified. */
export function originOf(registry: string): string {
  return `${/^(?:localhost|127\.\d+\.\d+\.\d+|\[::1\])(?::\d+)?$/.test(registry) ? 'http' : 'https'}://${registry}`;
}

/** Returns the Authorization header with which to repeat a request; undefined if the registry asks for none. */
export async function logIn(downloads: Downloads, login: Login, response: Downloaded): Promise<Authorized | undefined> {
  // Some registries hide their repositories from anonymous clients, and ask for credentials only at /v2/.
  const mayBeHidden = response.kind === 'answer' && [403, 404].includes(response.status);
  const ping = { url: `${originOf(login.registry)}/v2/`, untilMs: login.untilMs };
  const asking = mayBeHidden ? await download(downloads, ping) : response;
  // The target of a redirect must not choose who gets the credentials.
  if (asking.kind === 'failed' || asking.status !== 401 || asking.isForeign === true) return undefined;
  const challenge = parseChallenge(String(asking.headers['www-authenticate'] ?? ''));
  if (challenge === undefined) return failed(`${login.registry} asks for an unknown kind of credentials`);
  // A scope at /v2/ is not that of the repository.
  return await authorize(downloads, login, mayBeHidden ? { ...challenge, scope: '' } : challenge);
}

async function authorize(downloads: Downloads, login: Login, challenge: Challenge): Promise<Authorized> {
  const { registry, pullSecret = '' } = login;
  const credential = findCredential(pullSecret, registry);
  if (credential?.registryToken !== undefined)
    return { kind: 'authorized', header: `Bearer ${credential.registryToken}` };
  if (challenge.scheme === 'basic')
    return credential?.basic === undefined
      ? failed(`the pull secret has no credentials for ${registry}`)
      : { kind: 'authorized', header: `Basic ${credential.basic}` };
  const answer = await requestToken(downloads, login, challenge, credential);
  if (answer.kind === 'failed') return answer;
  const fields = parseObject(new TextDecoder().decode(answer.body)) ?? {};
  const token = textAt(fields, 'access_token') || textAt(fields, 'token');
  return answer.status === 200 && token
    ? { kind: 'authorized', header: `Bearer ${token}` }
    : failed(`${challenge.realm}: status ${answer.status}, and no token`);
}

async function requestToken(
  downloads: Downloads,
  { registry, repository, untilMs }: Login,
  { realm, service, scope }: Challenge,
  { basic, identityToken }: Partial<Credential> = {},
): Promise<Downloaded> {
  const [url, mayFollow] = [URL.parse(realm), tokenServerTest(downloads, registry)];
  if (url === null || !mayFollow(url)) return failed(`${registry} requests a token from ${realm}: not followed`);
  const wanted = { ...(service !== '' && { service }), scope: scope || `repository:${repository}:pull` };
  if (identityToken !== undefined) {
    const form = { ...wanted, client_id: 'fairway-agent', grant_type: 'refresh_token', refresh_token: identityToken };
    const answer = await download(downloads, { url: url.href, form, untilMs, mayFollow });
    // A server without OAuth answers with 404.
    if (answer.kind === 'failed' || answer.status !== 404) return answer;
  }
  for (const [name, value] of Object.entries(wanted)) url.searchParams.set(name, value);
  const headers = basic === undefined ? {} : { authorization: `Basic ${basic}` };
  return await download(downloads, { url: url.href, headers, untilMs, mayFollow });
}

/** A token comes from the registry's own port or from a public host. It needs TLS, unless the registry is insecure. */
function tokenServerTest({ isInsecure }: Downloads, registry: string): (url: URL) => boolean {
  const protocols = originOf(registry).startsWith('http:') || isInsecure(registry) ? ['https:', 'http:'] : ['https:'];
  const own = URL.parse(`https://${registry}`)?.host;
  return ({ protocol, host, hostname }) => protocols.includes(protocol) && (host === own || isPublicHost(hostname));
}
