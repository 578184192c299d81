// Reads Krispr's policy: whether it is installed and bound, and whether its tables are current.

import type { PolicyFacts } from '../../core/admission/injectors/index.ts';
import { policyName } from '../../core/admission/install/index.ts';
import {
  type ClusterFacts,
  type PolicyTable,
  policyTable,
  requestingSuffix,
} from '../../core/admission/policy-table/index.ts';
import { type OwnerRecord, type ReadRules, selectingKeys } from '../../core/admission/review/index.ts';
import { watchedTypes } from '../../core/rollout/reach/index.ts';
import { asObject, objectAt } from '../../core/std/json.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { isPolicyBound, policyTablesOf } from '../shared/cluster-objects.ts';
import { readDeployedRules, readPolicyNamespace, readServer } from '../shared/deployed-rules.ts';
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
  const entries = new Map(tables.flatMap(entriesOf));
  const selecting = [...facts.selecting].filter(({ namespace }) => entries.has(namespace));
  const { rules } = (await readControllerRules(cluster)) ?? read ?? {};
  const desired = rules === undefined || tables.length === 0 ? undefined : policyTable({ ...facts, rules });
  return {
    name: policyName,
    isBound: await isPolicyBound(cluster),
    hasWebhook,
    tables: tables.length,
    isControllerDown: await isControllerDown(cluster),
    stale: desired === undefined ? [] : staleEntries(entries, new Map(entriesOf(desired))),
    unknownTags: [...facts.served.tags].filter((tag) => tables.some(({ tags = {} }) => !Object.hasOwn(tags, tag))),
    unknownSelectors: unknownSelectors(tables, selecting),
    labelsUnlabelled: read?.fleet.unlabelled.some(({ action }) => action === 'label') === true,
    isGuardEnabled: read?.fleet.shutdownGuard !== undefined,
  };
}

function isKrispr({ metadata }: Named): boolean {
  return metadata.name === policyName;
}

function unknownSelectors(tables: readonly Partial<PolicyTable>[], owners: readonly OwnerRecord[]): readonly string[] {
  const known = new Set(tables.flatMap((table) => Object.keys(table.selecting ?? {})));
  // The controller reads a custom kind only if its fairway.yml lists it.
  const isWatched = ({ group, kind }: OwnerRecord): boolean =>
    watchedTypes.some((type) => type.group === group && type.kind === kind) ||
    tables.some(({ kinds = {} }) => Object.hasOwn(kinds, `${group}/${kind}`));
  return owners
    .filter((owner) => isWatched(owner) && !selectingKeys(owner).every((key) => known.has(key)))
    .map(({ namespace, kind, name }) => `${namespace}/${kind}/${name}`);
}

async function isControllerDown(cluster: ApiServer): Promise<boolean> {
  const namespace = await readPolicyNamespace(cluster);
  const server = namespace === undefined ? undefined : await readServer(cluster, namespace);
  return server !== undefined && (objectAt(asObject(server), 'status')['readyReplicas'] ?? 0) === 0;
}

/** The rules that the controller reads. Those of `--config` may have an edit that is not merged yet. */
async function readControllerRules(cluster: ApiServer): Promise<ReadRules | undefined> {
  const [only, other] = (await readDeployedRules(cluster, []))?.readings ?? [];
  return only?.kind === 'valid' && other === undefined ? only.value : undefined;
}

/** The entry of each namespace, as messages show it. */
function entriesOf({ revisions = {}, unlabelled = {}, held = {} }: Partial<PolicyTable>) {
  return Object.entries(revisions).map(([namespace, revision]) => {
    const isOptedIn = [namespace, namespace + requestingSuffix].some((key) => Object.hasOwn(unlabelled, key));
    const notes = [Object.hasOwn(held, namespace) && 'held', isOptedIn && 'also for unlabelled pods'].filter(Boolean);
    return [namespace, notes.length === 0 ? revision : `${revision} (${notes.join(', ')})`] as const;
  });
}

function staleEntries(stored: ReadonlyMap<string, string>, desired: ReadonlyMap<string, string>): PolicyFacts['stale'] {
  const names = [...new Set([...stored.keys(), ...desired.keys()])].sort((a, b) => (a < b ? -1 : 1));
  return names
    .map((namespace) => ({ namespace, stored: stored.get(namespace), desired: desired.get(namespace) }))
    .filter((each) => each.stored !== each.desired);
}
