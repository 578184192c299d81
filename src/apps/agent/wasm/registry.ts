// Pulls a Wasm module from an OCI registry: the manifest and the layer. How these are parsed is in core/sidecar/wasm.
import {
  findWasmLayer,
  type ImageReference,
  imageInIndex,
  manifestTypes,
  parseImage,
} from '../../../core/sidecar/wasm/index.ts';
import { type Downloaded, type Downloads, download, type Failed, failed, type Response } from './download.ts';
import { logIn, originOf } from './registry-login.ts';

export interface ImageRequest {
  /** Without `oci://`. */
  readonly image: string;
  readonly pullSecret: string | undefined;
  readonly untilMs: number;
  /** The checksum that the plugin names. */
  readonly sha256?: string;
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
  // If the reference has the digest of an index, the plugin may name that one or the digest of the image in it.
  const pinned = request.sha256 === manifest.sha256 ? undefined : reference.identifier.split(':')[1];
  const sha256 = pinned ?? manifest.sha256;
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

/** If the registry asks for credentials, the request is repeated with them. Later requests have them at once. */
function registryClient(downloads: Downloads, { registry, repository }: ImageReference, image: ImageRequest): Get {
  const base = `${originOf(registry)}/v2/${repository}`;
  let authorization: string | undefined;
  return async (path, accept) => {
    const get = (): Promise<Downloaded> => {
      const headers = { accept, ...(authorization === undefined ? {} : { authorization }) };
      return download(downloads, { url: `${base}/${path}`, headers, untilMs: image.untilMs });
    };
    let response = await get();
    const authorized = await logIn(downloads, { ...image, registry, repository }, response);
    if (response.kind === 'answer' && authorized?.kind === 'failed')
      return failed(`${base}/${path}: status ${response.status}, and the login failed: ${authorized.problem}`);
    if (authorized?.kind === 'authorized') {
      authorization = authorized.header;
      response = await get();
    }
    if (response.kind === 'failed') return response;
    if (response.status === 200) return { ...response, sha256: await downloads.host.files.sha256(response.body) };
    return failed(`${base}/${path}: status ${response.status}`);
  };
}
