// An init container may fetch a filter or a certificate for the proxy. A native sidecar must be ready before that container starts.
import { asList, asObject, type JsonObject, nameOf } from '../std/json.ts';
import { labelText } from './labels.ts';
import { findContainerPath, namesGatewayTemplate, ownProxyPath, type Reader } from './own-proxy.ts';

/** Istio's template mounts these in every proxy. The agent reads certificates or a socket from them, but only at its start. */
const identityVolumes = ['workload-certs', 'workload-socket', 'credential-socket'];

/** Whether an init container can write to an emptyDir that the proxy mounts. Those before a native proxy do not count. */
export function suppliesProxyFiles(at: Reader): boolean {
  if (!hasInitContainer(at, 0) || namesGatewayTemplate(at)) return false;
  // Such a proxy writes its certificates into the shared volume, and an init container may wait for them.
  if (labelText(at(['metadata', 'annotations', 'proxy.istio.io/config'])).includes('OUTPUT_CERTS')) return false;
  const own = ownProxyPath(at);
  const first = own?.[1] === 'initContainers' ? Number(own[2]) + 1 : 0;
  if (!hasInitContainer(at, first)) return false;
  const shared = proxyMounts(at, own).difference(filledVolumes(at));
  const writes = (_: unknown, path: readonly string[]) =>
    Number(path[2]) >= first &&
    mountsAt(at, path).some((mount) => mount['readOnly'] !== true && shared.has(nameOf(mount)));
  return findContainerPath(at, writes, ['initContainers']) !== undefined;
}

function hasInitContainer(at: Reader, index: number): boolean {
  return at(['spec', 'initContainers', String(index), 'name']) !== undefined;
}

/** A volume without a source is an emptyDir. One that the pod lacks comes from an annotation or from the injector. */
function filledVolumes(at: Reader): ReadonlySet<string> {
  const hasSource = (volume: JsonObject) => Object.keys(volume).some((key) => key !== 'name' && key !== 'emptyDir');
  return new Set(
    asList(at(['spec', 'volumes']))
      .map(asObject)
      .filter(hasSource)
      .map(nameOf),
  );
}

/** Enough for hundreds of mounts. Any client can send Krispr an annotation with a million words. */
const maxMountsLength = 32_768;

/** The annotation has the names as keys or as values, so all its quoted words count. */
function proxyMounts(at: Reader, own: readonly string[] | undefined): ReadonlySet<string> {
  const annotation = labelText(at(['metadata', 'annotations', 'sidecar.istio.io/userVolumeMount']));
  const words = annotation.slice(0, maxMountsLength).match(/(?<=")[a-z0-9-]{1,63}(?=")/g) ?? [];
  return new Set([...identityVolumes, ...words, ...(own === undefined ? [] : mountsAt(at, own).map(nameOf))]);
}

function mountsAt(at: Reader, container: readonly string[]) {
  return asList(at([...container, 'volumeMounts'])).map(asObject);
}
