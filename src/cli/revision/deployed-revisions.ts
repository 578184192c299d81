// Reads the revisions that Krispr gives to new pods in a cluster. They differ from those of `--config` until an edit has arrived there.
import type { Configuration } from '../../core/admission/injectors/index.ts';
import { configName, krisprConfigurationName } from '../../core/admission/install/index.ts';
import { noRules, type RuleFiles, readRules } from '../../core/admission/review/index.ts';
import { asObject, textsAt } from '../../core/std/json.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { isPolicyBound, policyTablesOf } from '../shared/cluster-objects.ts';
import { list, noneIfForbidden } from '../shared/list-objects.ts';

/** It omits what the account may not list. */
export async function readDeployedRevisions(
  cluster: ApiServer,
  configurations: readonly Configuration[],
): Promise<readonly string[]> {
  const lists = [readFromTables(cluster), readFromConfigMaps(cluster, configurations)];
  return (await Promise.all(lists.map((each) => each.catch(noneIfForbidden)))).flat();
}

async function readFromTables(cluster: ApiServer): Promise<readonly string[]> {
  const tables = (await isPolicyBound(cluster)) ? await policyTablesOf(cluster) : [];
  return tables.flatMap(({ revisions = {} }) => Object.values(revisions));
}

async function readFromConfigMaps(
  cluster: ApiServer,
  configurations: readonly Configuration[],
): Promise<readonly string[]> {
  const krispr = configurations.find(({ metadata }) => metadata.name === krisprConfigurationName);
  const namespace = krispr?.webhooks?.[0]?.clientConfig?.service?.namespace;
  if (namespace === undefined) return [];
  const path = `/api/v1/namespaces/${namespace}/configmaps?fieldSelector=metadata.name%3D${configName}`;
  return (await list(cluster, path)).flatMap((each) => revisionsIn(textsAt(asObject(each), 'data')));
}

/** The ConfigMap does not name its cluster, but has only the rollouts.yml of that one. */
function revisionsIn(files: RuleFiles): readonly string[] {
  return [undefined, ...(noRules(files).fleet.clusters?.keys() ?? [])].flatMap((name) => {
    const read = readRules(files, name);
    const rollouts = read.kind === 'valid' ? read.value.files?.rollouts : undefined;
    const buckets = rollouts === undefined ? [] : [...rollouts.buckets, rollouts.defaultBucket];
    return buckets.flatMap(({ shares }) => [...shares].flatMap(([revision, share]) => (share > 0 ? revision : [])));
  });
}
