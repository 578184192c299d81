// The unix socket of the xDS proxy. For each stream of Envoy it opens a stream to the control plane, and connects both.
import { type Health, openingType, variantOfMethod } from '../../../core/sidecar/xds/index.ts';
import type { Host } from '../../../ports/host.ts';
import type { Log } from '../log.ts';
import { type Convert, connectStreams, type StreamPair } from './relay.ts';
import { type Protocol, Streams } from './streams.ts';
import { openUpstream, type UpstreamOptions } from './upstream.ts';

export interface XdsServerOptions extends UpstreamOptions {
  readonly host: Host;
  readonly log: Log;
  readonly socketPath: string;
  readonly ownTypes: OwnTypes;
  /** Undefined: extensions are forwarded unchanged. */
  readonly convert: Convert | undefined;
}

/**
 * Types that the agent itself subscribes to, each with the function that takes its only resource. The function returns
 * why the resource is rejected.
 */
export type OwnTypes = Readonly<Record<string, (value: Uint8Array) => string | undefined>>;

export interface XdsServer {
  /** Reports the application's health to the control plane now, and at the beginning of each new stream. */
  readonly setHealth: (health: Health) => void;
  /** Connects to the control plane again within 2 s, also if Envoy is busy. Envoy keeps its configuration. */
  readonly reconnect: () => void;
  readonly stop: () => void;
}

/** Rejects if it cannot listen on the socket. */
export async function serveXdsProxy(options: XdsServerOptions): Promise<XdsServer> {
  const streams = new Streams(options.host.clock, (protocol, isOwn) => openStream(options, protocol, isOwn));
  const server = await options.host.grpc.serve(options.socketPath, async (envoy) => {
    const { method } = envoy;
    const variant = variantOfMethod(method);
    if (variant === undefined) return { code: 'UNIMPLEMENTED', message: `no method ${method}` };
    return await streams.connect(envoy, { method, variant });
  });
  return {
    setHealth: (health) => streams.setHealth(health),
    reconnect: () => streams.reconnect(),
    stop: () => {
      streams.stop();
      server.end();
    },
  };
}

function openStream(options: XdsServerOptions, { method, variant }: Protocol, isOwn: boolean): StreamPair | string {
  const { log, ownTypes, convert } = options;
  const upstream = openUpstream(options, method);
  if (upstream.kind === 'problem') {
    log('error', 'cannot connect to the control plane', { problem: upstream.problem });
    return upstream.problem;
  }
  const pair = connectStreams({
    variant,
    policy: {
      agentTypes: [...Object.keys(ownTypes), ...(isOwn ? [openingType] : [])],
      convertsExtensions: convert !== undefined,
    },
    upstream: upstream.call,
    take: (typeUrl, value) => ownTypes[typeUrl]?.(value),
    convert: convert ?? unchanged,
  });
  void logged(options, pair).then(upstream.channel.close);
  return pair;
}

const unchanged: Convert = (_, message) => Promise.resolve({ kind: 'converted', message });

/** Waits for the end of the streams, and logs their beginning and end. */
async function logged({ log, host, upstream }: XdsServerOptions, { ended }: StreamPair): Promise<void> {
  const startedMs = host.clock.nowMs();
  log('info', 'connecting to the control plane', { address: upstream.discoveryAddress });
  const { code, message } = await ended;
  const durationMs = host.clock.nowMs() - startedMs;
  log(code === 'CANCELLED' ? 'info' : 'warn', 'the stream to the control plane ended', { code, message, durationMs });
}
