// Recognizes pods that run only on Windows, where Istio's proxy cannot start.
import { asList, asObject, objectsAt, sameJson } from '../std/json.ts';
import type { Reader } from './own-proxy.ts';

/** The labels of a node that name its operating system. */
export const operatingSystemKeys = ['kubernetes.io/os', 'beta.kubernetes.io/os'];

const paths = [['spec', 'os', 'name'], ...operatingSystemKeys.map((key) => ['spec', 'nodeSelector', key])];
const termsPath = [
  'spec',
  'affinity',
  'nodeAffinity',
  'requiredDuringSchedulingIgnoredDuringExecution',
  'nodeSelectorTerms',
];

export function isWindows(at: Reader): boolean {
  if (paths.some((path) => at(path) === 'windows')) return true;
  const terms = asList(at(termsPath));
  return terms.length > 0 && terms.every(requiresWindows);
}

function requiresWindows(term: unknown): boolean {
  return objectsAt(asObject(term), 'matchExpressions').some(
    ({ key, operator, values }) =>
      operatingSystemKeys.some((each) => each === key) && operator === 'In' && sameJson(values, ['windows']),
  );
}
