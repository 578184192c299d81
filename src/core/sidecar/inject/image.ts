// The images of the proxy and its init container: hub/name:tag, with the image type as the tag's suffix.
import { sprintOne } from '../../formats/gotemplate/index.ts';
import { type JsonObject, type JsonValue, textAt, valueAt } from '../../std/json.ts';
import { versionOfImage, versionOfRevision } from '../../workload/index.ts';
import type { InjectRequest } from './params.ts';

/** The proxy's image. Its type comes from the annotation, else from ProxyConfig, else from the Helm values. */
export function proxyImage(values: JsonObject, proxyConfig: JsonObject, annotations: JsonObject): string {
  const name = textIn(values, 'proxy', 'image') ?? 'proxyv2';
  const image = proxyConfig['image'];
  const type =
    typeof image === 'object' && image !== null && !Array.isArray(image) ? textAt(image, 'imageType') : undefined;
  return imageOf(values, name, type ?? '', annotations);
}

export type Versioned = Partial<Pick<InjectRequest, 'compat' | 'revision' | 'config'>>;

/** The version of Istio that a revision has: that of its proxy's image, or else of its name or of `global.tag`. `compat: istio` reads only the image. */
export function istioVersionOf({ compat, revision = '', config }: Versioned): string | undefined {
  const ofImage = config && versionOfImage(proxyImage(config.values, {}, {}));
  if (ofImage !== undefined || compat === 'istio') return ofImage;
  return versionOfRevision(revision) ?? (config && versionOfImage(imageOf(config.values, '', '', {})));
}

/** The init container's image. */
export function proxyInitImage(values: JsonObject, annotations: JsonObject): string {
  return imageOf(values, textIn(values, 'proxy_init', 'image') ?? 'proxyv2', '', annotations);
}

function textIn(values: JsonObject, ...path: readonly string[]): string | undefined {
  const value = valueAt<JsonValue>(values, ['global', ...path]);
  return typeof value === 'string' && value !== '' ? value : undefined;
}

function imageOf(values: JsonObject, name: string, configured: string, annotations: JsonObject): string {
  const tag = valueAt<JsonValue>(values, ['global', 'tag']);
  const tagText = tag === undefined || tag === null ? '' : sprintOne(tag);
  const type =
    textAt(annotations, 'sidecar.istio.io/proxyImageType') ?? (configured || (textIn(values, 'variant') ?? ''));
  return `${textIn(values, 'hub') ?? ''}/${name}:${withType(tagText, type)}`;
}

function withType(tag: string, type: string): string {
  if (type === '') return tag;
  const version = tag.replace(/-(?:distroless|debug)$/, '');
  return type === 'default' ? version : `${version}-${type}`;
}
