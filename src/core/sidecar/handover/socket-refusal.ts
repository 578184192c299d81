// Why the volumes of a pod do not allow a bridge with its own sockets.
import { sparePaths, writtenPaths } from './bridge.ts';
import type { Refusal } from './memory.ts';
import { hasRunningBridge, type Pod, proxyName, proxyOf } from './pod.ts';
import { isDrained } from './record.ts';

const hint = 'restart the pod instead';

/** A move that has begun is finished, because that ends its bridge. */
export function socketRefusal(pod: Pod): Refusal | undefined {
  if (isDrained(pod) || hasRunningBridge(pod)) return undefined;
  return sharedSocketRefusal(pod) ?? spareVolumeRefusal(pod);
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
  // In the proxy's image, /var/run is a link to /run.
  const isWritten = (path: string): boolean =>
    writtenPaths.includes(path.replace(/^\/run\//, '/var/run/').replace(/\/$/, ''));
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
  const mount = proxyOf(pod)?.volumeMounts?.find(({ mountPath }) => mountPath === sparePaths[0]);
  if (mount === undefined) return undefined;
  if (mount.readOnly !== true && !foreignVolumes(pod).some(({ name }) => name === mount.name)) return undefined;
  return {
    because: `a second proxy keeps its sockets in the volume at ${mount.mountPath}, which is not a writable emptyDir`,
    hint,
  };
}

function foreignVolumes({ spec: { volumes = [] } }: Pod) {
  return volumes.filter(({ emptyDir }) => emptyDir === undefined);
}
