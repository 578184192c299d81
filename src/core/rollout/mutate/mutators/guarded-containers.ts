// The containers of a pod template, as the shutdown guard reads them.
import type { Value } from '../../../formats/manifest/index.ts';
import { isObject } from '../../../std/json.ts';
import { proxyName } from '../../../workload/index.ts';
import type { Subject } from '../subject.ts';

export function containersOf(
  subject: Subject,
  list: 'containers' | 'initContainers',
): readonly Record<string, Value>[] {
  const containers = subject.at('template', ['spec', list]);
  return Array.isArray(containers) ? containers.filter(isMap) : [];
}

export function isMap(value: unknown): value is Record<string, Value> {
  return isObject(value);
}

export function isProxy(container: Record<string, Value>): boolean {
  return container['name'] === proxyName;
}

export function carriesProxy(subject: Subject): boolean {
  return containersOf(subject, 'containers').some(isProxy) || containersOf(subject, 'initContainers').some(isProxy);
}

export function isUnguarded(container: Record<string, Value>): boolean {
  return !isProxy(container) && !hasPreStop(container);
}

/** A string counts as a hook, because it is a placeholder that another tool replaces. */
export function hasPreStop({ lifecycle }: Record<string, Value>): boolean {
  const hook = isMap(lifecycle) ? lifecycle['preStop'] : lifecycle;
  return isMap(hook) || typeof hook === 'string';
}
