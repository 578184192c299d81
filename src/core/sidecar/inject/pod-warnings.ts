// Warnings about the injected pod as a whole.

import { type JsonObject, nameOf, objectAt, objectsAt } from '../../std/json.ts';
import { reservedPorts } from '../../workload/index.ts';
import { classicProxyRisks } from '../classic/index.ts';
import { sharedUserWarnings } from './application-user.ts';
import { containersOf, findContainer, findProxy, proxyName } from './container.ts';

export function podWarnings(pod: JsonObject, statusPort?: number): readonly string[] {
  if (findProxy(pod) === undefined) return needsNoProxy(pod) ? [] : [noProxy];
  return [
    ...sharedUserWarnings(pod),
    ...classicProxyRisks(objectAt(pod, 'spec')).map(({ message, hint }) => `${message}; ${hint}`),
    ...portWarnings(pod, statusPort),
  ];
}

const noProxy = `its templates add no container ${proxyName}, so the pod is not in the mesh; add \`sidecar\` to inject.istio.io/templates`;

/** Istio's template `grpc-simple` adds only an init container. */
function needsNoProxy(pod: JsonObject): boolean {
  return findContainer(pod, 'initContainers', 'grpc-bootstrap-init') !== undefined;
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
