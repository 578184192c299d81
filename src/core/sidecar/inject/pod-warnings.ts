// Warnings about the injected pod as a whole.

import { type JsonObject, nameOf, objectAt, objectsAt, valueAt } from '../../std/json.ts';
import { nativeSidecarKey, reservedPorts, suppliesProxyFiles } from '../../workload/index.ts';
import { proxyOrderRisks } from '../classic/index.ts';
import { sharedUserWarnings } from './application-user.ts';
import { containersOf, findContainer, findProxy, proxyName } from './container.ts';

export function podWarnings(pod: JsonObject, statusPort?: number): readonly string[] {
  if (findProxy(pod) === undefined) return needsNoProxy(pod) ? [] : [noProxy];
  return [
    ...sharedUserWarnings(pod),
    ...proxyOrderRisks(objectAt(pod, 'spec')).map(({ message, hint }) => `${message}; ${hint}`),
    ...lateFileWarnings(pod),
    ...portWarnings(pod, statusPort),
  ];
}

const noProxy = `its templates add no container ${proxyName}, so the pod is not in the mesh; add \`sidecar\` to inject.istio.io/templates`;

/** Istio's template `grpc-simple` adds only an init container. */
function needsNoProxy(pod: JsonObject): boolean {
  return findContainer(pod, 'initContainers', 'grpc-bootstrap-init') !== undefined;
}

function lateFileWarnings(pod: JsonObject): readonly string[] {
  const at = (path: readonly string[]) => valueAt(pod, path);
  const isNative = findContainer(pod, 'initContainers', proxyName) !== undefined;
  if (!isNative || at(['metadata', 'annotations', nativeSidecarKey]) !== undefined || !suppliesProxyFiles(at))
    return [];
  return [
    `an init container can write files for the proxy, but starts only after it, so the pod may never start; set ${nativeSidecarKey}: "false", or "true" if the proxy starts without these files`,
  ];
}

/** Two programs cannot listen on the same port. */
function portWarnings(pod: JsonObject, statusPort = 0): readonly string[] {
  const sidecars = containersOf(pod, 'initContainers').filter((each) => each['restartPolicy'] === 'Always');
  const others = [...sidecars, ...containersOf(pod, 'containers')].filter((each) => nameOf(each) !== proxyName);
  return others.flatMap((container) =>
    objectsAt(container, 'ports').flatMap(({ containerPort }) => {
      const port = JSON.stringify(containerPort);
      const use = reservedPorts[port] ?? (containerPort === statusPort ? 'its status port' : undefined);
      const name = nameOf(container);
      return use === undefined ? [] : [`container ${name}: the proxy needs port ${port} (${use}) too`];
    }),
  );
}
