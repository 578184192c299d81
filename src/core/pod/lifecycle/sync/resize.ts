// In-place resize: whether the node admits new resources now, later or never, and whether the container has to restart (kubelet:
// allocation/allocation_manager.go). validate/resize.ts checks whether the API accepts the change.
import { parseQuantity } from '../../../std/quantity.ts';
import type { Container, PodSpec, QosClass, ResourceRequirements } from '../pod.ts';

const resizable = ['cpu', 'memory'] as const;
type Resizable = (typeof resizable)[number];

/** 0 counts as unset, as in the API server. */
function sizeOf(resources: ResourceRequirements | undefined, name: Resizable) {
  const value = (quantity: string | number | undefined) =>
    (quantity === undefined ? undefined : parseQuantity(String(quantity))) || undefined;
  return { request: value(resources?.requests?.[name]), limit: value(resources?.limits?.[name]) };
}

export interface NodeRoom {
  /** The total that the node has for pods. */
  readonly allocatable: Readonly<Record<string, string>> | undefined;
  /** What it has for this pod now, including the pod's current resources. */
  readonly available: Readonly<Record<string, string>> | undefined;
}

export type ResizeAdmission =
  { readonly kind: 'admitted' } | { readonly kind: 'Deferred' | 'Infeasible'; readonly message: string };

/** A request above the node's total is Infeasible; one above what is free now is Deferred. */
export function resizeAdmission(spec: PodSpec, { allocatable, available }: NodeRoom): ResizeAdmission {
  for (const name of resizable) {
    if (exceeds(spec, allocatable, name)) return { kind: 'Infeasible', message: shortage(name, 'capacity') };
  }
  for (const name of resizable) {
    if (exceeds(spec, available, name)) return { kind: 'Deferred', message: shortage(name, 'resource') };
  }
  return { kind: 'admitted' };
}

function shortage(name: Resizable, what: 'capacity' | 'resource'): string {
  return `Node didn't have enough ${what}: ${name}`;
}

/** A resource without a limit in `room` is unlimited. */
function exceeds(spec: PodSpec, room: Readonly<Record<string, string>> | undefined, name: Resizable): boolean {
  const quantity = room?.[name];
  const limit = quantity === undefined ? undefined : parseQuantity(quantity);
  return limit !== undefined && requested(spec, name) > limit;
}

/** The pod's request: the sum of main containers and sidecars, or its largest init container if that is more. */
function requested({ resources, containers, initContainers = [] }: PodSpec, name: Resizable): bigint {
  const podRequest = resources && sizeOf(resources, name).request;
  if (podRequest !== undefined) return podRequest;
  const of = (container: Container) => sizeOf(container.resources, name).request ?? 0n;
  const staying = [...containers, ...initContainers.filter(({ restartPolicy }) => restartPolicy === 'Always')];
  const sum = staying.reduce((total, container) => total + of(container), 0n);
  return initContainers.map(of).reduce((largest, each) => (each > largest ? each : largest), sum);
}

/** How a running container gets from one set of resources to another. */
export function resizeAction(
  container: Container,
  from: ResourceRequirements | undefined,
  to: ResourceRequirements | undefined,
): 'none' | 'inPlace' | 'restart' {
  const changed = resizable.filter((name) => {
    const before = sizeOf(from, name);
    const after = sizeOf(to, name);
    return before.request !== after.request || before.limit !== after.limit;
  });
  if (changed.length === 0) return 'none';
  const restarts = changed.some((name) =>
    container.resizePolicy?.some(
      (policy) => policy.resourceName === name && policy.restartPolicy === 'RestartContainer',
    ),
  );
  return restarts ? 'restart' : 'inPlace';
}

/** A deferred resize, as the kubelet sorts them for the next attempt. */
export interface DeferredResize {
  readonly grows: boolean;
  readonly priority: number;
  readonly qosClass: QosClass;
  readonly sinceMs: number;
}

/** Resizes that do not grow come first, then by priority, then Guaranteed before Burstable, then the one that has waited longest. */
export function compareDeferred(a: DeferredResize, b: DeferredResize): number {
  const guaranteed = ({ qosClass }: DeferredResize) => (qosClass === 'Guaranteed' ? 0 : 1);
  return (
    Number(a.grows) - Number(b.grows) ||
    b.priority - a.priority ||
    guaranteed(a) - guaranteed(b) ||
    a.sinceMs - b.sinceMs
  );
}

/** How often a deferred resize is tried again. */
export const resizeRetryMs = 180_000;
