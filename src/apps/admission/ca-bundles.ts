// Keeps the trusted roots in the `caBundle` of the webhook configurations that call this server, and adds the webhooks
// that a Helm release has declared.
import { awaitsSuccessor, isRolledOut, missingWebhooks } from '../../core/admission/install/index.ts';
import type { Cluster, ClusterRequest } from '../../ports/cluster.ts';
import type { Log } from '../../ports/log.ts';
import type { Certificate } from './server.ts';

interface Options {
  readonly cluster: Pick<Cluster, 'send'>;
  readonly service: string;
  /** That of the Service. */
  readonly namespace: string;
  /** Names of webhook configurations. They need not exist. */
  readonly configurations: readonly string[];
  /** Whether every replica runs with the current settings. */
  readonly isSettled: boolean;
  /** The uids of configurations that had webhooks at an earlier call, so that all replicas can answer them. Each call adds to it. */
  readonly active: Set<string>;
  /** Whether this replica can answer the webhooks of a configuration. */
  readonly isServed: (configuration: string) => boolean;
  readonly log: Log;
}

interface Webhook {
  readonly name: string;
  readonly clientConfig: {
    readonly caBundle?: string;
    readonly service?: { readonly name: string; readonly namespace: string };
  };
}

/**
 * Writes the roots into every configuration that calls the service. Resolves to the names of those that could not be
 * read or written, with the reason.
 */
export async function updateCaBundles(roots: readonly Certificate[], options: Options): Promise<readonly string[]> {
  const caBundle = Buffer.from(roots.map(({ cert }) => cert).join(''), 'utf8').toString('base64');
  const read = await Promise.all(options.configurations.map((name) => readConfiguration(name, options)));
  const existing = read.filter(({ status }) => status !== 404);
  const all = existing.map(({ status, body }) => (status === 200 ? body : undefined));
  const results = await Promise.all(existing.map((each) => updateConfiguration(each, { all, caBundle }, options)));
  return results.filter((problem) => problem !== undefined);
}

type Read = Awaited<ReturnType<typeof readConfiguration>>;

async function readConfiguration(name: string, { cluster }: Options) {
  const path = `/apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations/${name}`;
  return { name, path, ...(await cluster.send({ method: 'GET', path })) };
}

async function updateConfiguration(
  { name, path, status, body }: Read,
  { all, caBundle }: { readonly all: readonly unknown[]; readonly caBundle: string },
  options: Options,
): Promise<string | undefined> {
  const { cluster, log } = options;
  if (status !== 200) return `${name}: reading it: HTTP ${status}`;
  const missing =
    mayAddWebhooks(name, body, options) && !awaitsSuccessor(body, all) ? missingWebhooks(body, caBundle) : undefined;
  const change = missing === undefined ? newBundles(path, body, caBundle, options) : replacement(path, body, missing);
  if (change === undefined) return undefined;
  const changed = await cluster.send(change);
  if (changed.status >= 300) return `${name}: changing it: HTTP ${changed.status}`;
  log.info({ configuration: name }, missing === undefined ? 'caBundle updated' : 'webhooks added');
  return undefined;
}

/**
 * `helm upgrade --force` removes all webhooks. They cannot wait for the roll-out, because pods start without a sidecar meanwhile.
 * A configuration that was deleted and created again does wait: replicas without its injector may have started since.
 */
function mayAddWebhooks(name: string, read: unknown, { isSettled, isServed, active }: Options): boolean {
  const { webhooks = [], metadata } = read as { webhooks?: readonly Webhook[]; metadata: { uid: string } };
  if (webhooks.length > 0) active.add(metadata.uid);
  return isServed(name) && (isSettled || (webhooks.length === 0 && active.has(metadata.uid)));
}

/** Undefined if all webhooks of the service have the caBundle. */
function newBundles(
  path: string,
  read: unknown,
  caBundle: string,
  { service, namespace }: Options,
): ClusterRequest | undefined {
  const { webhooks = [] } = read as { webhooks?: readonly Webhook[] };
  const outdated = webhooks.filter(
    ({ clientConfig }) =>
      clientConfig.service?.name === service &&
      clientConfig.service.namespace === namespace &&
      clientConfig.caBundle !== caBundle,
  );
  if (outdated.length === 0) return undefined;
  const body = { webhooks: outdated.map(({ name }) => ({ name, clientConfig: { caBundle } })) };
  return { method: 'PATCH', path, body, contentType: 'application/strategic-merge-patch+json' };
}

/** Fails if the configuration has changed since it was read. */
function replacement(path: string, read: unknown, webhooks: readonly object[]): ClusterRequest {
  const { resourceVersion } = (read as { metadata: { resourceVersion: string } }).metadata;
  const body = [
    { op: 'test', path: '/metadata/resourceVersion', value: resourceVersion },
    { op: 'add', path: '/webhooks', value: webhooks },
  ];
  return { method: 'PATCH', path, body, contentType: 'application/json-patch+json' };
}

/**
 * Returns a function that resolves to whether the server's Deployment was rolled out at this call and the one before.
 * In the time between them, API servers stop using replicas of the old version.
 */
export function followRollout({ cluster, service, namespace }: Pick<Options, 'cluster' | 'service' | 'namespace'>) {
  // The server may list all Deployments, but not get a single one.
  const path = `/apis/apps/v1/namespaces/${namespace}/deployments?fieldSelector=metadata.name%3D${service}`;
  let before = false;
  return async (): Promise<boolean> => {
    const { status, body } = await cluster.send({ method: 'GET', path });
    const [deployment] = status === 200 ? (body as { items: readonly unknown[] }).items : [];
    const now = deployment !== undefined && isRolledOut(deployment);
    const isSettled = before && now;
    before = now;
    return isSettled;
  };
}
