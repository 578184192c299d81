// Finds out under which version and plural name the cluster serves a kind of fairway.yml.
import type { FleetKind } from '../../core/rollout/fleet/index.ts';
import type { WatchedType } from '../../core/rollout/reach/index.ts';
import { asList, asObject, textAt } from '../../core/std/json.ts';
import type { Cluster } from '../../ports/cluster.ts';
import type { Log } from '../../ports/log.ts';

interface Options {
  readonly cluster: Pick<Cluster, 'send'>;
  readonly log: Log;
}

/** Undefined, with a warning in the log, if the cluster does not serve the kind or the request fails. */
export async function findServedType(kind: FleetKind, { cluster, log }: Options): Promise<WatchedType | undefined> {
  try {
    const type = await servedType(kind, cluster);
    if (type === undefined)
      log.warn(
        { apiVersion: kind.apiVersion, kind: kind.kind },
        'the cluster does not serve a kind of fairway.yml; until it does, the pods of this kind keep their labels',
      );
    return type;
  } catch (error) {
    log.warn({ kind: kind.kind, error: String(error) }, 'cannot look up a kind of fairway.yml');
    return undefined;
  }
}

/** Undefined if the cluster does not serve the kind. */
export async function servedType(
  { apiVersion, kind }: FleetKind,
  cluster: Options['cluster'],
): Promise<WatchedType | undefined> {
  const [group = '', givenVersion] = apiVersion.split('/');
  const version = givenVersion ?? (await preferredVersion(cluster, group));
  if (version === undefined) return undefined;
  const { status, body } = await cluster.send({ method: 'GET', path: `/apis/${group}/${version}` });
  const resources = asList(status === 200 ? asObject(body)['resources'] : []) as readonly ApiResource[];
  const found = resources.find((resource) => resource.kind === kind && !isSubresource(resource));
  return found === undefined ? undefined : { group, version, plural: found.name, kind, what: 'objects' };
}

interface ApiResource {
  readonly name: string;
  readonly kind: string;
}

/** "rollouts/status" */
function isSubresource({ name }: ApiResource): boolean {
  return name.includes('/');
}

async function preferredVersion(cluster: Options['cluster'], group: string): Promise<string | undefined> {
  const { status, body } = await cluster.send({ method: 'GET', path: `/apis/${group}` });
  return status === 200 ? textAt(asObject(asObject(body)['preferredVersion']), 'version') : undefined;
}
