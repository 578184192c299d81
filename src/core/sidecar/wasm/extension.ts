// Reads Envoy extensions with a remote Wasm module, and rewrites them to use a local file. If the module cannot be
// downloaded, it is replaced by an RBAC filter that allows or denies all requests. Source: Istio's pkg/wasm/convert.go.
// Field numbers: envoy/config/core/v3/extension.proto, envoy/extensions/wasm/v3/wasm.proto.
import { encode, type Message, readMessage, rewrite } from '../../formats/wire/index.ts';
import { remoteInStruct, structWithLocalModule, typedStructType } from './typed-struct.ts';

export type Extension =
  /** Not Wasm, or a local module: nothing to change. */
  { readonly kind: 'other' } | { readonly kind: 'malformed'; readonly problem: string } | RemoteExtension;

export interface RemoteModule {
  readonly url: string;
  /** Lower-case hexadecimal; empty: not checked. For an OCI image, the digest of its manifest. */
  readonly sha256: string;
  /** For the complete download. */
  readonly timeoutMs: number;
  readonly pullSecret: string | undefined;
  readonly pullPolicy: 'unspecified' | 'if-not-present' | 'always';
  /** Name and version of the extension. With the pull policy `always`, the module is pulled once for each version. */
  readonly resourceName: string;
  readonly resourceVersion: string;
}

export interface RemoteExtension {
  readonly kind: 'remote';
  readonly module: RemoteModule;
  /** Returns the resource (an Any) with the module in this file. */
  readonly withLocalModule: (path: string) => Uint8Array;
  /** The resource with an RBAC filter instead of the module, and whether that allows requests. */
  readonly fallback: { readonly passes: boolean; readonly resource: Uint8Array };
}

const type = 'type.googleapis.com/';
const extensionType = `${type}envoy.config.core.v3.TypedExtensionConfig`;
const filters: Readonly<Record<string, Filter>> = {
  [`${type}envoy.extensions.filters.http.wasm.v3.Wasm`]: {
    rbac: `${type}envoy.extensions.filters.http.rbac.v3.RBAC`,
    prefixField: 6,
  },
  [`${type}envoy.extensions.filters.network.wasm.v3.Wasm`]: {
    rbac: `${type}envoy.extensions.filters.network.rbac.v3.RBAC`,
    prefixField: 3,
  },
};

interface Filter {
  /** The type of the filter that can replace the module. */
  readonly rbac: string;
  /** The number of its field for the prefix of its statistics. */
  readonly prefixField: number;
}

const defaultTimeoutMs = 5000;
const failOpen = 3;

/** Reads a resource of type TypedExtensionConfig, an Any. */
export function readExtension(resource: Uint8Array): Extension {
  const value = readMessage(resource)?.bytes(2);
  const extension = value && readMessage(value);
  const typed = extension?.message(2);
  const name = extension?.text(1) ?? '';
  if (extension?.bytes(2) === undefined || typed === undefined)
    return { kind: 'malformed', problem: `the extension ${name} has no valid configuration` };
  if (typed.text(1) === typedStructType) return remoteOfStruct(resource, name, typed.message(2));
  const filter = filters[typed.text(1)];
  if (filter === undefined) return { kind: 'other' };
  return remoteOf(resource, { name, filter, config: typed.message(2)?.message(1) });
}

interface Wasm {
  readonly name: string;
  readonly filter: Filter;
  /** PluginConfig. */
  readonly config: Message | undefined;
}

function remoteOf(resource: Uint8Array, { name, filter, config }: Wasm): Extension {
  const vmConfig = config?.message(3);
  const code = vmConfig?.message(3);
  if (config === undefined || vmConfig === undefined || code === undefined)
    return { kind: 'malformed', problem: `the Wasm extension ${name} is malformed` };
  const remote = code.bytes(2) && code.message(2);
  if (remote === undefined)
    return code.bytes(1) === undefined
      ? { kind: 'malformed', problem: `the Wasm extension ${name} has neither a remote nor a local module` }
      : { kind: 'other' };
  const passes = config.integer(7) === 0 ? config.integer(5) !== 0 : config.integer(7) === failOpen;
  return {
    kind: 'remote',
    module: moduleOf(name, vmConfig, remote),
    withLocalModule: (path) => changeAt(resource, pathToVmConfig, (bytes) => useLocalModule(bytes, path)),
    fallback: { passes, resource: defaultFilter(name, filter, passes) },
  };
}

function remoteOfStruct(resource: Uint8Array, name: string, typedStruct: Message | undefined): Extension {
  const filter = filters[typedStruct?.text(1) ?? ''];
  const remote = filter && remoteInStruct(typedStruct?.message(2));
  if (filter === undefined || remote === undefined) return { kind: 'other' };
  const { url, sha256, timeoutMs = defaultTimeoutMs, passes } = remote;
  const pull = { pullSecret: undefined, pullPolicy: 'unspecified', resourceName: name, resourceVersion: '' } as const;
  return {
    kind: 'remote',
    module: { url, sha256, timeoutMs, ...pull },
    withLocalModule: (path) => changeAt(resource, pathToStruct, (bytes) => structWithLocalModule(bytes, path)),
    fallback: { passes, resource: defaultFilter(name, filter, passes) },
  };
}

function moduleOf(name: string, vmConfig: Message, remote: Message): RemoteModule {
  const uri = remote.message(1);
  const timeout = uri?.bytes(3) === undefined ? undefined : uri.message(3);
  const variables = variablesOf(vmConfig);
  const policy = variables.get('ISTIO_META_WASM_IMAGE_PULL_POLICY');
  const sha256 = remote.text(2);
  return {
    url: uri?.text(1) ?? '',
    // istiod writes "nil" if the user has set no checksum.
    sha256: sha256 === 'nil' ? '' : sha256,
    timeoutMs: timeout === undefined ? defaultTimeoutMs : timeout.integer(1) * 1000 + timeout.integer(2) / 1e6,
    pullSecret: variables.get('ISTIO_META_WASM_IMAGE_PULL_SECRET'),
    pullPolicy: policy === 'Always' ? 'always' : policy === 'IfNotPresent' ? 'if-not-present' : 'unspecified',
    resourceName: name,
    resourceVersion: variables.get('ISTIO_META_WASM_PLUGIN_RESOURCE_VERSION') ?? '',
  };
}

/** istiod passes the pull settings as environment variables of the Wasm VM. */
function variablesOf(vmConfig: Message): ReadonlyMap<string, string> {
  const entries = vmConfig.message(7)?.all(2) ?? [];
  return new Map(
    entries.map((entry) => {
      const pair = readMessage(entry);
      return [pair?.text(1) ?? '', pair?.text(2) ?? ''];
    }),
  );
}

/** Any → TypedExtensionConfig → Any → Wasm → PluginConfig → VmConfig. */
const pathToVmConfig = [2, 2, 2, 1, 3] as const;
/** Any → TypedExtensionConfig → Any → TypedStruct → Struct. */
const pathToStruct = [2, 2, 2, 2] as const;

function changeAt(bytes: Uint8Array, path: readonly number[], change: (message: Uint8Array) => Uint8Array): Uint8Array {
  const [number, ...rest] = path;
  if (number === undefined) return change(bytes);
  return rewrite(bytes, number, (inner) => changeAt(inner, rest, change)) ?? bytes;
}

function useLocalModule(vmConfig: Uint8Array, path: string): Uint8Array {
  const code = encode([1, encode([1, path])]);
  const local = rewrite(vmConfig, 3, () => code) ?? vmConfig;
  return rewrite(local, 7, withoutPullSettings) ?? local;
}

/** Removes the pull settings, because the module must not get the pull secret. */
function withoutPullSettings(variables: Uint8Array): Uint8Array | undefined {
  const isPullSetting = (entry: Uint8Array): boolean => readMessage(entry)?.text(1).startsWith('ISTIO_META_') === true;
  const remaining = rewrite(variables, 2, (entry) => (isPullSetting(entry) ? undefined : entry));
  return remaining?.length === 0 ? undefined : remaining;
}

/** An RBAC filter without rules allows every request; one with empty rules denies every request. */
function defaultFilter(name: string, { rbac, prefixField }: Filter, passes: boolean): Uint8Array {
  const rules = passes ? undefined : new Uint8Array(0);
  const config = encode([1, rules], [prefixField, passes ? 'wasm-default-allow' : 'wasm-default-deny']);
  const typed = encode([1, rbac], [2, config]);
  return encode([1, extensionType], [2, encode([1, name], [2, typed])]);
}

/** For an OCI image, the URL without tag and digest. */
export function cacheKeyOf(url: string): string {
  return url.startsWith('oci://') ? url.replace(/(?::[\w][\w.-]*)?(?:@sha256:[0-9a-f]+)?$/, '') : url;
}

/**
 * Whether a new version of the extension pulls the module again. Without a pull policy, only the tag `latest` is pulled
 * again.
 */
export function needsNewPull({ pullPolicy, url }: Pick<RemoteModule, 'pullPolicy' | 'url'>): boolean {
  if (pullPolicy !== 'unspecified') return pullPolicy === 'always';
  return url.startsWith('oci://') && url.endsWith(':latest');
}
