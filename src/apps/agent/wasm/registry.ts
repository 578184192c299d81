// Pulls a Wasm module from an OCI registry: the manifest, a token if the registry asks for one, and the layer. How
// these are parsed is in core/sidecar/wasm.
import {
  type Challenge,
  type Credential,
  findCredential,
  findWasmLayer,
  type ImageReference,
  imageInIndex,
  isPublicHost,
  manifestTypes,
  parseChallenge,
  parseImage,
} from '../../../core/sidecar/wasm/index.ts';
import { encodeUtf8 } from '../../../core/std/utf8.ts';
import { type Downloaded, type Downloads, download, type Failed, failed, type Response } from './download.ts';

export interface ImageRequest {
  /** Without `oci://`. */
  readonly image: string;
  readonly pullSecret: string | undefined;
  readonly untilMs: number;
}

export type Manifest =
  Failed | { readonly kind: 'manifest'; readonly sha256: string; readonly pullLayer: () => Promise<Layer> };

export type Layer = Failed | { readonly kind: 'layer'; readonly bytes: Uint8Array };

export async function pullManifest(downloads: Downloads, request: ImageRequest): Promise<Manifest> {
  const reference = parseImage(request.image);
  if (reference === undefined) return failed(`${request.image} is not an image reference`);
  const get = registryClient(downloads, reference, request);
  const first = await getManifest(get, reference.identifier);
  const inner = first.kind === 'failed' ? undefined : imageInIndex(first.text);
  const manifest = inner === undefined ? first : await getManifest(get, inner);
  if (manifest.kind === 'failed') return manifest;
  const layer = findWasmLayer(manifest.text);
  if (typeof layer === 'string') return failed(layer);
  const sha256 = reference.identifier.split(':')[1] ?? manifest.sha256;
  return { kind: 'manifest', sha256, pullLayer: () => pullLayer(get, layer.digest) };
}

async function getManifest(get: Get, identifier: string) {
  const response = await get(`manifests/${identifier}`, manifestTypes);
  if (response.kind === 'failed') return response;
  const { sha256 } = response;
  if (identifier.includes(':') && identifier !== `sha256:${sha256}`)
    return failed(`the manifest has digest sha256:${sha256} instead of ${identifier}`);
  return { kind: 'found', sha256, text: new TextDecoder().decode(response.body) } as const;
}

async function pullLayer(get: Get, digest: string): Promise<Layer> {
  const blob = await get(`blobs/${digest}`, '*/*');
  if (blob.kind === 'failed') return blob;
  const found = `sha256:${blob.sha256}`;
  return found === digest ? { kind: 'layer', bytes: blob.body } : failed(`the layer ${digest} has digest ${found}`);
}

type Get = (path: string, accept: string) => Promise<(Response & { readonly sha256: string }) | Failed>;

/**
 * After a response 401 the request is repeated with the credentials that the registry asks for, and so are all later
 * ones.
 */
function registryClient(downloads: Downloads, { registry, repository }: ImageReference, image: ImageRequest): Get {
  const base = `${usesHttp(registry) ? 'http' : 'https'}://${registry}/v2/${repository}`;
  let authorization: string | undefined;
  return async (path, accept) => {
    const get = (): Promise<Downloaded> => {
      const headers = { accept, ...(authorization === undefined ? {} : { authorization }) };
      return download(downloads, { url: `${base}/${path}`, headers, untilMs: image.untilMs });
    };
    let response = await get();
    if (response.kind === 'answer' && response.status === 401) {
      const authorized = await authorize(downloads, image, { registry, repository, response });
      if (authorized.kind === 'failed') return authorized;
      authorization = authorized.header;
      response = await get();
    }
    if (response.kind === 'failed') return response;
    if (response.status === 200) return { ...response, sha256: await downloads.host.files.sha256(response.body) };
    return failed(`${base}/${path}: status ${response.status}`);
  };
}

/**
 * As in Docker, registries on this machine use HTTP. An insecure registry still uses TLS, but its certificate is not
 * verified.
 */
function usesHttp(registry: string): boolean {
  return /^(?:localhost|127\.\d+\.\d+\.\d+|\[::1\])(?::\d+)?$/.test(registry);
}

interface Unauthorized {
  readonly registry: string;
  readonly repository: string;
  readonly response: Response;
}

/** Returns the Authorization header for a registry. */
async function authorize(
  downloads: Downloads,
  { pullSecret = '', untilMs }: ImageRequest,
  { registry, repository, response }: Unauthorized,
): Promise<{ readonly kind: 'authorized'; readonly header: string } | Failed> {
  const challenge = parseChallenge(String(response.headers['www-authenticate'] ?? ''));
  if (challenge === undefined) return failed(`${registry} asks for an unknown kind of credentials`);
  const basic = basicHeader(findCredential(pullSecret, registry));
  if (challenge.scheme === 'basic')
    return basic === undefined
      ? failed(`the pull secret has no credentials for ${registry}`)
      : { kind: 'authorized', header: basic };
  const [realm, mayFollow] = [URL.parse(challenge.realm), tokenServerTest(downloads, registry)];
  if (realm === null || !mayFollow(realm))
    return failed(`${registry} requests a token from ${challenge.realm}: not followed`);
  const headers = basic === undefined ? {} : { authorization: basic };
  const answer = await download(downloads, { url: tokenUrl(challenge, repository), headers, untilMs, mayFollow });
  if (answer.kind === 'failed') return answer;
  const token = tokenIn(new TextDecoder().decode(answer.body));
  return answer.status === 200 && token !== undefined
    ? { kind: 'authorized', header: `Bearer ${token}` }
    : failed(`${challenge.realm}: status ${answer.status}, and no token`);
}

/** A token comes from the registry's own port or from a public host. It needs TLS, unless the registry is insecure. */
function tokenServerTest({ isInsecure }: Downloads, registry: string): (url: URL) => boolean {
  const protocols = usesHttp(registry) || isInsecure(registry) ? ['https:', 'http:'] : ['https:'];
  const own = URL.parse(`https://${registry}`)?.host;
  return ({ protocol, host, hostname }) => protocols.includes(protocol) && (host === own || isPublicHost(hostname));
}

function basicHeader(credential: Credential | undefined): string | undefined {
  if (credential === undefined) return undefined;
  // Secrets that were written with the command `base64` can have line breaks.
  if (credential.kind === 'encoded') return `Basic ${credential.text.replaceAll(/[\r\n]/g, '')}`;
  return `Basic ${encodeUtf8(`${credential.user}:${credential.password}`).toBase64()}`;
}

function tokenUrl({ realm, service, scope }: Challenge, repository: string): string {
  const url = new URL(realm);
  if (service !== '') url.searchParams.set('service', service);
  url.searchParams.set('scope', scope || `repository:${repository}:pull`);
  return url.href;
}

function tokenIn(text: string): string | undefined {
  try {
    const { token, access_token: accessToken } = JSON.parse(text) as {
      readonly token?: unknown;
      readonly access_token?: unknown;
    };
    const found = token ?? accessToken;
    return typeof found === 'string' && found !== '' ? found : undefined;
  } catch {
    return undefined;
  }
}
