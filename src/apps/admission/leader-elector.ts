// Elects the replica that writes, by a Lease of the cluster. The rules are in `src/core/admission/lease`; this reads
// and writes the Lease.
import { type Candidate, isLeader, type Lease, nextLease } from '../../core/admission/lease/index.ts';
import type { Cluster } from '../../ports/cluster.ts';

export interface LeaderElector {
  /** Acquires or renews the Lease if possible; resolves to whether this replica is the leader. Never rejects, but calls `onFailure`. */
  readonly renew: (onFailure?: () => void) => Promise<boolean>;
  /** Whether this replica is the leader now, by the last renewal. */
  readonly isLeader: () => boolean;
  /** Gives the Lease up, so that another replica need not wait until it expires. */
  readonly release: () => Promise<void>;
}

interface Options {
  readonly cluster: Pick<Cluster, 'send'>;
  readonly namespace: string;
  readonly lease: string;
  readonly candidate: Candidate;
  /** A monotonic clock, so that a correction of the machine's time neither ends nor extends a leadership. */
  readonly nowMs: () => number;
  /** Milliseconds since 1970, for the Lease's renewTime. */
  readonly wallMs: () => number;
}

interface LeaseObject {
  readonly metadata: { readonly resourceVersion: string };
  readonly spec?: {
    readonly holderIdentity?: string;
    readonly leaseDurationSeconds?: number;
    readonly leaseTransitions?: number;
  };
}

export function createLeaderElector(options: Options): LeaderElector {
  const { candidate, nowMs } = options;
  let observed: { readonly text: string; readonly sinceMs: number } = { text: '', sinceMs: nowMs() };
  let renewedMs: number | undefined;
  return {
    renew: async (onFailure) => {
      const startedMs = nowMs();
      try {
        const lease = await readLease(options);
        const text = JSON.stringify(lease ?? null);
        if (text !== observed.text) observed = { text, sinceMs: nowMs() };
        const next = nextLease({ lease, sinceMs: observed.sinceMs }, candidate, nowMs());
        if (next !== undefined && (await writeLease(candidate.name, next, options))) renewedMs = startedMs;
        else if (lease !== undefined && lease.holder !== candidate.name) renewedMs = undefined;
      } catch {
        // A failed request does not end the leadership; the renewal deadline does.
        onFailure?.();
      }
      return isLeader(renewedMs, candidate, nowMs());
    },
    isLeader: () => isLeader(renewedMs, candidate, nowMs()),
    release: async () => {
      if (renewedMs === undefined) return;
      renewedMs = undefined;
      const lease = await readLease(options).catch(() => undefined);
      if (lease?.holder === candidate.name) await writeLease('', lease, options).catch(() => false);
    },
  };
}

async function readLease({ cluster, namespace, lease }: Options): Promise<Lease | undefined> {
  const { status, body } = await cluster.send({ method: 'GET', path: `${collectionOf(namespace)}/${lease}` });
  if (status === 404) return undefined;
  if (status !== 200) throw new Error(`reading the lease: HTTP ${status}`);
  return leaseOf(body as LeaseObject);
}

/** Resolves to false if another replica has written the Lease first. */
async function writeLease(holder: string, change: Change, options: Options): Promise<boolean> {
  const collection = collectionOf(options.namespace);
  const body = leaseBody(options, holder, change);
  const { status } = await options.cluster.send(
    change.version === undefined
      ? { method: 'POST', path: collection, body }
      : { method: 'PUT', path: `${collection}/${options.lease}`, body },
  );
  if (status === 409) return false;
  if (status >= 300) throw new Error(`writing the lease: HTTP ${status}`);
  return true;
}

function collectionOf(namespace: string): string {
  return `/apis/coordination.k8s.io/v1/namespaces/${namespace}/leases`;
}

function leaseOf({ metadata, spec = {} }: LeaseObject): Lease {
  const { holderIdentity = '', leaseDurationSeconds = 0, leaseTransitions = 0 } = spec;
  return {
    holder: holderIdentity,
    durationMs: leaseDurationSeconds * 1000,
    transitions: leaseTransitions,
    version: metadata.resourceVersion,
  };
}

interface Change {
  /** Absent: there is no Lease yet. */
  readonly version?: string;
  readonly transitions: number;
}

function leaseBody(
  { namespace, lease, candidate, wallMs }: Options,
  holderIdentity: string,
  { version, transitions }: Change,
) {
  return {
    apiVersion: 'coordination.k8s.io/v1',
    kind: 'Lease',
    metadata: { name: lease, namespace, ...(version === undefined ? {} : { resourceVersion: version }) },
    spec: {
      holderIdentity,
      leaseDurationSeconds: candidate.timing.durationMs / 1000,
      leaseTransitions: transitions,
      renewTime: new Date(wallMs()).toISOString().replace('Z', '000Z'),
    },
  };
}
