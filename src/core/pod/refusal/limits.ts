// LimitRanges and ResourceQuotas (Kubernetes: plugin/pkg/admission/limitranger, pkg/quota/v1/evaluator/core/pods.go).

import { type JsonObject, nameOf, objectAt, objectsAt } from '../../std/json.ts';
import { parseQuantity } from '../../std/quantity.ts';
import { containerTotals } from '../lifecycle/index.ts';
import { isInScope } from './quota-scopes.ts';
import { addedContainers, type Injection, type NamespaceRules } from './rules.ts';

type Kind = 'requests' | 'limits';
type Resources = Readonly<Record<Kind, JsonObject>>;

/** The spec with the resources that the API server and the LimitRanges give to containers that lack them. */
export function withDefaultResources(spec: JsonObject, ranges: readonly JsonObject[]): JsonObject {
  if (ranges.length === 0) return spec;
  const lists = ['initContainers', 'containers'].map((list) => [
    list,
    objectsAt(spec, list).map((container) => ({ ...container, resources: effective(container, ranges) })),
  ]);
  return { ...spec, ...(Object.fromEntries(lists) as JsonObject) };
}

/** Reasons from LimitRanges. They apply to each container, and to the pod as a whole. */
export function limitRangeRefusals(
  ranges: readonly JsonObject[],
  added: readonly JsonObject[],
  { before, after }: Injection,
): readonly string[] {
  return itemsOf(ranges).flatMap(([range, item]) => {
    const named = (problem: string): string => `${range} rejects the injected pod: ${problem}`;
    if (item['type'] === 'Container')
      return added.flatMap((container) =>
        outside(item, effective(container)).map((problem) => named(`${nameOf(container)}: ${problem}`)),
      );
    if (item['type'] !== 'Pod' || outside(item, podTotals(before), totalled).length > 0) return [];
    return outside(item, podTotals(after), totalled).map(named);
  });
}

/** The pod's own resources count instead of the sum of its containers. */
export function podTotals(spec: JsonObject): Resources {
  const [own, sum] = [objectAt(spec, 'resources'), containerTotals(spec)];
  const limits = objectAt(own, 'limits');
  return {
    limits: { ...sum.limits, ...limits },
    requests: { ...limits, ...sum.requests, ...objectAt(own, 'requests') },
  };
}

function itemsOf(ranges: readonly JsonObject[]): readonly (readonly [name: string, item: JsonObject])[] {
  return ranges.flatMap((range) =>
    objectsAt(objectAt(range, 'spec'), 'limits').map(
      (item) => [`LimitRange ${nameOf(objectAt(range, 'metadata'))}`, item] as const,
    ),
  );
}

/** A container's resources with the defaults of the API server and of the LimitRanges. */
function effective(container: JsonObject, ranges: readonly JsonObject[] = []): Resources {
  const own = objectAt(container, 'resources');
  const limits = objectAt(own, 'limits');
  const items = itemsOf(ranges).flatMap(([, item]) => (item['type'] === 'Container' ? [item] : []));
  const defaultsOf = (...keys: readonly string[]): JsonObject =>
    Object.assign({}, ...items.flatMap((item) => keys.map((key) => objectAt(item, key)))) as JsonObject;
  return {
    limits: { ...defaultsOf('max', 'default'), ...limits },
    requests: { ...defaultsOf('min', 'max', 'default', 'defaultRequest'), ...limits, ...objectAt(own, 'requests') },
  };
}

const bounds = ['min', 'max', 'maxLimitRequestRatio'] as const;

/** The resources of `containerTotals`. */
const totalled = ['cpu', 'memory'];

/** How resources violate the bounds of an item. With `names`, other resources are not checked. */
function outside(item: JsonObject, { requests, limits }: Resources, names?: readonly string[]): readonly string[] {
  return bounds.flatMap((key) =>
    Object.entries(objectAt(item, key)).flatMap(([name, bound]) => {
      if (names?.includes(name) === false) return [];
      const problem = violation(key, text(bound), { name, request: requests[name], limit: limits[name] });
      return problem === undefined ? [] : [problem];
    }),
  );
}

interface Amount {
  readonly name: string;
  readonly request: unknown;
  readonly limit: unknown;
}

function violation(key: (typeof bounds)[number], bound: string, { name, request, limit }: Amount): string | undefined {
  const [asked, most, allowed] = [amountOf(request), amountOf(limit), amountOf(bound)];
  switch (key) {
    case 'min':
      if (asked < allowed) return `it requests ${text(request)} of ${name}, the minimum is ${bound}`;
      return limit !== undefined && most < allowed
        ? `its limit of ${name} is ${text(limit)}, the minimum is ${bound}`
        : undefined;
    case 'max':
      if (limit === undefined) return `it has no limit of ${name}, the maximum is ${bound}`;
      if (most > allowed) return `its limit of ${name} is ${text(limit)}, the maximum is ${bound}`;
      return asked > allowed ? `it requests ${text(request)} of ${name}, the maximum is ${bound}` : undefined;
    case 'maxLimitRequestRatio':
      if (most === 0n) return `it has no limit of ${name}, which may be at most ${bound} times its request`;
      return asked === 0n || most * unit > asked * allowed
        ? `its limit of ${name} is more than ${bound} times its request`
        : undefined;
  }
}

const unit = 1_000_000_000n;

/** Nano-units; 0 if there is no value. */
export function amountOf(value: unknown): bigint {
  return parseQuantity(text(value)) ?? 0n;
}

function text(value: unknown): string {
  return typeof value === 'string' || typeof value === 'number' ? String(value) : '0';
}

/** Keys of a quota's `hard` for cpu and memory. */
export const tracked: Readonly<Record<string, readonly [Kind, 'cpu' | 'memory']>> = {
  cpu: ['requests', 'cpu'],
  memory: ['requests', 'memory'],
  'requests.cpu': ['requests', 'cpu'],
  'requests.memory': ['requests', 'memory'],
  'limits.cpu': ['limits', 'cpu'],
  'limits.memory': ['limits', 'memory'],
};

/** Reasons from ResourceQuotas. */
export function quotaRefusals({ quotas }: NamespaceRules, { before, after }: Injection): readonly string[] {
  return quotas.flatMap((quota) => {
    const spec = objectAt(quota, 'spec');
    if (!isInScope(after, spec)) return [];
    // With the proxy's resources, a pod is no longer BestEffort. A quota can then be new for the application too.
    const counted = { before: isInScope(before, spec) ? before : {}, after };
    return Object.entries(objectAt(spec, 'hard')).flatMap(([key, hard]) => {
      const problem = quotaProblem(tracked[key], text(hard), counted);
      const name = nameOf(objectAt(quota, 'metadata'));
      return problem === undefined ? [] : [`ResourceQuota ${name} rejects the injected pod: ${problem}`];
    });
  });
}

/** Each container needs a value, unless the pod has resources of its own. One pod alone may exceed the quota. */
function quotaProblem(
  entry: (typeof tracked)[string] | undefined,
  hard: string,
  injection: Injection,
): string | undefined {
  if (entry === undefined) return undefined;
  const [kind, resource] = entry;
  const { before, after } = injection;
  const missing = addedContainers(injection)
    .filter((container) => effective(container)[kind][resource] === undefined)
    .map(nameOf);
  if (missing.length > 0 && !hasOwnResources(after)) return `${missing.join(', ')} must specify ${kind}.${resource}`;
  const used = podTotals(after)[kind][resource];
  const isNew = amountOf(podTotals(before)[kind][resource]) <= amountOf(hard);
  return isNew && amountOf(used) > amountOf(hard)
    ? `one pod has ${kind}.${resource} ${text(used)}, the quota is ${hard}`
    : undefined;
}

function hasOwnResources(spec: JsonObject): boolean {
  return ['requests', 'limits'].some((kind) => Object.keys(objectAt(objectAt(spec, 'resources'), kind)).length > 0);
}
