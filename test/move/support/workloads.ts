// One workload of each kind, which together use both kinds of sidecar, both agents and every protocol. Tests and the measurement read this data.
import type { Kind } from '../../mesh/pods/callers.ts';
import { revisions } from '../../mesh/support/cluster.ts';

export interface Traffic {
  readonly kind: Kind;
  readonly path: string;
  readonly perSecond: number;
  /** The name of the Service's port, which selects the protocol in Istio. */
  readonly port: 'http' | 'grpc' | 'tcp';
  /** See ../../mesh/pods/app.ts. */
  readonly env?: Readonly<Record<string, string>>;
}

const short = { path: '/', port: 'http', env: { DELAY_MS: '50' } } as const;

/** To a proxy, a WebSocket to a port named `tcp` is a raw TCP connection. */
export const traffics = {
  'kept connections': { ...short, kind: 'http1', perSecond: 40 },
  'new connections': { ...short, kind: 'new-connections', perSecond: 20 },
  'gRPC streams': {
    kind: 'grpc',
    path: '/stream',
    perSecond: 2,
    port: 'grpc',
    env: { DELAY_MS: '4000', PROTOCOL: 'http2' },
  },
  WebSockets: { kind: 'websocket', path: '/?talkMs=4000', perSecond: 2, port: 'http' },
  'raw TCP': { kind: 'websocket', path: '/?talkMs=4000', perSecond: 2, port: 'tcp' },
} as const satisfies Record<string, Traffic>;

export interface Workload {
  readonly name: string;
  readonly kind: 'Deployment' | 'StatefulSet' | 'DaemonSet' | 'Job' | 'Pod';
  readonly replicas?: number;
  readonly sidecar: 'native' | 'classic';
  readonly traffic: keyof typeof traffics;
  readonly annotations?: Readonly<Record<string, string>>;
  /** How long the application serves after Kubernetes has begun to delete its pod. Default: not at all. */
  readonly preStopSeconds?: number;
  /** How long the application needs until it listens. */
  readonly startMs?: number;
  /** Further variables of the application, and fields of its readiness probe. */
  readonly env?: Readonly<Record<string, string>>;
  readonly readiness?: object;
  /** Whether the pod sets `tcp_migrate_req`. Raw TCP needs it, because proxies retry only HTTP (docs/reference/move.md, "New connections"). */
  readonly migratesConnections?: boolean;
}

export const everyKind: readonly Workload[] = [
  { name: 'single', kind: 'Deployment', sidecar: 'native', traffic: 'kept connections' },
  { name: 'several', kind: 'Deployment', replicas: 2, sidecar: 'classic', traffic: 'new connections' },
  { name: 'stateful', kind: 'StatefulSet', sidecar: 'native', traffic: 'gRPC streams' },
  { name: 'daemon', kind: 'DaemonSet', sidecar: 'classic', traffic: 'WebSockets' },
  { name: 'job', kind: 'Job', sidecar: 'classic', traffic: 'raw TCP', migratesConnections: true },
  { name: 'bare', kind: 'Pod', sidecar: 'native', traffic: 'kept connections' },
  {
    name: 'same-image', // only its control plane changes
    kind: 'Deployment',
    sidecar: 'native',
    traffic: 'new connections',
    annotations: { 'sidecar.istio.io/proxyImage': `rig.test/proxyv2:${revisions[0]}` },
  },
];
