// Parses OCI image references, manifests, authentication challenges of registries, and pull secrets. Sources:
// github.com/google/go-containerregistry and the OCI distribution specification.
import { isObject, objectAt, objectsAt, parseObject, textAt } from '../../std/json.ts';
import { encodeUtf8 } from '../../std/utf8.ts';

export interface ImageReference {
  /** host[:port]. */
  readonly registry: string;
  readonly repository: string;
  /** A tag, or `sha256:…`. */
  readonly identifier: string;
}

/**
 * Parses `registry/repository[:tag][@digest]`. The default registry is Docker Hub. Undefined if the text is not a
 * reference.
 */
export function parseImage(text: string): ImageReference | undefined {
  const [, path = '', tag, digest] = /^([^@]+?)(?::([\w][\w.-]{0,127}))?(?:@(sha256:[0-9a-f]{64}))?$/.exec(text) ?? [];
  const [first = '', ...rest] = path.split('/');
  const hasRegistry = rest.length > 0 && (/[.:]/.test(first) || first === 'localhost');
  const repository = hasRegistry ? rest.join('/') : rest.length === 0 ? `library/${first}` : path;
  if (!/^[a-z0-9]+(?:[._\-/]+[a-z0-9]+)*$/.test(repository)) return undefined;
  const registry = !hasRegistry || first === 'docker.io' ? 'index.docker.io' : first;
  return { registry, repository, identifier: digest ?? tag ?? 'latest' };
}

export interface Layer {
  readonly digest: string;
  readonly kind: 'archive' | 'module';
}

const archives = ['application/vnd.docker.image.rootfs.diff.tar.gzip', 'application/vnd.oci.image.layer.v1.tar+gzip'];
const moduleType = 'application/vnd.module.wasm.content.layer.v1+wasm';

/** The layer with the module, as the variants of the Wasm image specification define it; or why there is none. */
export function findWasmLayer(manifest: string): Layer | string {
  const data = parseObject(manifest);
  if (data === undefined) return 'the manifest is not valid JSON';
  const layers = objectsAt(data, 'layers').map((layer) => ({
    digest: textAt(layer, 'digest') ?? '',
    mediaType: textAt(layer, 'mediaType') ?? '',
  }));
  const module = layers.find(({ mediaType }) => mediaType === moduleType);
  const last = layers.at(-1);
  if (last !== undefined && archives.includes(last.mediaType)) return { digest: last.digest, kind: 'archive' };
  if (module !== undefined) return { digest: module.digest, kind: 'module' };
  return `no layer of the image is a Wasm module: ${layers.map(({ mediaType }) => mediaType).join(', ') || 'it has no layers'}`;
}

/** The digest of the image in an index; undefined for another manifest. As in Istio, linux/amd64 is preferred. Attestations have the platform `unknown`. */
export function imageInIndex(manifest: string): string | undefined {
  const entries = objectsAt(parseObject(manifest) ?? {}, 'manifests').map((entry) => ({
    digest: textAt(entry, 'digest') ?? '',
    architecture: textAt(objectAt(entry, 'platform'), 'architecture') ?? 'amd64',
  }));
  const images = entries.filter(
    ({ digest, architecture }) => /^sha256:\w+$/.test(digest) && architecture !== 'unknown',
  );
  return (images.find(({ architecture }) => architecture === 'amd64') ?? images[0])?.digest;
}

export const manifestTypes = [
  'application/vnd.docker.distribution.manifest.v2+json',
  'application/vnd.oci.image.manifest.v1+json',
  'application/vnd.docker.distribution.manifest.list.v2+json',
  'application/vnd.oci.image.index.v1+json',
].join(', ');

export interface Challenge {
  readonly scheme: 'basic' | 'bearer';
  readonly realm: string;
  readonly service: string;
  readonly scope: string;
}

/** The first supported challenge of a WWW-Authenticate header; undefined if it has none. */
export function parseChallenge(header: string): Challenge | undefined {
  const [, word = '', rest = ''] = /(?:^|,)\s*(basic|bearer)\b(.*)/i.exec(header) ?? [];
  const scheme = word.toLowerCase();
  if (scheme !== 'basic' && scheme !== 'bearer') return undefined;
  const part = (name: string): string => {
    const [, quoted, plain] = new RegExp(`[\\s,]${name}=(?:"([^"]*)"|([^\\s,]*))`, 'i').exec(rest) ?? [];
    return quoted ?? plain ?? '';
  };
  return { scheme, realm: part('realm'), service: part('service'), scope: part('scope') };
}

/**
 * Prevents that a registry makes the agent send a pull secret to this machine, its network, or the cloud's metadata
 * server. As in Istio's agent, names are not resolved.
 * @param host as a URL parser has normalized it, without the port
 */
export function isPublicHost(host: string): boolean {
  if (/^(?:|(?:.*\.)?localhost|metadata(?:\.google\.internal)?)\.?$/.test(host)) return false;
  if (host.startsWith('[')) return !/^\[(?:::|f[cd]|fe[89ab])/.test(host);
  return !/^(?:0|10|127|192\.168|169\.254|172\.(?:1[6-9]|2\d|3[01]))\.[\d.]+$/.test(host);
}

/** The credentials for a registry in a pull secret (`.dockerconfigjson`). */
export function findCredential(secret: string, registry: string): Credential | undefined {
  const auths = parseObject(secret)?.['auths'];
  if (!isObject(auths)) return undefined;
  const hostOf = (name: string): string => name.replace(/^https?:\/\//, '').replace(/\/.*/s, '');
  const names = Object.keys(auths);
  const found = auths[names.includes(registry) ? registry : (names.find((name) => hostOf(name) === registry) ?? '')];
  if (!isObject(found)) return undefined;
  const field = (name: string): string | undefined => textAt(found, name) || undefined;
  const [user, password] = [field('username') ?? '', field('password') ?? ''];
  const login = user + password === '' ? undefined : encodeUtf8(`${user}:${password}`).toBase64();
  // Secrets that were written with the command `base64` can have line breaks.
  const basic = field('auth')?.replaceAll(/[\r\n]/g, '') ?? login;
  return { basic, registryToken: field('registrytoken'), identityToken: field('identitytoken') };
}

export interface Credential {
  /** `user:password` in base64. */
  readonly basic: string | undefined;
  /** A bearer token for the registry itself. */
  readonly registryToken: string | undefined;
  /** An OAuth refresh token for the token server. */
  readonly identityToken: string | undefined;
}
