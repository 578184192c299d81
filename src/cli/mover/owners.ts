// Finds the workloads of pending pods. The mover does not watch ReplicaSets, because Deployments keep ten old ones each.
// A tenant can create any number of them. So a list that is slow or fails must not stop the moves of other namespaces.
import type { Pending } from '../../core/progress/moves/index.ts';
import { ownerOf } from '../../core/workload/index.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import type { Log } from '../../ports/log.ts';
import { list, metadataOnly, type Named } from '../shared/list-objects.ts';

type Owner = Partial<Pick<Pending, 'kind' | 'name' | 'uid'>>;

interface Context {
  readonly cluster: ApiServer;
  readonly log: Pick<Log, 'warn'>;
  readonly nowMs: () => number;
  readonly sleep: (ms: number) => Promise<void>;
}

/** The number of lists that a pass waits for at the same time. */
const awaitedAtOnce = 5;
/** A pass waits this long for a list. The list then continues in the background. */
const longestWaitMs = 2000;
/** The limit for all running lists, including those in the background. */
const mostLists = 10;
/** If a pass has waited 1 s for a namespace, that namespace is not listed again for 10 s. */
const pauseFactor = 10;
const retryMs = 10_000;

export class OwnerFinder {
  readonly #context: Context;
  /** The controllers of the ReplicaSets with pending pods, by `keyOf`. Undefined: not read yet. */
  #owners = new Map<string, Owner | undefined>();
  /** When each namespace may be listed again. Infinity while its list is running. */
  readonly #nextListMs = new Map<string, number>();
  #lists = 0;

  constructor(context: Context) {
    this.#context = context;
  }

  /** Replaces each ReplicaSet by its controller, or sets `isOwnerUnread`. */
  async withOwners(pending: readonly Pending[]): Promise<readonly Pending[]> {
    const { nowMs, sleep } = this.#context;
    const sets = pending.filter(isReplicaSet);
    this.#owners = new Map(sets.map(keyOf).map((key) => [key, this.#owners.get(key)]));
    for (const [namespace, atMs] of this.#nextListMs) if (atMs <= nowMs()) this.#nextListMs.delete(namespace);
    const unread = sets.filter((set) => this.#isUnread(set) && !this.#nextListMs.has(set.namespace));
    const queue = Map.groupBy(unread, ({ namespace }) => namespace).entries();
    const work = async (): Promise<void> => {
      for (const [namespace, wanted] of queue)
        if (this.#lists < mostLists) await Promise.race([this.#read(namespace, wanted), sleep(longestWaitMs)]);
    };
    await Promise.all(Array.from({ length: awaitedAtOnce }, work));
    const ownerOfSet = (set: Pending) => this.#owners.get(keyOf(set)) ?? ({ isOwnerUnread: true } as const);
    return pending.map((each) => (isReplicaSet(each) ? { ...each, ...ownerOfSet(each) } : each));
  }

  #isUnread(set: Pending): boolean {
    return this.#owners.has(keyOf(set)) && this.#owners.get(keyOf(set)) === undefined;
  }

  async #read(namespace: string, wanted: readonly Pending[]): Promise<void> {
    const { cluster, log, nowMs } = this.#context;
    const beganMs = nowMs();
    this.#nextListMs.set(namespace, Number.POSITIVE_INFINITY);
    this.#lists++;
    try {
      const path = `/apis/apps/v1/namespaces/${namespace}/replicasets`;
      await list(cluster, path, metadataOnly, (set) => this.#keep(set as Named));
      for (const set of wanted) if (this.#isUnread(set)) this.#owners.set(keyOf(set), {});
      this.#nextListMs.set(namespace, nowMs() + pauseFactor * Math.min(nowMs() - beganMs, longestWaitMs));
    } catch (err) {
      log.warn({ err, namespace }, 'cannot list the ReplicaSets, so their pods wait');
      this.#nextListMs.set(namespace, nowMs() + retryMs);
    }
    this.#lists--;
  }

  #keep(set: Named): void {
    const [key, owner] = [keyOf(set.metadata), ownerOf(set)];
    if (this.#owners.has(key))
      this.#owners.set(key, owner === undefined ? {} : { kind: owner.kind, name: owner.name ?? '', uid: owner.uid });
  }
}

const isReplicaSet = ({ kind }: Pending): boolean => kind === 'ReplicaSet';

const keyOf = ({ namespace, name }: Named['metadata'] | Pending): string => `${namespace}/${name}`;
