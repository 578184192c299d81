// Decides when a stream to the control plane opens. Usually Envoy asks for it. After `reconnect`, the agent opens one that Envoy takes over:
// a large push can block Envoy for a minute, but istiod removes the WorkloadEntry of a disconnected machine after 10 s.
import type { Health, XdsVariant } from '../../../core/sidecar/xds/index.ts';
import type { GrpcServerCall, GrpcStatus } from '../../../ports/grpc.ts';
import type { Host } from '../../../ports/host.ts';
import type { StreamPair } from './relay.ts';

export interface Protocol {
  readonly method: string;
  readonly variant: XdsVariant;
}

/** Returns a problem as text. */
export type OpenStream = (protocol: Protocol, isOwn: boolean) => StreamPair | string;

/** The entry belongs to the stream that istiod has accepted last. Two streams that begin within this time can overtake each other. */
const spacingMs = 2000;
/** istiod sees its own change of the entry late. Until then, it can ignore a report of health, or take the end of an earlier stream for a disconnect. */
const settleMs = 1000;

export class Streams {
  readonly #clock: Host['clock'];
  readonly #openStream: OpenStream;
  readonly #open = new Set<StreamPair>();
  /** The stream that Envoy will take over. */
  #waiting: { readonly pair: StreamPair; readonly method: string } | undefined;
  /** Envoy's last stream, whose node the agent can repeat. */
  #envoy: { readonly node: Uint8Array; readonly protocol: Protocol } | undefined;
  #lastAttempt = { atMs: Number.NEGATIVE_INFINITY };
  #health: Health | undefined;

  constructor(clock: Host['clock'], openStream: OpenStream) {
    this.#clock = clock;
    this.#openStream = openStream;
  }

  /** Resolves when the stream to the control plane has ended. */
  async connect(envoy: GrpcServerCall, protocol: Protocol): Promise<GrpcStatus> {
    const pair = this.#takeWaiting(protocol.method) ?? this.#attempt(protocol, false);
    if (typeof pair === 'string') return { code: 'UNAVAILABLE', message: pair };
    const onNode = (node: Uint8Array): void => {
      this.#envoy = { node, protocol };
    };
    pair.attach({ call: envoy, onNode, health: () => this.#health });
    return await pair.ended;
  }

  setHealth(health: Health): void {
    this.#health = health;
    for (const { feed } of this.#open) feed({ kind: 'health', health });
  }

  reconnect(): void {
    this.#whenSpaced(() => {
      const earlier = [...this.#open];
      this.#openWaiting();
      this.#clock.after(settleMs, () => earlier.forEach(({ end }) => end()));
    });
  }

  stop(): void {
    this.#envoy = undefined;
    this.#waiting?.pair.end();
  }

  /** Does nothing if another attempt to connect begins first. */
  #whenSpaced(action: () => void): void {
    const last = this.#lastAttempt;
    this.#clock.after(Math.max(0, last.atMs + spacingMs - this.#clock.nowMs()), () => {
      if (this.#lastAttempt === last) action();
    });
  }

  /** Tries again until Envoy connects. */
  #openWaiting(): void {
    if (this.#envoy === undefined) return;
    const { node, protocol } = this.#envoy;
    const retry = (): void => this.#whenSpaced(() => this.#openWaiting());
    const pair = this.#attempt(protocol, true);
    if (typeof pair === 'string') return retry();
    this.#waiting = { pair, method: protocol.method };
    pair.feed({ kind: 'opened', node });
    this.#clock.after(settleMs, () => this.#health && pair.feed({ kind: 'health', health: this.#health }));
    void pair.ended.then(() => {
      if (this.#waiting?.pair !== pair) return;
      this.#waiting = undefined;
      retry();
    });
  }

  #takeWaiting(method: string): StreamPair | undefined {
    const waiting = this.#waiting;
    this.#waiting = undefined;
    if (waiting?.method === method) return waiting.pair;
    waiting?.pair.end();
    return undefined;
  }

  #attempt(protocol: Protocol, isOwn: boolean): StreamPair | string {
    this.#lastAttempt = { atMs: this.#clock.nowMs() };
    const pair = this.#openStream(protocol, isOwn);
    if (typeof pair === 'string') return pair;
    this.#open.add(pair);
    void pair.ended.then(() => this.#open.delete(pair));
    return pair;
  }
}
