// Reads ReplicaSets that have no Deployment, or that a Deployment has adopted. They have selectors of their own, but the
// watch delivers only metadata of ReplicaSets. A selector cannot change, so it is read once, however often a tenant changes the rest.
import { type OwnerIndex, type OwnerRecord, ownerRecord } from '../../core/admission/review/index.ts';
import type { Cluster } from '../../ports/cluster.ts';
import type { Log } from '../../ports/log.ts';
import { startLoop } from './loop.ts';

export interface Standalone {
  /** Adds a ReplicaSet to the index as soon as its selector is read. Until then, the age of its pods is unknown. */
  readonly add: (listed: OwnerRecord) => void;
  /** Replaces the record of a ReplicaSet whose selector is not read yet. Ignores all others. */
  readonly update: (listed: OwnerRecord) => void;
  readonly remove: (uid: string) => void;
  /** Whether the ReplicaSets that were pending at the first call have been read. Later ones are ignored, because a busy cluster always has some. */
  readonly hasReadFirst: () => boolean;
  /** Whether any request has failed. */
  readonly hasFailed: () => boolean;
  readonly stop: () => Promise<void>;
}

interface Options {
  readonly index: OwnerIndex;
  readonly cluster: Pick<Cluster, 'send'>;
  readonly log: Log;
  readonly changed: () => void;
}

/** There may be thousands, and an API server rejects clients that send many requests at the same time. */
const atOnce = 10;
const retryMs = 5000;

interface Reads {
  /** The latest records of the watch, by uid. */
  readonly pending: Map<string, OwnerRecord>;
  readonly done: Set<string>;
}

export function startStandalone(options: Options): Standalone {
  const reads: Reads = { pending: new Map(), done: new Set() };
  const { pending, done } = reads;
  let hasFailed = false;
  const onError = (error: unknown): void => {
    hasFailed = true;
    options.log.warn({ error: String(error) }, 'cannot read all ReplicaSets without a Deployment; trying again');
  };
  const loop = startLoop(() => readAll(reads, options), { intervalMs: retryMs }, onError);
  return {
    add: (listed) => {
      if (done.has(listed.uid)) return put(withKnownSelector(options.index, listed), options);
      if (pending.has(listed.uid)) return;
      pending.set(listed.uid, listed);
      loop.trigger();
    },
    update: (listed) => void (pending.has(listed.uid) && pending.set(listed.uid, listed)),
    remove: (uid) => void (pending.delete(uid) || done.delete(uid)),
    hasReadFirst: firstReadTest(pending),
    hasFailed: () => hasFailed,
    stop: loop.stop,
  };
}

/** Adds the selector that was read earlier to a record of the watch. */
export function withKnownSelector(index: OwnerIndex, listed: OwnerRecord): OwnerRecord {
  return index.get(listed.uid)?.selectsRevision === true ? { ...listed, selectsRevision: true } : listed;
}

function put(record: OwnerRecord, { index, changed }: Options): void {
  if (index.put(record)) changed();
}

function firstReadTest(pending: ReadonlyMap<string, unknown>): () => boolean {
  let first: readonly string[] | undefined;
  return () => {
    first = (first ?? [...pending.keys()]).filter((uid) => pending.has(uid));
    return first.length === 0;
  };
}

/** @throws Error if a request fails. The others are sent all the same. */
async function readAll({ pending, done }: Reads, { cluster, index, changed }: Options): Promise<void> {
  const read = async (listed: OwnerRecord): Promise<void> => {
    if (!pending.has(listed.uid)) return;
    const record = await readReplicaSet(cluster, listed);
    const latest = pending.get(listed.uid);
    if (latest === undefined) return;
    pending.delete(listed.uid);
    if (record?.uid === listed.uid) {
      done.add(listed.uid);
      index.put(record.selectsRevision === true ? { ...latest, selectsRevision: true } : latest);
    }
    changed();
  };
  const all = [...pending.values()];
  const failures: unknown[] = [];
  for (let i = 0; i < all.length; i += atOnce)
    await Promise.all(all.slice(i, i + atOnce).map((each) => read(each).catch((error) => failures.push(error))));
  if (failures.length > 0) throw new Error(`${failures.length} failed, such as ${String(failures[0])}`);
}

/** Undefined if it was deleted. @throws Error if the request fails */
async function readReplicaSet(
  cluster: Pick<Cluster, 'send'>,
  { namespace, name }: OwnerRecord,
): Promise<OwnerRecord | undefined> {
  const path = `/apis/apps/v1/namespaces/${namespace}/replicasets/${name}`;
  const { status, body } = await cluster.send({ method: 'GET', path });
  if (status !== 200 && status !== 404) throw new Error(`${namespace}/${name}: HTTP ${status}`);
  return status === 404 ? undefined : ownerRecord({ group: 'apps', kind: 'ReplicaSet' }, body);
}
