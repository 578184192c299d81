// Downloads a Wasm module by HTTP or from an OCI registry, and unpacks it.
import { detectFormat, fileInTar, type RemoteModule } from '../../../core/sidecar/wasm/index.ts';
import { type Downloads, download, type Failed, failed } from './download.ts';
import { type ImageRequest, pullManifest } from './registry.ts';

type FetchedModule =
  | Failed
  | {
      readonly kind: 'module';
      readonly sha256: string;
      /** Undefined: `isStored` is true for this checksum. */
      readonly bytes: Uint8Array | undefined;
    };

type IsStored = (sha256: string) => boolean;

export function fetchModule(given: Downloads, module: RemoteModule, isStored: IsStored): Promise<FetchedModule> {
  const { url, timeoutMs, pullSecret, sha256 } = module;
  const downloads = forModule(given, url);
  const untilMs = downloads.host.clock.nowMs() + timeoutMs;
  if (pullSecret === '') return Promise.resolve(failed(`the pull secret for ${url} is missing`));
  if (!url.startsWith('oci://')) return fetchFile(downloads, url, untilMs);
  // As in Istio's agent, a request to a registry may take the whole time.
  const patient = { ...downloads, requestTimeoutMs: timeoutMs };
  return fetchImage(patient, { image: url.slice('oci://'.length), pullSecret, untilMs, sha256 }, isStored);
}

/** As in Istio's agent, an insecure host also covers its token service and the targets of its redirects. */
function forModule(downloads: Downloads, url: string): Downloads {
  // `URL` would drop a default port, which counts here.
  const host = /\/\/(?:[^/\\?#]*@)?([^/\\?#]*)/.exec(url)?.[1] ?? '';
  return downloads.isInsecure(host) ? { ...downloads, isInsecure: () => true } : downloads;
}

async function fetchFile(downloads: Downloads, url: string, untilMs: number): Promise<FetchedModule> {
  const response = await download(downloads, { url, untilMs });
  if (response.kind === 'failed') return failed(`${url}: ${response.problem}`);
  if (response.status !== 200) return failed(`${url}: status ${response.status}`);
  const bytes = await unpack(downloads, response.body);
  // This is the checksum of the module, not of the archive that contains it.
  return bytes === undefined
    ? failed(`${url} is not a Wasm module`)
    : { kind: 'module', sha256: await downloads.host.files.sha256(bytes), bytes };
}

async function fetchImage(downloads: Downloads, request: ImageRequest, isStored: IsStored): Promise<FetchedModule> {
  const manifest = await pullManifest(downloads, request);
  if (manifest.kind === 'failed') return failed(`${request.image}: ${manifest.problem}`);
  const { sha256 } = manifest;
  if (isStored(sha256)) return { kind: 'module', sha256, bytes: undefined };
  const layer = await manifest.pullLayer();
  if (layer.kind === 'failed') return failed(`${request.image}: ${layer.problem}`);
  const bytes = await unpack(downloads, layer.bytes, 'plugin.wasm');
  return bytes === undefined ? failed(`${request.image} has no Wasm module`) : { kind: 'module', sha256, bytes };
}

/**
 * Unpacks gzip and tar, at most three layers deep. `name` is the file in a tar archive; the default is the first file.
 * Returns undefined if there is no module.
 */
async function unpack({ host, maxBytes }: Downloads, data: Uint8Array, name?: string): Promise<Uint8Array | undefined> {
  let bytes: Uint8Array | undefined = data;
  for (let depth = 0; depth < 4 && bytes !== undefined; depth++) {
    const format = detectFormat(bytes);
    if (format === 'wasm') return bytes;
    if (format === 'unknown') return undefined;
    bytes = format === 'gzip' ? await host.files.gunzip(bytes, maxBytes) : fileInTar(bytes, name);
  }
  return undefined;
}
