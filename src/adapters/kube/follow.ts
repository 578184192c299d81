// Keeps a copy of a cluster's objects. The state machine in `core/admission/reflector` decides when to list, watch and
// retry; this file sends the requests, reports their results to it, and passes objects to the caller's sink.
import {
  defaultPolicy,
  type Effect,
  type Input,
  initialState,
  isBehind,
  isTooLong,
  type Policy,
  pageLimits,
  type State,
  transition,
} from '../../core/admission/reflector/index.ts';
import type { Prng } from '../../core/std/prng.ts';
import type { Follower, Resource, Sink } from '../../ports/cluster.ts';
import type { StreamEnd, Transport } from './transport.ts';

export interface FollowOptions {
  readonly transport: Transport;
  readonly nowMs: () => number;
  readonly prng: Prng;
  readonly policy?: Partial<Policy>;
  /** Called for each new watch, each failure and each complete list. */
  readonly log: (message: string, fields: Readonly<Record<string, unknown>>) => void;
}

export function followResource(
  resource: Resource,
  what: 'metadata' | 'objects',
  sink: Sink,
  options: FollowOptions,
): Follower {
  const follower = new ResourceFollower(resource, what, sink, options);
  follower.feed({ kind: 'start' });
  return {
    synced: () => follower.state.synced,
    absent: () => follower.absent,
    hasFailed: () => follower.hasFailed,
    missed: () => follower.missed,
    isBehind: () => isBehind(follower.state, options.nowMs()),
    silentMs: () => Math.max(0, options.nowMs() - follower.state.lastMessageMs),
    stop: () => follower.feed({ kind: 'stop' }),
  };
}

interface ReceivedObject {
  readonly uid: string;
  readonly version: string;
  readonly object: unknown;
}

class ResourceFollower {
  state: State;
  absent = false;
  hasFailed = false;
  missed = 0;
  private readonly policy: Policy;
  private timer: NodeJS.Timeout | undefined;
  private running: { readonly abort: () => void } | undefined;
  /** The objects of the current input by uid; effects refer to them. */
  private objects: ReadonlyMap<string, unknown> = new Map();
  private readonly resource: Resource;
  private readonly what: 'metadata' | 'objects';
  private readonly sink: Sink;
  private readonly options: FollowOptions;

  constructor(resource: Resource, what: 'metadata' | 'objects', sink: Sink, options: FollowOptions) {
    this.resource = resource;
    this.what = what;
    this.sink = sink;
    this.options = options;
    this.policy = { ...defaultPolicy, ...options.policy };
    this.state = initialState(options.nowMs());
  }

  feed(input: Input, seen: readonly ReceivedObject[] = []): void {
    this.objects = new Map(seen.map(({ uid, object }) => [uid, object]));
    const before = this.state.at;
    const [next, effects] = transition(this.state, input, {
      policy: this.policy,
      prng: this.options.prng,
      nowMs: this.options.nowMs(),
    });
    this.state = next;
    if (next.at === 'stopped') clearTimeout(this.timer);
    if (before !== next.at)
      this.options.log('watch', { resource: this.resource.plural, at: next.at, failures: next.failures });
    for (const effect of effects) this.perform(effect);
    // Otherwise each follower would keep a whole page.
    this.objects = new Map();
  }

  private perform(effect: Effect): void {
    switch (effect.kind) {
      case 'list':
        void this.list(effect);
        return;
      case 'watch':
        return this.watch(effect);
      case 'abort':
        this.running?.abort();
        this.running = undefined;
        return;
      case 'timer':
        return this.setTimer(effect.atMs);
      case 'put':
        return this.sink.put(this.objects.get(effect.key));
      case 'remove':
        return this.sink.remove(effect.key);
      case 'missed':
        this.missed += effect.count;
        return this.options.log('missed events', { resource: this.resource.plural, objects: effect.count });
      case 'synced':
        return this.options.log('complete', { resource: this.resource.plural, objects: this.state.known.size });
    }
  }

  private setTimer(atMs: number): void {
    clearTimeout(this.timer);
    this.timer = setTimeout(() => this.feed({ kind: 'due' }), Math.max(0, atMs - this.options.nowMs()));
  }

  private async list(effect: Extract<Effect, { kind: 'list' }>): Promise<void> {
    const query = {
      limit: String(effect.limit),
      ...(effect.continue === undefined ? {} : { continue: effect.continue }),
      ...(effect.at === undefined ? {} : { resourceVersion: effect.at, resourceVersionMatch: 'Exact' }),
    };
    let isActive = true;
    this.running = { abort: () => (isActive = false) };
    const path = pathOf(this.resource, query);
    const accept = this.what === 'metadata' ? metadataList : 'application/json';
    const request = { method: 'GET', path, accept, ...pageLimits(effect.limit) } as const;
    const response = await this.options.transport.send(request).catch((error: Error) => error);
    if (!isActive) return;
    if (response instanceof Error) return this.fail({ kind: 'failed', message: String(response) }, isTooLong(response));
    const { status, body, ...retry } = response;
    if (status === 200) this.receivePage(body);
    else this.fail({ kind: 'failed', status, message: `HTTP ${status}`, ...retry });
  }

  private receivePage(body: unknown): void {
    this.absent = false;
    const { metadata, items } = body as {
      metadata?: { resourceVersion?: string; continue?: string };
      items?: readonly unknown[];
    };
    const objects = (items ?? []).flatMap(receivedObjects);
    const continueToken = metadata?.continue;
    this.feed(
      {
        kind: 'page',
        items: objects.map(({ uid, version }) => ({ key: uid, version })),
        version: metadata?.resourceVersion ?? '',
        ...(continueToken === undefined ? {} : { continue: continueToken }),
      },
      objects,
    );
  }

  private watch({ version, seconds }: Extract<Effect, { kind: 'watch' }>): void {
    const query = {
      watch: '1',
      allowWatchBookmarks: 'true',
      resourceVersion: version,
      timeoutSeconds: String(seconds),
    };
    const accept = this.what === 'metadata' ? metadataEvents : 'application/json';
    let isActive = true;
    const stream = this.options.transport.stream(
      { method: 'GET', path: pathOf(this.resource, query), accept },
      {
        value: (value) => {
          if (isActive) this.receiveEvent(value);
        },
        paused: (ms) => {
          if (isActive) this.feed({ kind: 'paused', ms });
        },
        end: (ended) => {
          if (isActive) this.end(ended);
        },
      },
    );
    this.running = {
      abort: () => {
        isActive = false;
        stream.abort();
      },
    };
  }

  private receiveEvent(value: unknown): void {
    const { type, object } = value as {
      type?: string;
      object?: { code?: number; metadata?: { resourceVersion?: string } };
    };
    if (type === 'ERROR') {
      this.running?.abort();
      return this.fail({
        kind: 'failed',
        message: 'ERROR event',
        ...(object?.code === undefined ? {} : { status: object.code }),
      });
    }
    this.absent = false;
    if (type === 'BOOKMARK') return this.feed({ kind: 'bookmark', version: object?.metadata?.resourceVersion ?? '' });
    for (const seen of receivedObjects(object)) {
      const item = { key: seen.uid, version: seen.version };
      this.feed({ kind: type === 'DELETED' ? 'deleted' : 'changed', item }, [seen]);
    }
  }

  private end(ended: StreamEnd): void {
    if (ended.kind === 'closed') this.feed(ended);
    else this.fail(ended);
  }

  /** @param wasTooLong the answer is longer than this client accepts */
  private fail({ status, retryAfterMs, message }: Extract<StreamEnd, { kind: 'failed' }>, wasTooLong = false): void {
    this.hasFailed = true;
    if (status === 404) this.absent = true;
    this.options.log('failed', { resource: this.resource.plural, message, status });
    this.feed({
      kind: 'failed',
      isTooLong: wasTooLong,
      ...(status === undefined ? {} : { status }),
      ...(retryAfterMs === undefined ? {} : { retryAfterMs }),
    });
  }
}

const metadataList = 'application/json;as=PartialObjectMetadataList;v=v1;g=meta.k8s.io';
const metadataEvents = 'application/json;as=PartialObjectMetadata;v=v1;g=meta.k8s.io';

function pathOf(
  { group, version, plural, namespace, name, fields }: Resource,
  query: Readonly<Record<string, string>>,
): string {
  const root = group === '' ? `/api/${version}` : `/apis/${group}/${version}`;
  const scope = namespace === undefined ? '' : `/namespaces/${encodeURIComponent(namespace)}`;
  const fieldSelector = name === undefined ? fields : `metadata.name=${name}`;
  const selector = fieldSelector === undefined ? {} : { fieldSelector };
  return `${root}${scope}/${plural}?${new URLSearchParams({ ...query, ...selector })}`;
}

function receivedObjects(object: unknown): ReceivedObject[] {
  const metadata = (object as { metadata?: { uid?: string; resourceVersion?: string } } | null)?.metadata;
  if (metadata?.uid === undefined) return [];
  return [{ uid: metadata.uid, version: metadata.resourceVersion ?? '', object }];
}
