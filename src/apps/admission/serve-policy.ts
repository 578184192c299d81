// The controller of policy mode: keeps the tables of the policy current. No review calls it, and while it is down the
// tables stay as they are. `servePolicy` starts all parts in their order, and stops them in the reverse order:
//
//   rules    rollouts.yml, fairway.yml and rollouts.lock
//   caches   owners, namespaces and webhook configurations
//   stored   the tables in the cluster
//   tables   writes what is missing, if this replica is the leader
//   health   /metrics, /healthz and /readyz
import { minPolicyMinor } from '../../core/admission/install/index.ts';
import { policyTable } from '../../core/admission/policy-table/index.ts';
import { UsageError } from '../../core/std/errors.ts';
import type { Cluster } from '../../ports/cluster.ts';
import { type Address, serveHealth } from '../shared/health.ts';
import { startCaches } from './caches.ts';
import { followRules, type RulePorts } from './follow-rules.ts';
import type { LeaderElector } from './leader-elector.ts';
import type { Schedule } from './loop.ts';
import { createMetrics } from './metrics.ts';
import { createParts } from './parts.ts';
import { followTables, startTables } from './policy-tables.ts';
import { awaitRemovals } from './removed-revisions.ts';

export interface PolicyPorts extends RulePorts {
  readonly cluster: Cluster;
  readonly elector: LeaderElector;
}

export interface PolicySettings {
  readonly metrics: Address;
  /** Interval between two reads of the rules. */
  readonly pollMs: number;
  /** When tables are written. */
  readonly schedule: Schedule;
}

export interface RunningPolicy {
  readonly metricsPort: number;
  readonly isReady: () => boolean;
  readonly stop: () => Promise<void>;
}

/**
 * Resolves when the controller runs; it is ready when its caches are complete. If the start fails, all parts are
 * stopped.
 * @throws UsageError if the cluster does not support MutatingAdmissionPolicies
 */
export async function servePolicy(settings: PolicySettings, ports: PolicyPorts): Promise<RunningPolicy> {
  const { cluster, log } = ports;
  const { pollMs, schedule } = settings;
  await requirePolicies(cluster);
  const metrics = createMetrics();
  const parts = createParts();
  try {
    const rules = parts.add(await followRules({ ...ports, metrics, pollMs }));
    const caches = parts.add(startCaches({ ...ports, metrics, owners: 'selectors' }));
    rules.onChange(({ fleet }) => caches.followKinds(fleet.kinds));
    await caches.followKinds(rules.current().fleet.kinds);

    const stored = parts.add(followTables(cluster));
    const desired = () => {
      const facts = caches.tableFacts();
      return facts === undefined ? undefined : policyTable({ ...facts, rules: rules.current().rules });
    };
    const version = (): string => `${rules.version()} ${stored.version()} ${caches.version()}`;
    const tables = parts.add(startTables({ ...ports, desired, stored: stored.tables, version, schedule, metrics }));
    for (const source of [rules, caches, stored]) source.onChange(tables.trigger);

    const areInjectorsRemoved = awaitRemovals({ configurations: caches.injectorNames, revisions: [], log });
    const isReady = (): boolean =>
      caches.tableFacts() !== undefined && stored.tables() !== undefined && areInjectorsRemoved();
    const health = parts.add(await serveHealth(settings.metrics, metrics, isReady));
    return { metricsPort: health.port, isReady, stop: parts.stop };
  } catch (error) {
    await parts.stop();
    throw error;
  }
}

/** If the cluster does not answer, it may support them. */
async function requirePolicies(cluster: Cluster): Promise<void> {
  const path = '/apis/admissionregistration.k8s.io/v1';
  const answer = await cluster.send({ method: 'GET', path }).catch(() => undefined);
  const { resources } = (answer?.status === 200 ? answer.body : {}) as { resources?: readonly { name: string }[] };
  if (resources === undefined || resources.some(({ name }) => name === 'mutatingadmissionpolicies')) return;
  throw new UsageError('the cluster does not support MutatingAdmissionPolicies of admissionregistration.k8s.io/v1', {
    hint: `--mode policy needs Kubernetes 1.${minPolicyMinor} or newer; --mode webhook does not`,
  });
}
