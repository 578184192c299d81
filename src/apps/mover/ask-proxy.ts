// Asks the Envoy of a pod about obstacles to a move that the pod's spec does not show.
import {
  hasMemoryLimit,
  hasRunningBridge,
  isDrained,
  isGateway,
  type MemoryUse,
  type Pod,
  proxyName,
  proxyStatusOf,
  readProxySize,
} from '../../core/sidecar/handover/index.ts';
import { isUnanswered, TransientError, UsageError } from '../../core/std/errors.ts';
import { runsWasm } from '../shared/wasm-defects.ts';
import { adminPortOf } from './observe.ts';
import type { PodClient } from './pod-client.ts';

/** The body of a path of Envoy's admin port. */
type Ask = (path: string) => Promise<string>;

/** A proxy that is ready has not answered, so the obstacles are not known. */
export class UnansweredError extends Error {}

/** The function returns '' for a failed request. It throws UnansweredError instead if a working proxy is about to get its first bridge. */
export function askerOf(client: PodClient, pod: Pod, isRescue: boolean): Ask {
  const mustAnswer = !isRescue && proxyStatusOf(pod)?.ready === true && !hasRunningBridge(pod);
  return (path) =>
    client.request('GET', adminPortOf(proxyName), path).catch((error: unknown) => {
      if (mustAnswer && isUnanswered(error)) throw new UnansweredError(`its proxy did not answer: ${error.message}`);
      if (error instanceof UsageError || error instanceof TransientError) return '';
      throw error;
    });
}

/** Undefined if the pod has no memory limit. */
export async function askProxySize(ask: Ask, pod: Pod): Promise<MemoryUse | undefined> {
  if (!hasMemoryLimit(pod)) return undefined;
  const size = readProxySize(await ask('/memory'));
  return { ...size, runsWasm: await runsWasm(async (path, onLines) => onLines(await ask(path))) };
}

/** A closed Envoy keeps its UDP sockets, and rejects new connections on them. A move that has begun is finished. */
export async function askQuicObstacle(ask: Ask, pod: Pod): Promise<string | undefined> {
  if (!isGateway(pod) || hasRunningBridge(pod) || isDrained(pod)) return undefined;
  const hasQuic = /^udp_/m.test(await ask('/listeners'));
  return hasQuic ? 'it serves HTTP/3, and would accept no such connections while its old proxy drains' : undefined;
}
