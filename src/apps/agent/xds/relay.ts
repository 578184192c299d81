// Connects a stream of Envoy with a stream to the control plane. Messages are forwarded in pieces as they arrive; only
// messages for the agent itself are buffered. When one stream ends, so does the other, and Envoy connects again with
// all its subscriptions.
import {
  type Health,
  initialStream,
  type Response,
  readNode,
  readRequest,
  readResponse,
  resourceValue,
  responseRoute,
  responseType,
  type StreamInput,
  type StreamPolicy,
  transition,
  writeRequest,
  type XdsVariant,
} from '../../../core/sidecar/xds/index.ts';
import type { GrpcClientCall, GrpcPiece, GrpcServerCall, GrpcStatus } from '../../../ports/grpc.ts';
import { type Mutex, mutex } from './mutex.ts';

export interface StreamPairOptions {
  readonly variant: XdsVariant;
  readonly policy: StreamPolicy;
  readonly upstream: GrpcClientCall;
  /** Takes a resource that the agent itself subscribed to. Returns why it is rejected. */
  readonly take: (typeUrl: string, value: Uint8Array) => string | undefined;
  /** Replaces remote Wasm modules in a response of extensions by local files. */
  readonly convert: Convert;
}

export interface EnvoyStream {
  readonly call: GrpcServerCall;
  /** Gets the node of Envoy's first request. */
  readonly onNode: (node: Uint8Array) => void;
  readonly health: () => Health | undefined;
}

export type Convert = (variant: XdsVariant, message: Uint8Array) => Promise<Converted>;

export type Converted =
  { readonly kind: 'converted'; readonly message: Uint8Array } | { readonly kind: 'problem'; readonly problem: string };

export interface StreamPair {
  readonly feed: (input: StreamInput) => void;
  /** Adds Envoy's stream. Until this call, only the agent uses the stream to the control plane. */
  readonly attach: (envoy: EnvoyStream) => void;
  readonly end: () => void;
  /** The status of the stream to the control plane; cancelled if Envoy disconnected. */
  readonly ended: Promise<GrpcStatus>;
}

interface Connection {
  readonly envoy: Promise<GrpcServerCall>;
  /** Lock for messages to the control plane. */
  readonly up: Mutex;
  /** Lock for messages to Envoy. */
  readonly down: Mutex;
  /** One conversion at a time. */
  readonly conversion: Mutex;
  readonly feed: StreamPair['feed'];
}

export function connectStreams(options: StreamPairOptions): StreamPair {
  const { upstream, policy, variant } = options;
  const { promise: attached, resolve: attach } = Promise.withResolvers<EnvoyStream>();
  const up = mutex();
  let state = initialStream;
  const feed = (input: StreamInput): void => {
    const [next, requests] = transition(policy, state, input);
    state = next;
    for (const request of requests) void sendMessage(up, upstream, writeRequest(variant, request));
  };
  const run = async (): Promise<GrpcStatus> => {
    const envoy = attached.then(({ call }) => call);
    const connection: Connection = { envoy, up, down: mutex(), conversion: mutex(), feed };
    void attached.then((stream) => forwardRequests(options, stream, connection));
    await Promise.race([forwardResponses(options, connection), envoy.then(({ ended }) => ended)]);
    upstream.cancel(); // has no effect on a stream that has ended
    return upstream.ended;
  };
  return { feed, attach, end: upstream.cancel, ended: run() };
}

async function forwardRequests(
  { upstream, variant }: StreamPairOptions,
  { call, health, onNode }: EnvoyStream,
  { up, feed }: Connection,
): Promise<void> {
  let unlock = (): void => undefined;
  let isFirst = true;
  for await (const piece of call.pieces()) {
    const node = isFirst ? readNode(variant, piece.bytes) : undefined;
    if (node !== undefined) onNode(node);
    isFirst = false;
    if (piece.offset === 0) unlock = await up.lock();
    const more = await upstream.sendPiece(piece);
    if (isLast(piece)) unlock();
    if (piece.offset === 0) feed({ kind: 'requested', request: readRequest(variant, piece.bytes), health: health() });
    if (!more) return;
  }
  upstream.closeSend();
}

async function forwardResponses(options: StreamPairOptions, connection: Connection): Promise<void> {
  let unlock = (): void => undefined;
  let buffered: GrpcPiece[] | undefined;
  for await (const piece of options.upstream.pieces()) {
    if (piece.offset === 0) buffered = isForwarded(options, piece) ? undefined : [];
    if (buffered !== undefined) {
      buffered.push(piece);
      if (isLast(piece)) takeMessage(options, join(buffered), connection);
      continue;
    }
    if (piece.offset === 0) unlock = await connection.down.lock();
    const more = await (await connection.envoy).sendPiece(piece);
    if (isLast(piece)) unlock();
    if (!more) return;
  }
}

/** Control planes write the type, or a resource with it, long before this. */
const maxBufferedUnknown = 2 ** 22;

/**
 * A large message without its type in the first piece is buffered, because it may be for the agent. An even larger one
 * is forwarded, so that the buffer stays bounded.
 */
function isForwarded({ variant, policy }: StreamPairOptions, first: GrpcPiece): boolean {
  const typeUrl = responseType(variant, first.bytes);
  if (typeUrl === undefined) return isLast(first) || first.size > maxBufferedUnknown;
  return responseRoute(policy, typeUrl) === 'pass';
}

function takeMessage(options: StreamPairOptions, message: Uint8Array, connection: Connection): void {
  const { variant, policy, take } = options;
  const response = readResponse(variant, message);
  const route = response === undefined ? 'pass' : responseRoute(policy, response.typeUrl);
  if (response === undefined || route === 'pass') return void sendMessage(connection.down, connection.envoy, message);
  if (route === 'convert') return void convertMessage(options, { response, message }, connection);
  const [resource] = response.resources;
  // As in Istio's agent: these types have one resource, and a response without it is not acknowledged.
  if (resource === undefined) return;
  connection.feed({ kind: 'processed', response, problem: take(response.typeUrl, resourceValue(resource)) });
}

/**
 * A download may take long, so other types are forwarded meanwhile. Later extensions wait, so that Envoy gets them in
 * their order.
 */
async function convertMessage(
  { variant, convert }: StreamPairOptions,
  { response, message }: { readonly response: Response; readonly message: Uint8Array },
  { envoy, down, conversion, feed }: Connection,
): Promise<void> {
  const unlock = await conversion.lock();
  const converted = await convert(variant, message).catch(conversionFailed);
  if (converted.kind === 'problem') feed({ kind: 'conversion-failed', response, problem: converted.problem });
  else await sendMessage(down, envoy, converted.message);
  unlock();
}

function conversionFailed(error: unknown): Converted {
  return { kind: 'problem', problem: String(error) };
}

type Receiver = Pick<GrpcServerCall, 'send'>;

async function sendMessage(direction: Mutex, to: Receiver | Promise<Receiver>, message: Uint8Array): Promise<void> {
  const unlock = await direction.lock();
  await (await to).send(message);
  unlock();
}

function isLast({ bytes, offset, size }: GrpcPiece): boolean {
  return offset + bytes.length === size;
}

function join(pieces: readonly GrpcPiece[]): Uint8Array {
  const [first] = pieces;
  if (first !== undefined && isLast(first)) return first.bytes;
  const joined = new Uint8Array(first?.size ?? 0);
  for (const { bytes, offset } of pieces) joined.set(bytes, offset);
  return joined;
}
