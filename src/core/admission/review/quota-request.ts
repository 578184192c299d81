// Reads the size of a pod from the API server's message about an exceeded ResourceQuota.
import { parseQuantity } from '../../std/quantity.ts';

const sidecarResources = ['cpu', 'memory', 'ephemeral-storage'].flatMap((name) => [
  name,
  `requests.${name}`,
  `limits.${name}`,
]);

/** What the pod has requested, for each resource that it exceeds. */
export type QuotaRequest = ReadonlyMap<string, bigint>;

/** Undefined for other messages, and if the pod also exceeds something that no sidecar uses, such as the number of pods. */
export function quotaRequestOf(message: string): QuotaRequest | undefined {
  const [, list = ''] = /exceeded quota: \S+ requested: (\S{1,300}), used/.exec(message) ?? [];
  const request = new Map<string, bigint>();
  for (const [name, text = ''] of list.split(',').map((item) => item.split('='))) {
    const [resource, amount] = [sidecarResources.find((each) => each === name), parseQuantity(text)];
    if (resource === undefined || amount === undefined) return undefined;
    request.set(resource, amount);
  }
  return request;
}

/** A resource that `request` lacks has fitted into the quota. */
export function needsLess(request: QuotaRequest, { than }: { readonly than: QuotaRequest }): boolean {
  return [...than].some(([resource, amount]) => (request.get(resource) ?? 0n) < amount);
}
