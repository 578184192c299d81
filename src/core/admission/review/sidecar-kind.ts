// Keeps the kind of sidecar of a pod that cannot start with the other kind. Otherwise Krispr's label could take its workload to zero pods.
import { type Subject, setMember, textOf } from '../../rollout/mutate/index.ts';
import {
  isNativeByDefault,
  nativeSidecarKey,
  revisionKey,
  sidecarKindDependence,
  versionOfRevision,
} from '../../workload/index.ts';
import type { Rules } from './decide.ts';

const path = ['metadata', 'annotations', nativeSidecarKey];

/** The patch, and a warning if the pod may have had the other kind. For a pod whose label changes. */
export function keepSidecarKind(pod: Subject, { versionOf = versionOfRevision }: Pick<Rules, 'versionOf'>) {
  const dependence = sidecarKindDependence((at) => pod.at('template', at));
  const version = versionOf(textOf(pod.at('template', ['metadata', 'labels', revisionKey])) ?? '');
  // Such a hook can work with a native sidecar, for example if the proxy holds the application. The pod must not lose that.
  const wasNative = dependence === 'hook' && version !== undefined && isNativeByDefault(version);
  if (dependence === undefined || wasNative) return { patch: [], warnings: [] };
  const warnings =
    dependence === 'hook' ? [`classic sidecar because of its preStop hook; choose with ${nativeSidecarKey}`] : [];
  return { patch: setMember(pod, 'template', path, String(dependence === 'native')), warnings };
}
