// Volumes of an injected pod. A volume of the user with the name of an injected one is merged with it.

import { type JsonObject, nameOf, objectsAt, textAt } from '../../std/json.ts';

/** Mounts of volumes that the pod does not have. */
export function missingVolumes(spec: JsonObject, container: JsonObject): readonly string[] {
  const volumes = new Set(objectsAt(spec, 'volumes').map(nameOf));
  const missing = new Set(objectsAt(container, 'volumeMounts').map(nameOf)).difference(volumes);
  return Array.from(
    missing,
    (name) =>
      `the API server rejects ${nameOf(container)}: it mounts the volume ${name}, which the pod lacks; add it to the pod's volumes`,
  );
}

/** Volumes with two types, and paths at which an added container mounts two volumes. */
export function mountRefusals(spec: JsonObject, added: readonly JsonObject[]): readonly string[] {
  const merged = objectsAt(spec, 'volumes').filter((volume) => Object.keys(volume).length > 2);
  const mounts = added.flatMap((container) => {
    const paths = objectsAt(container, 'volumeMounts').map((mount) => textAt(mount, 'mountPath') ?? '');
    const twice = new Set(paths.filter((path, index) => paths.indexOf(path) < index));
    return [...twice].map((path) => `the API server rejects ${nameOf(container)}: it mounts two volumes at ${path}`);
  });
  return [
    ...merged.map(
      (volume) =>
        `the API server rejects the injected pod: the volume ${nameOf(volume)} has the name of one that the proxy needs, and now has two types; rename it`,
    ),
    ...mounts,
  ];
}
