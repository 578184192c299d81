// Reads the rules that Krispr's server has in a cluster. They differ from those of `--config` until an edit has arrived there.
import type { Configuration } from '../../core/admission/injectors/index.ts';
import {
  appName,
  configName,
  krisprConfigurationName,
  serverNamespaceKey,
} from '../../core/admission/install/index.ts';
import { noRules, type ReadRules, readRules } from '../../core/admission/review/index.ts';
import type { Parsed } from '../../core/formats/spec-file/index.ts';
import { asList, asObject, textsAt, valueAt } from '../../core/std/json.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { policyBindingOf } from './cluster-objects.ts';
import { isForbidden, list, noneIfForbidden } from './list-objects.ts';

export interface DeployedRules {
  /** `NAMESPACE/ConfigMap/NAME` */
  readonly path: string;
  /** The rules for the server's `--cluster`. If its flags are unknown, the shared rules and those of every cluster. Empty if the ConfigMap is missing. */
  readonly readings: readonly Parsed<ReadRules>[];
}

/** Undefined if Krispr is not installed, its server uses no ConfigMap, or the account may not list the ConfigMap. */
export async function readDeployedRules(
  cluster: ApiServer,
  configurations: readonly Configuration[],
): Promise<DeployedRules | undefined> {
  const krispr = configurations.find(({ metadata }) => metadata.name === krisprConfigurationName);
  const namespace = krispr?.webhooks?.[0]?.clientConfig?.service?.namespace ?? (await readPolicyNamespace(cluster));
  if (namespace === undefined) return undefined;
  const flagOf = await readServerFlags(cluster, namespace);
  // The chart's `existingConfigMap` gives the server another one.
  const used = flagOf('config-map');
  const name = used ?? configName;
  const request = `/api/v1/namespaces/${namespace}/configmaps?fieldSelector=metadata.name%3D${encodeURIComponent(name)}`;
  const found = await list(cluster, request).catch((error: unknown) => {
    if (!isForbidden(error)) throw error;
  });
  if (found === undefined) return undefined;
  const [configMap, path] = [found[0], `${namespace}/ConfigMap/${name}`];
  if (configMap === undefined) return used === undefined ? undefined : { path, readings: [] };
  const files = textsAt(asObject(configMap), 'data');
  const clusters =
    used === undefined ? [undefined, ...(noRules(files).fleet.clusters?.keys() ?? [])] : [flagOf('cluster')];
  return { path, readings: clusters.map((each) => readRules(files, each)) };
}

/** The namespace of the controller of policy mode. Undefined in another mode, or if the account may not list bindings. */
export async function readPolicyNamespace(cluster: ApiServer): Promise<string | undefined> {
  const binding = await policyBindingOf(cluster).catch((error: unknown) => {
    if (!isForbidden(error)) throw error;
  });
  return binding?.metadata.annotations?.[serverNamespaceKey];
}

/** The Deployment of the server. Undefined if there is none, or the account may not list it. */
export async function readServer(cluster: ApiServer, namespace: string): Promise<unknown> {
  const path = `/apis/apps/v1/namespaces/${namespace}/deployments?fieldSelector=metadata.name%3D${appName}`;
  return (await list(cluster, path).catch(noneIfForbidden))[0];
}

/** Returns a function that looks up a flag of the server. */
async function readServerFlags(cluster: ApiServer, namespace: string): Promise<(flag: string) => string | undefined> {
  const server = await readServer(cluster, namespace);
  const args = asList(valueAt(asObject(server), ['spec', 'template', 'spec', 'containers'])).flatMap((each) =>
    asList(asObject(each)['args']),
  );
  return (flag) => args.map((each) => new RegExp(`^--${flag}=(.+)`).exec(String(each))?.[1]).find(Boolean);
}
