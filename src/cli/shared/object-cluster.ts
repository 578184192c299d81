// Objects that kubectl printed, served like the lists of an API server, so that commands read files and clusters in the same way.
import { resourceOf } from '../../core/admission/install/index.ts';
import { objectsOf, readValue, transformStream } from '../../core/formats/manifest/index.ts';
import { ManifestError, type Problem, UsageError } from '../../core/std/errors.ts';
import { asList, asObject, type JsonObject, nameOf, textAt } from '../../core/std/json.ts';
import { controlPlaneNamespace, isFinished, revisionKey, settingsIn } from '../../core/workload/index.ts';
import type { ApiServer, ClusterResponse } from '../../ports/cluster.ts';
import { findFiles, readSource } from '../mutate/sources.ts';
import type { Io } from './io.ts';
import { list, type Named } from './list-objects.ts';
import { withoutNulls } from './without-nulls.ts';

/** The kinds of objects that describe injection, for messages. */
const neededKinds =
  'namespaces,deployments,statefulsets,daemonsets,cronjobs,jobs,replicasets,replicationcontrollers,pods,poddisruptionbudgets,services,networkpolicies,nodes,workloadentries,mutatingwebhookconfigurations,validatingwebhookconfigurations';
const hint = `print all of them: kubectl get ${neededKinds} -A -o yaml`;

/** Reads files, folders and standard input. @throws ManifestError if they cannot be parsed, UsageError without the injectors */
export async function readObjectCluster(paths: readonly string[], io: Io): Promise<ApiServer> {
  const objects: JsonObject[] = [];
  for (const file of await findFiles(paths, io)) {
    const source = await readSource(file, io);
    const { problems } = transformStream(source, (document) => {
      // The items of a typed list have their kind from the list.
      for (const { root, apiVersion = '', kind = '' } of objectsOf(document))
        objects.push({ ...asObject(withoutNulls(readValue(document.tape, root))), apiVersion, kind });
      return [];
    });
    if (problems.some(({ severity }) => severity === 'error'))
      throw new ManifestError(problems.map((problem) => ({ ...problem, file: source.name })));
  }
  if (!objects.some(({ kind }) => kind === 'MutatingWebhookConfiguration'))
    throw missingObjects('MutatingWebhookConfiguration', 'the injectors are unknown');
  return serve(objects);
}

/** The running proxies of a cluster are known only with its pods, and new ones only with the labels of its namespaces. @throws UsageError */
export async function requirePods(cluster: ApiServer): Promise<void> {
  for (const [kind, path, unknown] of [
    ['Pod', '/api/v1/pods', 'the running proxies are unknown'],
    ['Namespace', '/api/v1/namespaces', 'the labels of namespaces are unknown'],
  ] as const) {
    const { body } = await cluster.send({ method: 'GET', path });
    if (asList(asObject(body)['items']).length === 0) throw missingObjects(kind, unknown);
  }
}

/** Warns if the objects lack what nearly every cluster with Istio has. */
export async function findGaps(cluster: ApiServer): Promise<readonly Problem[]> {
  const gaps: string[] = [];
  for (const [kind, group] of [
    ['Deployment', 'apps'],
    ['ValidatingWebhookConfiguration', 'admissionregistration.k8s.io'],
  ] as const)
    if ((await list(cluster, `/apis/${group}/v1/${resourceOf(kind)}`)).length === 0) gaps.push(`no ${kind}`);
  const pods = await list<Named>(cluster, '/api/v1/pods');
  if (new Set(pods.map(({ metadata }) => metadata.namespace)).size === 1) gaps.push('pods of only one namespace');
  const message = `the objects seem incomplete (${gaps.join(', ')}), so others may use the revision`;
  const incomplete = gaps.length === 0 ? [] : [{ ...gapWarning, message, hint }];
  return (await hasInjectorConfigMap(cluster)) ? incomplete : [...incomplete, noInjectorConfigMap];
}

async function hasInjectorConfigMap(cluster: ApiServer): Promise<boolean> {
  return (await list<JsonObject>(cluster, '/api/v1/configmaps')).some((each) => settingsIn(each).values !== undefined);
}

const gapWarning = { code: 'objects-incomplete', severity: 'warning' } as const;

const noInjectorConfigMap: Problem = {
  ...gapWarning,
  message:
    'the objects have no ConfigMap of an injector, so it is not known whether another revision gets its certificates from this one',
  hint: `add them: kubectl -n ${controlPlaneNamespace} get configmaps -l ${revisionKey} -o yaml`,
};

function missingObjects(kind: string, unknown: string): UsageError {
  return new UsageError(`the objects contain no ${kind}, so ${unknown}`, { hint });
}

function serve(objects: readonly JsonObject[]): ApiServer {
  const lists = Map.groupBy(
    objects,
    (object) => `${groupOf(textAt(object, 'apiVersion') ?? '')}/${resourceOf(textAt(object, 'kind') ?? '')}`,
  );
  return { send: async ({ path }) => answer(path, lists) };
}

/** `/apis/apps/v1/deployments` and `/api/v1/namespaces/shop/pods`, with a fieldSelector for a name. Other queries are ignored. */
function answer(path: string, lists: ReadonlyMap<string, readonly JsonObject[]>): ClusterResponse {
  const { pathname, searchParams } = new URL(path, 'http://objects');
  const [, root, ...rest] = pathname.split('/');
  const [group = '', , ...place] = root === 'api' ? ['', ...rest] : rest;
  const [resource = '', namespace] = place[0] === 'namespaces' && place.length > 1 ? [place[2], place[1]] : [place[0]];
  if (resource === '') return discovery(group, lists);
  const name = /^metadata\.name=(.+)$/.exec(searchParams.get('fieldSelector') ?? '')?.[1];
  const items = (lists.get(`${group}/${resource}`) ?? []).filter((object) => {
    const isNamed = name === undefined || nameOf(asObject(object['metadata'])) === name;
    const isInNamespace = namespace === undefined || textAt(asObject(object['metadata']), 'namespace') === namespace;
    return isNamed && isInNamespace && !isFinished(textAt(object, 'kind') ?? '', object['status']);
  });
  return { status: 200, body: { items, metadata: {} } };
}

/** One answer for `/apis/GROUP` and `/apis/GROUP/VERSION`: the kinds of the objects, each in every version. */
function discovery(group: string, lists: ReadonlyMap<string, readonly JsonObject[]>): ClusterResponse {
  const samples = [...lists].flatMap(([key, [first]]) => (key.startsWith(`${group}/`) && first ? [first] : []));
  if (samples[0] === undefined) return { status: 404, body: {} };
  const version = textAt(samples[0], 'apiVersion')?.split('/').at(-1) ?? '';
  const resources = samples.map((each) => textAt(each, 'kind') ?? '').map((kind) => ({ name: resourceOf(kind), kind }));
  return { status: 200, body: { preferredVersion: { version }, resources } };
}

function groupOf(apiVersion: string): string {
  return apiVersion.includes('/') ? apiVersion.slice(0, apiVersion.indexOf('/')) : '';
}
