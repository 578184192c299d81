// Asks the Envoy of a pod about obstacles to a move that the pod's spec does not show. If Envoy does not answer, the move goes on.
import {
  hasMemoryLimit,
  hasRunningBridge,
  isDrained,
  isGateway,
  type MemoryUse,
  type Pod,
  proxyName,
  readProxySize,
} from '../../core/sidecar/handover/index.ts';
import { TransientError, UsageError } from '../../core/std/errors.ts';
import { runsWasm } from '../shared/wasm-defects.ts';
import { adminPortOf } from './observe.ts';
import type { PodClient } from './pod-client.ts';

/** Undefined if the pod has no memory limit. */
export async function askProxySize(client: PodClient, pod: Pod): Promise<MemoryUse | undefined> {
  if (!hasMemoryLimit(pod)) return undefined;
  const size = readProxySize(await ask(client, '/memory'));
  return { ...size, runsWasm: await runsWasm(async (path, onLines) => onLines(await ask(client, path))) };
}

/** A closed Envoy keeps its UDP sockets, and rejects new connections on them. A move that has begun is finished. */
export async function askQuicObstacle(client: PodClient, pod: Pod): Promise<string | undefined> {
  if (!isGateway(pod) || hasRunningBridge(pod) || isDrained(pod)) return undefined;
  const hasQuic = /^udp_/m.test(await ask(client, '/listeners'));
  return hasQuic ? 'it serves HTTP/3, and would accept no such connections while its old proxy drains' : undefined;
}

async function ask(client: PodClient, path: string): Promise<string> {
  try {
    return await client.request('GET', adminPortOf(proxyName), path);
  } catch (error) {
    if (error instanceof UsageError || error instanceof TransientError) return '';
    throw error;
  }
}
