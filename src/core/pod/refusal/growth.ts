// Whether the running pods of a namespace still fit its quotas and LimitRanges with another proxy. That may be larger, and a native
// sidecar also adds to the resources of each init container.
import { type JsonObject, nameOf, objectAt, objectsAt } from '../../std/json.ts';
import { formatQuantity } from '../../std/quantity.ts';
import { amountOf, limitRangeRefusals, podTotals, tracked, withDefaultResources } from './limits.ts';
import { isInScope } from './quota-scopes.ts';
import type { Injection, NamespaceRules } from './rules.ts';

export interface ProxyChange {
  /** The spec of a running pod. */
  readonly spec: JsonObject;
  /** The container that replaces the one with its name. */
  readonly proxy: JsonObject;
}

/** The reasons why some of these pods could not be recreated. Quotas need their `status`. */
export function growthRefusals(
  changes: readonly ProxyChange[],
  { quotas, limitRanges }: Omit<NamespaceRules, 'securityLevel'>,
): readonly string[] {
  const pods = changes.map((each) => ({ before: each.spec, after: withDefaultResources(nextSpec(each), limitRanges) }));
  const ofRanges = new Set(pods.flatMap((pod) => limitRangeRefusals(limitRanges, [], pod)));
  return [...ofRanges, ...quotas.flatMap((quota) => exceeded(quota, pods))];
}

function nextSpec({ spec, proxy }: ProxyChange): JsonObject {
  const others = (list: string) => objectsAt(spec, list).filter((each) => nameOf(each) !== nameOf(proxy));
  const [initContainers, containers] = [others('initContainers'), others('containers')];
  if (proxy['restartPolicy'] !== 'Always') return { ...spec, initContainers, containers: [...containers, proxy] };
  // Istio's own init container ends before the proxy starts.
  const later = initContainers.filter((each) => !/^istio-(?:init|validation)$/.test(nameOf(each)));
  return { ...spec, initContainers: [proxy, ...later], containers };
}

function exceeded(quota: JsonObject, pods: readonly Injection[]): readonly string[] {
  const spec = objectAt(quota, 'spec');
  const [hard, used] = [objectAt(spec, 'hard'), objectAt(objectAt(quota, 'status'), 'used')];
  return Object.entries(tracked).flatMap(([key, [kind, resource]]) => {
    if (hard[key] === undefined) return [];
    const useOf = (pod: JsonObject): bigint => (isInScope(pod, spec) ? amountOf(podTotals(pod)[kind][resource]) : 0n);
    const growth = pods.reduce((sum, { before, after }) => sum + useOf(after) - useOf(before), 0n);
    const [needed, allowed] = [amountOf(used[key]) + growth, amountOf(hard[key])];
    if (growth <= 0n || needed <= allowed) return [];
    const text = (amount: bigint): string => formatQuantity(amount, resource === 'memory' ? 'binary' : 'decimal');
    const name = nameOf(objectAt(quota, 'metadata'));
    return [`they need ${key} ${text(needed)}, but ResourceQuota ${name} allows ${text(allowed)}`];
  });
}
