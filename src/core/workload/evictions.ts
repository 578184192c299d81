// Which pods no PodDisruptionBudget lets go. Nodes with such pods cannot be drained.
import { asObject, isObject, type JsonObject, textAt } from '../std/json.ts';
import type { Labels } from './labels.ts';
import { type Selector, selects, workloadSelector } from './selector.ts';

export interface Evictable {
  readonly namespace: string | undefined;
  readonly pod: { readonly labels: Labels } | undefined;
  /** Undefined if unknown, for example because an autoscaler sets them. */
  readonly replicas: number | undefined;
}

/** For each namespace. Further budgets are ignored, because one namespace could otherwise block the mover for minutes. */
const mostComparisons = 2_000_000;

/** Those of the workloads whose pods can never be evicted, however healthy they are. `usual` is the namespace of budgets that name none. */
export function unevictable<Each extends Evictable>(
  workloads: readonly Each[],
  budgets: readonly JsonObject[],
  usual?: string,
): ReadonlySet<Each> {
  const [budgeted, kept] = [new Set<Each>(), new Set<Each>()];
  for (const { spec, covered } of coverage(workloads, budgets, usual)) {
    const keepsAll = allowsNone(spec, podsOf(covered));
    // The API server does not evict a pod that has two budgets.
    for (const each of covered) (keepsAll || budgeted.has(each) ? kept : budgeted).add(each);
  }
  return kept;
}

/** The workloads that each budget selects. */
function coverage<Each extends Evictable>(
  workloads: readonly Each[],
  budgets: readonly JsonObject[],
  usual: string | undefined,
) {
  const neighbours = Map.groupBy(workloads, ({ namespace }) => namespace);
  const comparisons = new Map<string | undefined, number>();
  return budgets.flatMap((budget) => {
    const spec = asObject(budget['spec']);
    if (!isObject(spec['selector'])) return [];
    const selector = workloadSelector(spec['selector']);
    const namespace = textAt(asObject(budget['metadata']), 'namespace') ?? usual;
    const candidates = neighbours.get(namespace) ?? [];
    const count = (comparisons.get(namespace) ?? 0) + sizeOf(selector) * candidates.length;
    comparisons.set(namespace, count);
    if (count > mostComparisons) return [];
    return { spec, covered: candidates.filter(({ pod }) => selects(selector, pod?.labels ?? {})) };
  });
}

/** An empty selector counts too. */
function sizeOf({ matchLabels = {}, matchExpressions = [] }: Selector): number {
  return matchExpressions.reduce(
    (sum, { values = [] }) => sum + 1 + values.length,
    1 + Object.keys(matchLabels).length,
  );
}

/** With this many replicas, only a budget of 100% forbids every eviction. */
const unknownPods = 1e6;

function podsOf(workloads: readonly Evictable[]): number {
  return workloads.reduce((sum, { replicas = unknownPods }) => sum + replicas, 0);
}

/** As the disruption controller counts: percentages are rounded up, and a budget without a number allows nothing. */
function allowsNone({ minAvailable = null, maxUnavailable = null }: JsonObject, pods: number): boolean {
  if (pods === 0) return false;
  if (maxUnavailable !== null) return amount(maxUnavailable, pods) === 0;
  return minAvailable === null || amount(minAvailable, pods) >= pods;
}

function amount(value: unknown, pods: number): number {
  const isPercentage = typeof value === 'string' && value.endsWith('%');
  return isPercentage ? Math.ceil((Number.parseInt(value, 10) * pods) / 100) : Number(value ?? 0);
}
