// Finds the hooks and containers that webhooks have added to a running pod. The shutdown guard runs before most webhooks, so it does not see them.
import type { Problem } from '../../core/std/errors.ts';
import { type JsonObject, nameOf, objectAt, objectsAt, valueAt } from '../../core/std/json.ts';
import { limitName, proxyName, wasSent } from '../../core/workload/index.ts';

/** At most one warning, for a pod with a proxy that has no guard yet. */
export function webhookHookProblems(pod: JsonObject): readonly Problem[] {
  const containers = objectsAt(objectAt(pod, 'spec'), 'containers').filter((each) => nameOf(each) !== proxyName);
  const guarded = containers.filter(
    (each) => wasSentIn(pod, each) && !wasSentIn(pod, each, 'f:lifecycle', 'f:preStop'),
  );
  const hooked = guarded.find(hasHook);
  if (hooked !== undefined) return [hookProblem(limitName(nameOf(hooked)))];
  const added = containers.find((each) => !wasSentIn(pod, each) && !hasHook(each));
  return guarded.length === 0 || added === undefined ? [] : [containerProblem(limitName(nameOf(added)))];
}

function wasSentIn(pod: JsonObject, container: JsonObject, ...below: readonly string[]): boolean {
  return wasSent(pod, ['f:spec', 'f:containers', `k:{"name":"${nameOf(container)}"}`, ...below]);
}

function hasHook(container: JsonObject): boolean {
  return valueAt(container, ['lifecycle', 'preStop']) !== undefined;
}

function hookProblem(name: string): Problem {
  const message = `a webhook adds the preStop hook of ${name}; with the shutdown guard, its pods can lose that hook or be rejected`;
  const hint = 'write the hook into the template, or leave its bucket out of mutators.shutdown-guard.buckets';
  return { code: 'guard-webhook', severity: 'warning', message, hint };
}

function containerProblem(name: string): Problem {
  const message = `a webhook adds the container ${name}; with the shutdown guard, it can end before the application`;
  const hint = 'if the application needs it, give it a preStop hook, or make it a native sidecar';
  return { code: 'guard-webhook', severity: 'warning', message, hint };
}
