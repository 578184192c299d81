// Computes the QoS class of an untyped spec, as the API server does.
import { isObject } from '../../../std/json.ts';
import { parseQuantity } from '../../../std/quantity.ts';
import { type Fields, items, object, valueOf } from './field.ts';

type Qos = 'Guaranteed' | 'Burstable' | 'BestEffort';
const counted = ['cpu', 'memory'];

/** Guaranteed: each container has limits for cpu and memory, and equal requests. BestEffort: no container has requests or limits. */
export function qosOf(spec: Fields): Qos {
  const ofPod = object(spec, 'resources') ?? {};
  // Empty resources of the pod are ignored since Kubernetes 1.37 (PodLevelResourcesFixKubeletQOSClass).
  const isSet = ['requests', 'limits'].some((kind) => Object.keys(object(ofPod, kind) ?? {}).length > 0);
  const containers = [...items(spec, 'initContainers', ''), ...items(spec, 'containers', '')];
  const all = isSet ? [ofPod] : containers.map(([, item]) => object(item, 'resources') ?? {});
  const amounts = all.map((resources) => ({
    requests: amountsOf(resources, 'requests'),
    limits: amountsOf(resources, 'limits'),
  }));
  if (amounts.every(({ requests, limits }) => requests.size === 0 && limits.size === 0)) return 'BestEffort';
  const guaranteed = amounts.every(({ requests, limits }) =>
    counted.every((name) => limits.has(name) && (requests.get(name) ?? limits.get(name)) === limits.get(name)),
  );
  return guaranteed ? 'Guaranteed' : 'Burstable';
}

/** Cpu and memory above 0. */
function amountsOf(resources: Fields, kind: 'requests' | 'limits'): ReadonlyMap<string, bigint> {
  const amounts = valueOf(resources, kind);
  return new Map(
    counted.flatMap((name) => {
      const amount = parseQuantity(quantityText(isObject(amounts) ? valueOf(amounts, name) : undefined));
      return amount === undefined || amount <= 0n ? [] : [[name, amount] as const];
    }),
  );
}

function quantityText(value: unknown): string {
  return typeof value === 'string' ? value : typeof value === 'number' ? String(value) : '';
}
