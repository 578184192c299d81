// Finds applications that run as the proxy's user or group. Their traffic is not redirected to the proxy, so they are not in the mesh.
import { type JsonObject, type JsonValue, nameOf, objectAt } from '../../std/json.ts';
import { containersOf, findProxy, proxyName } from './container.ts';

const fields = [
  ['runAsUser', 'user'],
  ['runAsGroup', 'group'],
] as const;

/** A warning for each container of the application. An init container may have these ids, to have a network before the proxy is ready. */
export function sharedUserWarnings(pod: JsonObject): readonly string[] {
  const proxy = findProxy(pod) ?? {};
  const sidecars = containersOf(pod, 'initContainers').filter(({ restartPolicy }) => restartPolicy === 'Always');
  const apps = [...sidecars, ...containersOf(pod, 'containers')].filter((each) => nameOf(each) !== proxyName);
  return apps.flatMap((app) =>
    fields.flatMap(([field, noun]) => {
      const id = idOf(app, field) ?? idOf(objectAt(pod, 'spec'), field);
      if (id === undefined || id !== idOf(proxy, field)) return [];
      return `container ${nameOf(app)} runs as ${noun} ${JSON.stringify(id)}, whose traffic does not go through the proxy: set another ${field}`;
    }),
  );
}

function idOf(owner: JsonObject, field: string): JsonValue | undefined {
  return objectAt(owner, 'securityContext')[field];
}
