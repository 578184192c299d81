// Whether a new label makes a pod need more of a quota.

import { type JsonObject, objectAt, objectsAt, textAt, valueAt } from '../../std/json.ts';
import { parseQuantity } from '../../std/quantity.ts';
import { defaultKindChange, mayDependOnSidecarKind, versionOfRevision } from '../../workload/index.ts';
import type { Rules, Verdict } from './verdict.ts';

interface Context {
  readonly rules: Rules;
  readonly kubernetesMinor?: number | undefined;
}

/** True only in an upgrade to native sidecars, for a pod that could keep its label. The sizes of the proxies are not known here. */
export function growsInUpgrade(pod: JsonObject, verdict: Verdict, { rules, kubernetesMinor }: Context): boolean {
  if (verdict.kind !== 'label' || verdict.movesBack || !['age', 'forced'].includes(verdict.because)) return false;
  if (!mayDependOnSidecarKind((path) => valueAt(pod, path))) return false;
  const { versionOf = versionOfRevision } = rules;
  const versions = { from: versionOf(verdict.from ?? ''), to: versionOf(verdict.revision) };
  const { wasNative, isNative } = defaultKindChange(versions, kubernetesMinor);
  return !wasNative && isNative !== false && hasLargerInitContainer(objectAt(pod, 'spec'));
}

const resources = ['requests', 'limits'].flatMap((kind) => ['cpu', 'memory'].map((name) => ({ kind, name })));

/** Such a container decides the size of the pod, and only a native sidecar adds to it. */
function hasLargerInitContainer(spec: JsonObject): boolean {
  const init = objectsAt(spec, 'initContainers');
  const running = [...objectsAt(spec, 'containers'), ...init.filter(({ restartPolicy }) => restartPolicy === 'Always')];
  return resources.some(({ kind, name }) => {
    const sizeOf = (container: JsonObject) =>
      parseQuantity(textAt(objectAt(objectAt(container, 'resources'), kind), name) ?? '') ?? 0n;
    const total = running.reduce((sum, each) => sum + sizeOf(each), 0n);
    return init.some((each) => sizeOf(each) > total);
  });
}
