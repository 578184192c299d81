// Istio's ProxyConfig resources (networking.istio.io/v1beta1), which set concurrency, environment and image type for
// the proxies of a mesh, a namespace or selected workloads. Which ones apply to a pod, and in which order, follows
// istio/istio pilot/pkg/model/proxy_config.go.
import { isObject, type JsonObject, objectAt, objectOf, textAt, textsAt } from '../../std/json.ts';
import { keptBytes } from '../../std/kept-bytes.ts';
import { compareCodePoints } from '../../std/order.ts';
import { revisionKey } from '../../workload/index.ts';
import { InjectError } from './error.ts';

export interface ProxyConfigResource {
  readonly namespace: string;
  readonly name: string;
  readonly createdMs: number;
  /** The labels of selected workloads; undefined selects the whole namespace. */
  readonly selector: Readonly<Record<string, string>> | undefined;
  /** The revision that it applies to; undefined means all. */
  readonly revision: string | undefined;
  /** The settings as fields of MeshConfig's ProxyConfig; undefined if they are too large to keep. */
  readonly config: JsonObject | undefined;
}

/** Resources by namespace, oldest first: if several apply, the oldest one is used. */
export type ProxyConfigs = ReadonlyMap<string, readonly ProxyConfigResource[]>;

/**
 * Configurations that the annotation `proxy.istio.io/config` overrides (`below`, in ascending priority), and one that
 * overrides it (`above`).
 */
export interface ProxyConfigLayers {
  readonly below: readonly JsonObject[];
  readonly above: JsonObject | undefined;
}

/**
 * Parses a ProxyConfig object; undefined if the value is not an object. Fields with a wrong type are ignored, as in
 * istiod.
 */
export function proxyConfigResource(object: unknown): ProxyConfigResource | undefined {
  if (!isObject(object)) return undefined;
  const [metadata, spec] = [objectAt(object, 'metadata'), objectAt(object, 'spec')];
  const selector = spec['selector'];
  const resource = {
    namespace: textAt(metadata, 'namespace') ?? '',
    name: textAt(metadata, 'name') ?? '',
    createdMs: Date.parse(textAt(metadata, 'creationTimestamp') ?? '') || 0,
    selector: isObject(selector) ? textsAt(selector, 'matchLabels') : undefined,
    revision: textAt(objectAt(metadata, 'labels'), revisionKey),
    config: configOf(spec),
  };
  return keptBytes(resource) <= maxBytes ? resource : withoutSettings(resource);
}

/** Enough for 500 variables. Each review that uses the resource copies them. */
const maxBytes = 64 * 1024;
const maxSelectorBytes = 1024;

/** A small substitute that rejects the pods to which the resource applies. With a large selector, these are all of its namespace. */
export function withoutSettings(resource: ProxyConfigResource): ProxyConfigResource {
  const selector = keptBytes(resource.selector) <= maxSelectorBytes ? resource.selector : {};
  return { ...resource, selector, config: undefined };
}

function configOf({ concurrency, environmentVariables, image }: JsonObject): JsonObject {
  const texts = isObject(environmentVariables) ? Object.entries(environmentVariables).filter(isText) : [];
  const imageType = isObject(image) ? textAt(image, 'imageType') : undefined;
  return {
    ...(Number.isInteger(concurrency) ? { concurrency: concurrency as number } : {}),
    ...(texts.length > 0 ? { proxyMetadata: objectOf(texts) } : {}),
    ...(imageType === undefined ? {} : { image: { imageType } }),
  };
}

function isText(entry: readonly [string, unknown]): boolean {
  return typeof entry[1] === 'string';
}

export function indexProxyConfigs(resources: Iterable<ProxyConfigResource>): ProxyConfigs {
  const index = Map.groupBy(resources, ({ namespace }) => namespace);
  for (const list of index.values())
    list.sort((a, b) => a.createdMs - b.createdMs || compareCodePoints(`${a.name}.`, `${b.name}.`));
  return index;
}

interface ProxyConfigTarget {
  readonly namespace: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly rootNamespace: string;
  /** "" selects the resources of all revisions. */
  readonly revision: string;
}

/** The configurations that apply to a pod. */
function proxyConfigLayers(configs: ProxyConfigs, target: ProxyConfigTarget): ProxyConfigLayers {
  const { namespace, labels, rootNamespace, revision } = target;
  const resourcesIn = (name: string): readonly ProxyConfigResource[] =>
    (configs.get(name) ?? []).filter(
      (each) => each.revision === undefined || revision === '' || each.revision === revision,
    );
  const inNamespace = resourcesIn(namespace);
  const general = [
    rootNamespace === '' ? undefined : resourcesIn(rootNamespace).find(hasNoSelector),
    namespace === rootNamespace ? undefined : inNamespace.find(hasNoSelector),
  ];
  const selecting = inNamespace.find((each) => selects(each, labels));
  return {
    below: general.flatMap((each) => (each === undefined ? [] : [settingsOf(each)])),
    above: selecting && settingsOf(selecting),
  };
}

function settingsOf({ namespace, name, config }: ProxyConfigResource): JsonObject {
  if (config !== undefined) return config;
  throw new InjectError(
    `ProxyConfig ${namespace}/${name} is too large, alone or with the others of its namespace; make them smaller, and create it again`,
  );
}

/** The configurations that apply to a pod, whose namespace must be set. @throws InjectError if one is too large */
export function podLayers(
  configs: ProxyConfigs | undefined,
  pod: JsonObject,
  {
    config,
    revision,
  }: { readonly config: { readonly mesh: { readonly config: JsonObject } }; readonly revision: string },
): ProxyConfigLayers {
  if (configs === undefined || configs.size === 0) return { below: [], above: undefined };
  const metadata = objectAt(pod, 'metadata');
  return proxyConfigLayers(configs, {
    namespace: textAt(metadata, 'namespace') ?? '',
    labels: textsAt(metadata, 'labels'),
    rootNamespace: textAt(config.mesh.config, 'rootNamespace') ?? '',
    revision,
  });
}

function hasNoSelector({ selector }: ProxyConfigResource): boolean {
  return selector === undefined;
}

/** A selector without labels selects nothing, except in the result of `withoutSettings`. */
function selects({ selector, config }: ProxyConfigResource, labels: Readonly<Record<string, string>>): boolean {
  const matchLabels = Object.entries(selector ?? {});
  if (matchLabels.length === 0) return selector !== undefined && config === undefined;
  return matchLabels.every(([key, value]) => Object.hasOwn(labels, key) && labels[key] === value);
}
