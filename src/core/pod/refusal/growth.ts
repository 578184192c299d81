// Checks whether the running pods of a namespace still fit its quotas and LimitRanges with their next proxy. The next proxy may be
// larger, and a native sidecar also adds to the resources of each init container.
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

/** The reasons why some of these pods could not be recreated or updated. Quotas need their `status`. */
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
  const totalsOf = (pod: JsonObject) => (isInScope(pod, spec) ? podTotals(pod) : undefined);
  const totals = pods.map(({ before, after }) => ({ before: totalsOf(before), after: totalsOf(after) }));
  return Object.entries(tracked).flatMap(([key, [kind, resource]]) => {
    if (hard[key] === undefined) return [];
    const useOf = (total: ReturnType<typeof totalsOf>): bigint => amountOf(total?.[kind][resource]);
    const sizes = totals.map(({ before, after }) => ({ before: useOf(before), after: useOf(after) }));
    const growth = sizes.reduce((sum, { before, after }) => sum + after - before, 0n);
    const [now, allowed] = [amountOf(used[key]), amountOf(hard[key])];
    const needed = now + growth;
    const blocksUpdate = sizes.some(({ before, after }) => now + before <= allowed && needed + after > allowed);
    if (growth <= 0n || (needed <= allowed && !blocksUpdate)) return [];
    const text = (amount: bigint): string => formatQuantity(amount, resource === 'memory' ? 'binary' : 'decimal');
    const name = nameOf(objectAt(quota, 'metadata'));
    const surge = needed <= allowed ? ' and one more pod for a rolling update' : '';
    return [
      `the namespace would need ${key} ${text(needed)}${surge}, but ResourceQuota ${name} allows ${text(allowed)}`,
    ];
  });
}
