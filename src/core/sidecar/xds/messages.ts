// Reads the few fields of xDS messages that the agent needs when it forwards them between Envoy and istiod, and writes
// the agent's own requests. Field numbers: envoy/service/discovery/v3/discovery.proto and google/rpc/status.proto.

import { encode, readMessage, rewrite, scan } from '../../formats/wire/index.ts';
import { decodeUtf8 } from '../../std/utf8.ts';

/** The variants of the xDS protocol: state of the world, and delta. */
export type XdsVariant = 'sotw' | 'delta';

const methods: Readonly<Record<string, XdsVariant>> = {
  '/envoy.service.discovery.v3.AggregatedDiscoveryService/StreamAggregatedResources': 'sotw',
  '/envoy.service.discovery.v3.AggregatedDiscoveryService/DeltaAggregatedResources': 'delta',
};

/** Undefined if this is not a method of ADS. */
export function variantOfMethod(method: string): XdsVariant | undefined {
  return methods[method];
}

const type = 'type.googleapis.com/';
export const listenerType = `${type}envoy.config.listener.v3.Listener`;
export const extensionConfigType = `${type}envoy.config.core.v3.TypedExtensionConfig`;
export const nameTableType = `${type}istio.networking.nds.v1.NameTable`;
export const proxyConfigType = `${type}istio.mesh.v1alpha1.ProxyConfig`;
export const healthType = `${type}istio.v1.HealthInformation`;

const requestFields = {
  sotw: { version: 1, node: 2, type: 4, nonce: 5, error: 6 },
  delta: { version: 0, node: 1, type: 2, nonce: 6, error: 7 },
} as const;
/** The same in both variants. */
const response = { version: 1, resources: 2, type: 4, nonce: 5 } as const;
const deltaResource = { version: 1, any: 2, name: 3 } as const;
const any = { type: 1, value: 2 } as const;

export interface RequestHead {
  /** Empty if the read part of the message does not contain it. */
  readonly typeUrl: string;
  /** The version that Envoy has accepted; empty in delta. */
  readonly version: string;
}

/**
 * `bytes` may be only the first part of a request. The types that the agent handles have few names, so their requests
 * are short.
 */
export function readRequest(variant: XdsVariant, bytes: Uint8Array): RequestHead {
  const at = requestFields[variant];
  const fields = scan(bytes);
  return { typeUrl: textIn(fields, at.type), version: textIn(fields, at.version) };
}

/** A copy of the encoded node of a request. Undefined if `bytes`, which may be only the first part, does not contain all of it. */
export function readNode(variant: XdsVariant, bytes: Uint8Array): Uint8Array | undefined {
  const node = completeBytesIn(scan(bytes), requestFields[variant].node);
  return node && new Uint8Array(node);
}

/**
 * The type of a response, of which `bytes` may be only the first part. The field `type_url` comes after all resources,
 * so the type of the first resource is used if that field is missing. Undefined if this part has neither.
 */
export function responseType(variant: XdsVariant, bytes: Uint8Array): string | undefined {
  const fields = scan(bytes);
  const typeUrl = textIn(fields, response.type);
  if (typeUrl !== '') return typeUrl;
  const first = bytesIn(fields, response.resources);
  const resource = variant === 'sotw' || first === undefined ? first : bytesIn(scan(first), deltaResource.any);
  const resourceTypeUrl = resource === undefined ? '' : textIn(scan(resource), any.type);
  return resourceTypeUrl === '' ? undefined : resourceTypeUrl;
}

type Scanned = ReturnType<typeof scan>;

/** The first field with that number, which may be incomplete. */
function bytesIn({ fields }: Scanned, number: number): Uint8Array | undefined {
  const field = fields.find((each) => each.number === number && each.kind === 'bytes');
  return field?.kind === 'bytes' ? field.bytes : undefined;
}

function completeBytesIn({ fields, end }: Scanned, number: number): Uint8Array | undefined {
  const at = fields.findIndex((each) => each.number === number && each.kind === 'bytes');
  const field = fields[at];
  const isCut = end === 'cut' && at === fields.length - 1;
  return field?.kind === 'bytes' && !isCut ? field.bytes : undefined;
}

/** Empty if the field is missing or incomplete. */
function textIn(scanned: Scanned, number: number): string {
  const bytes = completeBytesIn(scanned, number);
  return bytes === undefined ? '' : decodeUtf8(bytes);
}

export interface Response {
  readonly typeUrl: string;
  readonly version: string;
  readonly nonce: string;
  /** The resources, as Any. */
  readonly resources: readonly Uint8Array[];
}

/** Reads a complete response; undefined if it is malformed. */
export function readResponse(variant: XdsVariant, bytes: Uint8Array): Response | undefined {
  const message = readMessage(bytes);
  const resources = message
    ?.all(response.resources)
    .map((each) => (variant === 'sotw' ? each : readMessage(each)?.bytes(deltaResource.any)));
  if (message === undefined || resources === undefined) return undefined;
  return {
    typeUrl: message.text(response.type),
    version: message.text(response.version),
    nonce: message.text(response.nonce),
    resources: resources.filter((each) => each !== undefined),
  };
}

/** Replaces the resources of a response. There must be as many as `readResponse` returned. */
export function replaceResources(
  variant: XdsVariant,
  message: Uint8Array,
  resources: readonly Uint8Array[],
): Uint8Array {
  const remaining = [...resources];
  const next = (before: Uint8Array): Uint8Array => remaining.shift() ?? before;
  const within = (each: Uint8Array): Uint8Array => rewrite(each, deltaResource.any, next) ?? each;
  return rewrite(message, response.resources, variant === 'sotw' ? next : within) ?? message;
}

/** The value of a resource, which is an Any. */
export function resourceValue(resource: Uint8Array): Uint8Array {
  return readMessage(resource)?.bytes(any.value) ?? new Uint8Array(0);
}

export interface AgentRequest {
  readonly typeUrl: string;
  /** Encoded. Only the first request of a stream needs it. */
  readonly node?: Uint8Array;
  readonly version?: string;
  readonly nonce?: string;
  /** Why a response is rejected, or why the workload is unhealthy. */
  readonly problem?: string | undefined;
}

/** google.rpc.Code INTERNAL, as in Istio's agent. */
const internal = 13;

/** Writes a request of the agent. */
export function writeRequest(
  variant: XdsVariant,
  { typeUrl, node, version = '', nonce = '', problem }: AgentRequest,
): Uint8Array {
  const at = requestFields[variant];
  const error = problem === undefined ? undefined : encode([1, internal], [2, problem]);
  const ofVersion = variant === 'sotw' ? ([[at.version, version]] as const) : [];
  return encode(...ofVersion, [at.node, node], [at.type, typeUrl], [at.nonce, nonce], [at.error, error]);
}

/**
 * The root certificates in a mesh's ProxyConfig (istio/mesh/v1alpha1/proxy.proto), joined as PEM; undefined if it is
 * malformed.
 */
export function trustAnchorsIn(proxyConfig: Uint8Array): string | undefined {
  const roots = readMessage(proxyConfig)?.texts(34);
  return roots?.map((root) => (root.endsWith('\n') ? root : `${root}\n`)).join('');
}
