// Reads Krispr's policy: whether it is installed and bound, and whether its tables are current.

import type { PolicyFacts } from '../../core/admission/injectors/index.ts';
import { policyName } from '../../core/admission/install/index.ts';
import { type ClusterFacts, type PolicyTable, policyTable } from '../../core/admission/policy-table/index.ts';
import { type OwnerRecord, type ReadRules, selectingKeys } from '../../core/admission/review/index.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { isPolicyBound, policyTablesOf } from '../shared/cluster-objects.ts';
import { listIfServed, type Named } from '../shared/list-objects.ts';

interface Known {
  readonly read: ReadRules | undefined;
  readonly facts: Omit<ClusterFacts, 'rules'>;
  readonly hasWebhook: boolean;
}

const admission = '/apis/admissionregistration.k8s.io/v1';

/** Undefined if the policy is not installed, as in clusters before 1.36. */
export async function readPolicy(
  cluster: ApiServer,
  { read, facts, hasWebhook }: Known,
): Promise<PolicyFacts | undefined> {
  const policies = await listIfServed(cluster, `${admission}/mutatingadmissionpolicies`);
  if (!(policies as readonly Named[] | undefined)?.some(isKrispr)) return undefined;
  const tables = await policyTablesOf(cluster);
  const revisions = new Map(tables.flatMap((table) => Object.entries(table.revisions ?? {})));
  const desired = read && policyTable({ ...facts, rules: read.rules });
  return {
    name: policyName,
    isBound: await isPolicyBound(cluster),
    hasWebhook,
    tables: tables.length,
    stale: desired === undefined || tables.length === 0 ? [] : staleEntries(revisions, desired.revisions),
    unknownSelectors: unknownSelectors(
      tables,
      [...facts.selecting].filter(({ namespace }) => revisions.has(namespace)),
    ),
    labelsUnlabelled: read?.fleet.unlabelled.some(({ action }) => action === 'label') === true,
    isGuardEnabled: read?.fleet.shutdownGuard !== undefined,
  };
}

function isKrispr({ metadata }: Named): boolean {
  return metadata.name === policyName;
}

function unknownSelectors(tables: readonly Partial<PolicyTable>[], owners: readonly OwnerRecord[]): readonly string[] {
  const known = new Set(tables.flatMap((table) => Object.keys(table.selecting ?? {})));
  return owners
    .filter((owner) => !selectingKeys(owner).every((key) => known.has(key)))
    .map(({ namespace, kind, name }) => `${namespace}/${kind}/${name}`);
}

function staleEntries(
  stored: ReadonlyMap<string, string>,
  desired: Readonly<Record<string, string>>,
): PolicyFacts['stale'] {
  const names = [...new Set([...stored.keys(), ...Object.keys(desired)])].sort((a, b) => (a < b ? -1 : 1));
  return names
    .map((namespace) => ({ namespace, stored: stored.get(namespace), desired: desired[namespace] }))
    .filter((each) => each.stored !== each.desired);
}
