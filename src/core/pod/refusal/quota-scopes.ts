// Which pods a ResourceQuota counts (Kubernetes: pkg/quota/v1/evaluator/core/pods.go).

import { asList, type JsonObject, objectAt, objectsAt, textAt } from '../../std/json.ts';
import { qosOf } from '../lifecycle/index.ts';

/** Whether a pod has all scopes of a quota. No pod has a scope that is not known here, such as CrossNamespacePodAffinity. */
export function isInScope(pod: JsonObject, quota: JsonObject): boolean {
  const named = asList(quota['scopes']).map(
    (scopeName): JsonObject => ({ scopeName: String(scopeName), operator: 'Exists' }),
  );
  const selected = objectsAt(objectAt(quota, 'scopeSelector'), 'matchExpressions');
  return [...named, ...selected].every((scope) => hasScope(pod, scope));
}

function hasScope(pod: JsonObject, { scopeName, operator, values }: JsonObject): boolean {
  switch (scopeName) {
    case 'Terminating':
    case 'NotTerminating':
      return (typeof pod['activeDeadlineSeconds'] === 'number') === (scopeName === 'Terminating');
    case 'BestEffort':
    case 'NotBestEffort':
      return (qosOf(pod) === 'BestEffort') === (scopeName === 'BestEffort');
    case 'PriorityClass': {
      const name = textAt(pod, 'priorityClassName') ?? '';
      const matches = operator === 'In' || operator === 'NotIn' ? asList(values).includes(name) : name !== '';
      return matches === (operator === 'In' || operator === 'Exists');
    }
    default:
      return false;
  }
}
