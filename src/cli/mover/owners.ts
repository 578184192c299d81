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
}

const listsAtOnce = 5;
/** A list ends with the first page that arrives after this time. */
const longestListMs = 5000;
/** The next list of a namespace waits this many times as long as the last one took. */
const restFactor = 20;
const retryMs = 10_000;

export class OwnerFinder {
  readonly #context: Context;
  /** The controllers of the ReplicaSets with pending pods, by `keyOf`. Undefined: not read yet. */
  #owners = new Map<string, Owner | undefined>();
  /** By namespace. */
  readonly #nextListMs = new Map<string, number>();

  constructor(context: Context) {
    this.#context = context;
  }

  /** Replaces each ReplicaSet by its controller. */
  async withOwners(pending: readonly Pending[]): Promise<readonly Pending[]> {
    const sets = pending.filter(isReplicaSet);
    this.#owners = new Map(sets.map(keyOf).map((key) => [key, this.#owners.get(key)]));
    for (const [namespace, atMs] of this.#nextListMs)
      if (atMs <= this.#context.nowMs()) this.#nextListMs.delete(namespace);
    const unread = sets.filter((set) => this.#isUnread(set) && !this.#nextListMs.has(set.namespace));
    const queue = Map.groupBy(unread, ({ namespace }) => namespace).entries();
    const work = async (): Promise<void> => {
      for (const [namespace, wanted] of queue) await this.#read(namespace, wanted);
    };
    await Promise.all(Array.from({ length: listsAtOnce }, work));
    const ownerOfSet = (set: Pending): Owner => this.#owners.get(keyOf(set)) ?? likelyOwner(set);
    return pending.map((each) => (isReplicaSet(each) ? { ...each, ...ownerOfSet(each) } : each));
  }

  #isUnread(set: Pending): boolean {
    return this.#owners.get(keyOf(set)) === undefined;
  }

  async #read(namespace: string, wanted: readonly Pending[]): Promise<void> {
    const { cluster, log, nowMs } = this.#context;
    const beganMs = nowMs();
    const nextListMs = (): number => nowMs() + restFactor * (nowMs() - beganMs);
    try {
      await list(cluster, `/apis/apps/v1/namespaces/${namespace}/replicasets`, metadataOnly, (set) => {
        this.#keep(set as Named);
        if (nowMs() - beganMs > longestListMs) throw new Error(`the list takes more than ${longestListMs / 1000} s`);
      });
      for (const set of wanted) if (this.#isUnread(set)) this.#owners.set(keyOf(set), {});
      this.#nextListMs.set(namespace, nextListMs());
    } catch (err) {
      log.warn({ err, namespace }, 'cannot list the ReplicaSets, so their names show the workloads');
      this.#nextListMs.set(namespace, nextListMs() + retryMs);
    }
  }

  #keep(set: Named): void {
    const [key, owner] = [keyOf(set.metadata), ownerOf(set)];
    if (this.#owners.has(key))
      this.#owners.set(key, owner === undefined ? {} : { kind: owner.kind, name: owner.name ?? '', uid: owner.uid });
  }
}

/** A Deployment names its ReplicaSets `NAME-HASH`. With that name, a workload whose move has failed stays stopped. */
function likelyOwner({ name }: Pending): Owner {
  const [, deployment] = /^(.+)-[a-z\d]{6,10}$/.exec(name) ?? [];
  return deployment === undefined ? {} : { kind: 'Deployment', name: deployment, uid: undefined };
}

const isReplicaSet = ({ kind }: Pending): boolean => kind === 'ReplicaSet';

const keyOf = ({ namespace, name }: Named['metadata'] | Pending): string => `${namespace}/${name}`;
