// Closes and ends the proxies of a pod: its own one, which then starts again, and bridges.
import {
  type BridgePorts,
  bridgePorts,
  envoyQuery,
  hasKubeletSeen,
  isRestartPending,
  otherImageName,
  type Pod,
  proxyListOf,
  proxyName,
  proxyOf,
  proxyStatusOf,
  readEnvoy,
  restartsAlways,
  retireRequests,
  usualPorts,
} from '../../core/sidecar/handover/index.ts';
import { isUnanswered, TransientError } from '../../core/std/errors.ts';
import { ClaimError } from './claim.ts';
import type { PodClient } from './pod-client.ts';
import { outerHookMs } from './proven-proxies.ts';

const { proxyAdminPort, statusPort } = usualPorts;

/** Closes or drains the Envoy with this admin port. */
export async function retire(client: Pick<PodClient, 'request'>, step: 'close' | 'drain', port: number): Promise<void> {
  for (const path of retireRequests(step, await client.request('GET', port, '/server_info')))
    await client.request('POST', port, path).catch((error: unknown) => {
      // A custom bootstrap may not allow changes of flags.
      const isRefused = error instanceof TransientError && error.httpStatus !== undefined;
      if (!isRefused || !path.startsWith('/runtime_modify')) throw error;
    });
}

interface Restart {
  readonly image: string | undefined;
  readonly metadata: object;
  /** Throw if a ready proxy does not answer, because the caller then repeats the step. */
  readonly mayRepeat?: boolean;
}

/** Restarts the pod's own proxy with an image, and changes the pod's metadata together with it. */
export async function restartProxy(
  client: Pick<PodClient, 'request' | 'patch'>,
  pod: Pod,
  { image, metadata, mayRepeat = false }: Restart,
): Promise<void> {
  const list = proxyListOf(pod) ?? 'containers';
  // Without `/drain`, the agent drains again before it ends, and meanwhile answers no probes of the application. Old agents lack that path.
  if (!isRestartPending(pod)) await sendIfClosed(client, '/drain', mayRepeat && proxyStatusOf(pod)?.ready === true);
  const isSame = proxyOf(pod)?.image === image;
  const otherName = isSame && !restartsAlways(pod) ? otherImageName(pod) : undefined;
  await client.patch({ metadata, spec: { [list]: [{ name: proxyName, image: otherName ?? image }] } });
  // An interrupted call may have set the image, so that the kubelet is waiting for a hook. The step `end` waits for that too.
  const isInHook = isRestartPending(pod) && outerHookMs(pod) > 0;
  // Without a new image, the kubelet restarts the container only if it ends.
  if (isSame && restartsAlways(pod) && !isInHook) await quit(client);
}

/**
 * Sends a request to the agent of the pod's own proxy. Only an Envoy that is closed belongs to the old container; the pod's status can be seconds old.
 * A starting proxy must not get `/drain`: its startup probe would never pass, and the kubelet would then ignore the new image.
 */
async function sendIfClosed(client: Pick<PodClient, 'request'>, path: string, mustAnswer: boolean): Promise<void> {
  try {
    const { isOpen } = readEnvoy(await client.request('GET', proxyAdminPort, envoyQuery));
    if (!isOpen) await client.request('POST', statusPort, path);
  } catch (error) {
    if (error instanceof ClaimError || (mustAnswer && isUnanswered(error))) throw error;
  }
}

/** An agent can end before it answers, and a second request could end its successor. So only the step `end` repeats it, while Envoy is closed. */
export async function quit(client: Pick<PodClient, 'request'>): Promise<void> {
  await client.request('POST', statusPort, '/quitquitquit').catch(ignoreProxyError);
}

function ignoreProxyError(error: unknown): void {
  if (error instanceof ClaimError) throw error;
}

/**
 * Ends a bridge, or the pod's own proxy while the kubelet restarts it. That could otherwise take the whole grace period, because of hooks or of an
 * agent that counts connections.
 * @param mayRepeat throw if the pod's own proxy does not answer, so that the caller repeats the step
 */
export async function endProxy(
  client: Pick<PodClient, 'request'>,
  pod: Pod,
  name: string,
  mayRepeat = false,
): Promise<void> {
  const bridge = pod.spec.ephemeralContainers?.find((each) => each.name === name);
  if (bridge !== undefined) return await endBridge(client, bridgePorts(bridge));
  const willRestart = restartsAlways(pod) || (isRestartPending(pod) && hasKubeletSeen(pod) === true);
  if (willRestart) await sendIfClosed(client, '/quitquitquit', mayRepeat);
}

/** Without the first request, some agents would stay for the bridge's whole drain. */
async function endBridge(client: Pick<PodClient, 'request'>, { status, admin }: BridgePorts): Promise<void> {
  await client.request('POST', status, '/drain').catch(ignoreProxyError);
  await client.request('POST', status, '/quitquitquit').catch(async (error: unknown) => {
    // An agent without its status port ends when its Envoy ends. A hanging agent does not, so its Envoy has to stay:
    // later moves would take a container without Envoy for a bridge that is starting.
    if (!(error instanceof TransientError) || error instanceof ClaimError) throw error;
    const message = `cannot end the second proxy: ${error.message}. If its agent keeps hanging, replace the pod`;
    if (error.hasTimedOut) throw new TransientError(message, { cause: error, hasTimedOut: true });
    await client.request('POST', admin, '/quitquitquit');
  });
}
