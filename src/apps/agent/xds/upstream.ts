// Opens a stream to the control plane. Roots, certificates and tokens are rotated, so their files are read again for
// each stream.
import { tokenFile } from '../../../core/sidecar/identity/index.ts';
import { findUpstream, streamMetadata, type UpstreamSettings } from '../../../core/sidecar/xds/index.ts';
import type { GrpcChannel, GrpcClientCall, GrpcTarget } from '../../../ports/grpc.ts';
import type { Host } from '../../../ports/host.ts';
import { connectTimeoutMs, tlsFrom } from '../grpc-tls.ts';

export interface UpstreamOptions {
  readonly host: Pick<Host, 'files' | 'grpc' | 'keys' | 'clock'>;
  readonly upstream: UpstreamSettings;
  /** Pings detect that a control plane disappeared without closing the connection. */
  readonly keepalive: GrpcTarget['keepalive'];
  /** The environment. Its XDS_HEADER_* variables become metadata. */
  readonly env: Readonly<Record<string, string | undefined>>;
}

export type StreamResult =
  | { readonly kind: 'open'; readonly call: GrpcClientCall; readonly channel: GrpcChannel }
  | { readonly kind: 'problem'; readonly problem: string };

export function openUpstream(
  { host, upstream: settings, keepalive, env }: UpstreamOptions,
  method: string,
): StreamResult {
  const { files, grpc } = host;
  const upstream = findUpstream(settings, files.exists);
  if (upstream.kind === 'problem') return upstream;
  const tls = upstream.tls === undefined ? undefined : tlsFrom(upstream.tls, host);
  if (typeof tls === 'string') return { kind: 'problem', problem: tls };
  const at = { kind: 'tcp', host: upstream.host, port: upstream.port } as const;
  const channel = grpc.connect({ at, tls, connectTimeoutMs, keepalive });
  const metadata = streamMetadata({ clusterId: settings.clusterId, token: files.read(tokenFile), env });
  try {
    return { kind: 'open', channel, call: channel.open(method, { metadata }) };
  } catch (error) {
    channel.close();
    return { kind: 'problem', problem: error instanceof Error ? error.message : String(error) };
  }
}
