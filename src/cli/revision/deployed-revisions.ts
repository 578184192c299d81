// Reads the revisions that Krispr gives to new pods in a cluster, as a webhook or as a policy.
import type { Configuration } from '../../core/admission/injectors/index.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { isPolicyBound, policyTablesOf } from '../shared/cluster-objects.ts';
import { type DeployedRules, readDeployedRules } from '../shared/deployed-rules.ts';
import { noneIfForbidden } from '../shared/list-objects.ts';

/** It omits what the account may not list. */
export async function readDeployedRevisions(
  cluster: ApiServer,
  configurations: readonly Configuration[],
): Promise<readonly string[]> {
  const lists = [
    readFromTables(cluster).catch(noneIfForbidden),
    readDeployedRules(cluster, configurations).then(revisionsIn),
  ];
  return (await Promise.all(lists)).flat();
}

async function readFromTables(cluster: ApiServer): Promise<readonly string[]> {
  const tables = (await isPolicyBound(cluster)) ? await policyTablesOf(cluster) : [];
  return tables.flatMap(({ revisions = {} }) => Object.values(revisions));
}

function revisionsIn(deployed: DeployedRules | undefined): readonly string[] {
  return (deployed?.readings ?? []).flatMap((read) => {
    const rollouts = read.kind === 'valid' ? read.value.files?.rollouts : undefined;
    const buckets = rollouts === undefined ? [] : [...rollouts.buckets, rollouts.defaultBucket];
    return buckets.flatMap(({ shares }) => [...shares].flatMap(([revision, share]) => (share > 0 ? revision : [])));
  });
}
