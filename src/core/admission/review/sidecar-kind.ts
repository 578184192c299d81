// Keeps the kind of sidecar of a pod that cannot start or end with the other kind. Otherwise Krispr's label could take its workload to zero pods.
import { type Subject, setMember, textOf } from '../../rollout/mutate/index.ts';
import {
  defaultKindChange,
  nativeSidecarKey,
  needsNativeSidecar,
  revisionKey,
  sidecarKindDependence,
  versionOfRevision,
} from '../../workload/index.ts';
import type { Rules } from './decide.ts';

const path = ['metadata', 'annotations', nativeSidecarKey];

/** The patch, and a warning if the pod may have had the other kind. For a pod whose label changes to `revision`. */
export function keepSidecarKind(
  pod: Subject,
  revision: string,
  {
    rules: { versionOf = versionOfRevision },
    kubernetesMinor,
  }: { readonly rules: Rules; readonly kubernetesMinor?: number | undefined },
) {
  const from = versionOf(textOf(pod.at('template', ['metadata', 'labels', revisionKey])) ?? '');
  const { wasNative, isNative } = defaultKindChange({ from, to: versionOf(revision) }, kubernetesMinor);
  const reason = sidecarKindDependence((at) => pod.at('template', at));
  // Such a hook can work with a native sidecar, for example if the proxy holds the application. A Job can end a classic proxy in a script.
  const works = (reason === 'hook' && wasNative) || (reason === 'job' && (!wasNative || isNative));
  if (reason === undefined || works) return { patch: [], warnings: [] };
  const warnings =
    reason === 'hook' ? [`classic sidecar because of its preStop hook; choose with ${nativeSidecarKey}`] : [];
  return { patch: setMember(pod, 'template', path, String(needsNativeSidecar(reason))), warnings };
}
