// Reads the revisions that Krispr gives to new pods in a cluster. They differ from those of `--config` until an edit has arrived there.
import type { Configuration } from '../../core/admission/injectors/index.ts';
import { appName, configName, krisprConfigurationName } from '../../core/admission/install/index.ts';
import { noRules, type RuleFiles, readRules } from '../../core/admission/review/index.ts';
import { asList, asObject, textsAt, valueAt } from '../../core/std/json.ts';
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
  const name = encodeURIComponent(await configMapOfServer(cluster, namespace));
  const path = `/api/v1/namespaces/${namespace}/configmaps?fieldSelector=metadata.name%3D${name}`;
  return (await list(cluster, path)).flatMap((each) => revisionsIn(textsAt(asObject(each), 'data')));
}

/** The chart's `existingConfigMap` gives the server another one. */
async function configMapOfServer(cluster: ApiServer, namespace: string): Promise<string> {
  const path = `/apis/apps/v1/namespaces/${namespace}/deployments?fieldSelector=metadata.name%3D${appName}`;
  const [server] = await list(cluster, path).catch(noneIfForbidden);
  const args = asList(valueAt(asObject(server), ['spec', 'template', 'spec', 'containers'])).flatMap((each) =>
    asList(asObject(each)['args']),
  );
  return args.map((each) => /^--config-map=(.+)/.exec(String(each))?.[1]).find(Boolean) ?? configName;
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
