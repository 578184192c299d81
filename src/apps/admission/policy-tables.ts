// Keeps the tables of the policy current: after each change of the rules or the cluster, the leader writes the tables
// that differ. Changes by users are overwritten.
import { tableObject, tableResource } from '../../core/admission/install/index.ts';
import {
  crowdedNamespaces,
  missingWrites,
  type PolicyTable,
  type StoredTable,
  shards,
  tableLabel,
  tableLabelValue,
  type Write,
} from '../../core/admission/policy-table/index.ts';
import type { Cluster } from '../../ports/cluster.ts';
import type { Log } from '../../ports/log.ts';
import type { LeaderElector } from './leader-elector.ts';
import { type Loop, type Schedule, startLoop } from './loop.ts';
import type { Metrics } from './metrics.ts';

export interface TableOptions {
  readonly cluster: Pick<Cluster, 'send'>;
  readonly elector: LeaderElector;
  /** The table computed from the rules and the cluster; undefined until all caches are complete. */
  readonly desired: () => PolicyTable | undefined;
  /** The tables in the cluster; undefined until they are read. */
  readonly stored: () => readonly StoredTable[] | undefined;
  /** Differs after each change of `desired` or `stored`. While it is the same, no table is computed. */
  readonly version: () => string;
  readonly schedule: Schedule;
  readonly log: Log;
  readonly metrics: Pick<Metrics, 'policyTables' | 'policyDelay' | 'policyErrors'>;
}

/**
 * Writes 200 ms after a change and at most twice per second. The interval is also that of the leader election and of
 * retries.
 */
export const tableSchedule = { intervalMs: 2000, batchMs: 200, minPauseMs: 500 } as const satisfies Schedule;

export interface Tables {
  /** Reports a change of `version`. */
  readonly trigger: () => void;
  readonly stop: () => Promise<void>;
}

/** Runs until stopped. An error is logged, and the next run tries again. */
export function startTables(options: TableOptions): Tables {
  const { elector, schedule, log } = options;
  const state: State = { writtenVersion: undefined, changedMs: undefined };
  const writing = startLoop(
    () => writeChanges(state, options),
    schedule,
    (error) => log.warn({ error: String(error) }, 'cannot write the tables of the policy'),
  );
  const election = startElection(options, writing.trigger);
  return {
    trigger: () => {
      state.changedMs ??= performance.now();
      writing.trigger();
    },
    stop: async () => {
      await Promise.all([writing.stop(), election.stop()]);
      await elector.release();
    },
  };
}

interface State {
  /** The version whose tables are all in the cluster. */
  writtenVersion: string | undefined;
  /** Time of the first change that is not written yet. */
  changedMs: number | undefined;
}

async function writeChanges(state: State, options: TableOptions): Promise<void> {
  const { changedMs } = state;
  state.changedMs = undefined;
  if (!options.elector.isLeader()) {
    state.writtenVersion = undefined;
    return options.metrics.policyTables.set(0);
  }
  const version = options.version();
  if (version === state.writtenVersion) return;
  try {
    state.writtenVersion = (await writeMissing(options, changedMs)) ? version : undefined;
  } catch (error) {
    Object.assign(state, { writtenVersion: undefined, changedMs });
    options.metrics.policyErrors.inc();
    throw error;
  }
}

/** Without the Lease no replica writes, so its errors count too. */
function startElection({ elector, schedule: { intervalMs }, metrics }: TableOptions, onElected: () => void): Loop {
  const renew = async (): Promise<void> => {
    const wasLeader = elector.isLeader();
    if ((await elector.renew(() => metrics.policyErrors.inc())) && !wasLeader) onElected();
  };
  return startLoop(renew, { intervalMs }, () => {});
}

/** Resolves to true if all tables are current. After writes it is false: a later run checks when the watch has delivered them. */
async function writeMissing(options: TableOptions, changedMs: number | undefined): Promise<boolean> {
  const { cluster, desired, stored, log, metrics } = options;
  const [table, storedTables] = [desired(), stored()];
  if (table === undefined || storedTables === undefined) return false;
  const parts = shards(table);
  const writes = missingWrites(parts, storedTables);
  for (const write of writes) if (!(await send(cluster, write))) break;
  if (writes.length === 0) {
    metrics.policyTables.set(parts.length);
    for (const namespace of crowdedNamespaces(table))
      log.warn({ namespace }, 'too many selectors contain istio.io/rev, so pods of this namespace keep their labels');
    return true;
  }
  const delayMs = changedMs === undefined ? 0 : Math.round(performance.now() - changedMs);
  metrics.policyDelay.observe(delayMs / 1000);
  const namespaces = Object.keys(table.revisions).length;
  log.info({ namespaces, tables: parts.length, writes: writes.length, delayMs }, 'tables of the policy written');
  return false;
}

const collection = `/apis/${tableResource.group}/${tableResource.version}/${tableResource.plural}`;

/** Returns false if a table that should be written does not exist. The old ones must stay then. */
async function send(cluster: TableOptions['cluster'], write: Write): Promise<boolean> {
  const { status, body } = await cluster.send(requestOf(write));
  // Another replica or a user changed the table meanwhile; the watch delivers that change, and the next run handles it.
  // A creation gets 404 only if the CustomResourceDefinition is missing.
  if (status < 300 || status === 409 || (status === 404 && write.kind !== 'create'))
    return status !== 404 || write.kind === 'delete';
  throw new Error(
    `${write.kind} ${write.name}: HTTP ${status} ${(body as { message?: string } | null)?.message ?? ''}`,
  );
}

function requestOf(write: Write): Parameters<Cluster['send']>[0] {
  const path = `${collection}/${write.name}`;
  switch (write.kind) {
    case 'create':
      return { method: 'POST', path: collection, body: tableObject(write.name, write.spec) };
    case 'replace':
      return { method: 'PUT', path, body: tableObject(write.name, write.spec, write.resourceVersion) };
    case 'delete':
      return { method: 'DELETE', path };
  }
}

interface Table {
  readonly metadata?: {
    readonly uid?: string;
    readonly name?: string;
    readonly resourceVersion?: string;
    readonly labels?: Readonly<Record<string, string>>;
  };
  readonly spec?: unknown;
}

export interface FollowedTables {
  /** Undefined until they are read. */
  readonly tables: () => readonly StoredTable[] | undefined;
  /** The number of changes. */
  readonly version: () => number;
  /** Sets the callback for changes. */
  readonly onChange: (callback: () => void) => void;
  readonly stop: () => void;
}

/** Follows the tables in the cluster. */
export function followTables(cluster: Cluster): FollowedTables {
  const byUid = new Map<string, StoredTable>();
  let version = 0;
  let onChange = (): void => {};
  const changed = (): void => {
    version++;
    onChange();
  };
  const following = cluster.follow(tableResource, 'objects', {
    put: (object) => {
      const { metadata: { uid = '', name = '', resourceVersion = '', labels } = {}, spec } = object as Table;
      byUid.set(uid, { name, resourceVersion, spec, lacksLabel: labels?.[tableLabel] !== tableLabelValue });
      changed();
    },
    remove: (uid) => {
      byUid.delete(uid);
      changed();
    },
  });
  return {
    tables: () => (following.synced() ? [...byUid.values()] : undefined),
    version: () => version,
    onChange: (callback) => void (onChange = callback),
    stop: following.stop,
  };
}
