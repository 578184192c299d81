// The container istio-proxy that a pod has before its injection.
import { parseGoBool } from '../std/go-bool.ts';
import { labelText, templatesKey } from './labels.ts';

/** Reads the values of a pod by their path. */
export type Reader = (path: readonly string[]) => unknown;

/** The name of the proxy's container. */
export const proxyName = 'istio-proxy';
/** Each read by index walks the list of a manifest, so a hostile list would take quadratic time. */
const mostContainers = 100;

/** Reads only names, because whole containers are most of a manifest. */
export function ownProxyPath(at: Reader): readonly string[] | undefined {
  return findContainerPath(at, (name) => name === proxyName);
}

/** The path of the first container, or else init container, that passes the test. */
export function findContainerPath(
  at: Reader,
  test: (name: unknown, path: readonly string[]) => boolean,
  lists: readonly string[] = ['containers', 'initContainers'],
): readonly string[] | undefined {
  for (const list of lists)
    for (let index = 0; index < mostContainers; index++) {
      const path = ['spec', list, String(index)];
      const name = at([...path, 'name']);
      if (name === undefined) break;
      if (test(name, path)) return path;
    }
  return undefined;
}

/** Whether an application with this text in its container ends a classic proxy itself. */
export function endsProxy(text: string): boolean {
  // Other sidecars, such as the proxy of Cloud SQL, have a flag and a path with that name.
  return /(?<!--|:(?!150[02]0)\d{1,5}\/)quitquitquit|pilot-agent/.test(text);
}

/** False if the pod asks the injector not to send its probes and hooks through the agent. */
export function rewritesHandlers(at: Reader): boolean {
  return parseGoBool(labelText(at(['metadata', 'annotations', 'sidecar.istio.io/rewriteAppHTTPProbers']))) !== false;
}

export function namesGatewayTemplate(at: Reader): boolean {
  return /^gateway(?:,|$)/.test(labelText(at(['metadata', 'annotations', templatesKey])));
}
