// Why the volumes of a pod do not allow a bridge with its own sockets.
import { textAt } from '../../std/json.ts';
import { sdsPath, sparePaths, usualConfigPath, writtenPaths } from './bridge.ts';
import type { Refusal } from './memory.ts';
import { hasRunningBridge, type Pod, proxyName, proxyOf } from './pod.ts';
import { isDrained } from './record.ts';
import { annotatedConfigOf, configOf, variableOf } from './variables.ts';

const hint = 'restart the pod instead';

/** A move that has begun is finished, because that ends its bridge. */
export function socketRefusal(pod: Pod): Refusal | undefined {
  if (isDrained(pod) || hasRunningBridge(pod)) return undefined;
  return sharedSocketRefusal(pod) ?? spareVolumeRefusal(pod) ?? commonFolderRefusal(pod) ?? outputRefusal(pod);
}

/**
 * The bridge has its own folders for sockets. Without the socket of an SDS server such as SPIRE's, it would get ready with a certificate of istiod.
 * It cannot share such a folder: Istio's agent replaces sockets there.
 */
function sharedSocketRefusal(pod: Pod): Refusal | undefined {
  const { containers, initContainers = [] } = pod.spec;
  const others = [...initContainers, ...containers].filter(({ name }) => name !== proxyName);
  const shared = [...foreignVolumes(pod), ...others.flatMap(({ volumeMounts = [] }) => volumeMounts)].map(
    ({ name }) => name,
  );
  const mount = proxyOf(pod)?.volumeMounts?.find(
    ({ name, mountPath }) => isWritten(mountPath) && shared.includes(name),
  );
  if (mount === undefined) return undefined;
  return {
    because: `its proxy shares the sockets in ${mount.mountPath} with another program, and a second proxy would lack them`,
    hint,
  };
}

/** In a volume of several pods, a bridge would find the SDS socket of another pod's bridge, and take that pod's identity. */
function spareVolumeRefusal(pod: Pod): Refusal | undefined {
  const mounts = proxyOf(pod)?.volumeMounts ?? [];
  const written = mounts.filter(({ mountPath }) => writtenPaths.includes(mountPath));
  if (written.length === 0) return undefined;
  const spare = mounts.find(({ mountPath }) => mountPath === sparePaths[0]);
  const isShared = [...foreignVolumes(pod), ...written].some(({ name }) => name === spare?.name);
  if (spare !== undefined && spare.readOnly !== true && !isShared) return undefined;
  return { because: `a second proxy needs a separate, writable emptyDir at ${sparePaths[0]} for its sockets`, hint };
}

/** A bridge shares all volumes with the pod's own proxy, except those at `writtenPaths`. In a shared one, it would replace that proxy's sockets. */
function commonFolderRefusal(pod: Pod): Refusal | undefined {
  const mounts = (proxyOf(pod)?.volumeMounts ?? []).map(({ mountPath }) => mountPath);
  const innermostFirst = mounts.toSorted((a, b) => folderOf(b).length - folderOf(a).length);
  const common = [configPathOf(pod), sdsPath].find((path) => {
    const mount = innermostFirst.find((each) => folderOf(path).startsWith(folderOf(each)));
    return mount !== undefined && !writtenPaths.includes(mount);
  });
  if (common === undefined) return undefined;
  return { because: `a second proxy would replace the sockets of its proxy in ${common}`, hint };
}

/** A second bridge would write these certificates to the second spare volume. The pod's own agent would load them from there, and then fail to start. */
function outputRefusal(pod: Pod): Refusal | undefined {
  const path = variableOf(proxyOf(pod), 'OUTPUT_CERTS') ?? '';
  if (!isWritten(path)) return undefined;
  return {
    because: `its proxy writes certificates to ${path}, which a second proxy needs for its sockets`,
    hint: `${hint}, or give OUTPUT_CERTS its own volume`,
  };
}

function isWritten(path: string): boolean {
  return writtenPaths.map(folderOf).includes(folderOf(path));
}

/** The folder of the agent's XDS socket. */
function configPathOf(pod: Pod): string {
  const paths = [annotatedConfigOf(pod), configOf(proxyOf(pod))].flatMap(
    (config) => textAt(config, 'configPath') ?? textAt(config, 'config_path') ?? [],
  );
  return paths[0] ?? usualConfigPath;
}

/** An absolute path that ends with a slash. A proxy runs in `/`, and its /var/run is a link to /run. */
function folderOf(path: string): string {
  const names = path.split('/').filter((name) => name !== '' && name !== '.');
  return ['', ...names, ''].join('/').replace(/^\/run\//, '/var/run/');
}

/** The volumes that are not an emptyDir. Other pods or the node may use them too. */
function foreignVolumes({ spec: { volumes = [] } }: Pod) {
  return volumes.filter(({ emptyDir }) => emptyDir === undefined);
}
