// An init container may fetch a filter or a certificate for the proxy. A native sidecar must be ready before that container starts.
import { asList, asObject, type JsonObject, nameOf } from '../std/json.ts';
import { labelText } from './labels.ts';
import { findContainerPath, namesGatewayTemplate, ownProxyPath, type Reader } from './own-proxy.ts';

/** Whether an init container can write to an emptyDir that the proxy mounts. */
export function suppliesProxyFiles(at: Reader): boolean {
  if (at(['spec', 'initContainers', '0', 'name']) === undefined || namesGatewayTemplate(at)) return false;
  const mounted = proxyMounts(at);
  if (mounted.size === 0) return false;
  // A volume without a source is an emptyDir. One that the pod lacks comes from an annotation.
  const hasOtherSource = (volume: JsonObject) =>
    Object.keys(volume).some((key) => key !== 'name' && key !== 'emptyDir');
  const others = asList(at(['spec', 'volumes']))
    .map(asObject)
    .filter(hasOtherSource);
  const shared = mounted.difference(new Set(others.map(nameOf)));
  const writes = (_: unknown, path: readonly string[]) =>
    mountsAt(at, path).some((mount) => mount['readOnly'] !== true && shared.has(nameOf(mount)));
  return findContainerPath(at, writes, ['initContainers']) !== undefined;
}

/** The annotation has the names as keys or as values, so all its quoted words count. */
function proxyMounts(at: Reader): ReadonlySet<string> {
  const own = ownProxyPath(at);
  const annotation = labelText(at(['metadata', 'annotations', 'sidecar.istio.io/userVolumeMount']));
  const words = annotation.match(/(?<=")[a-z0-9-]{1,63}(?=")/g) ?? [];
  return new Set([...words, ...(own === undefined ? [] : mountsAt(at, own).map(nameOf))]);
}

function mountsAt(at: Reader, container: readonly string[]) {
  return asList(at([...container, 'volumeMounts'])).map(asObject);
}
