// Keeps the kind of sidecar of a pod that cannot start with the other kind. No roll-out protects a workload from a label of Krispr.
import { type PatchOperation, type Subject, setMember, textOf } from '../../rollout/mutate/index.ts';
import {
  isNativeByDefault,
  nativeSidecarKey,
  revisionKey,
  sidecarKindDependence,
  versionOfRevision,
} from '../../workload/index.ts';

const path = ['metadata', 'annotations', nativeSidecarKey];

/** For a pod whose label changes. */
export function keepSidecarKind(pod: Subject): readonly PatchOperation[] {
  const dependence = sidecarKindDependence((at) => pod.at('template', at));
  if (dependence === undefined) return [];
  // Such a hook can work with a native sidecar, for example if the proxy holds the application. The pod must not lose that.
  const version = versionOfRevision(textOf(pod.at('template', ['metadata', 'labels', revisionKey])) ?? '');
  if (dependence === 'hook' && version !== undefined && isNativeByDefault(version)) return [];
  return setMember(pod, 'template', path, String(dependence === 'native'));
}
